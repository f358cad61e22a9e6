package io.covey.protocol.topic;

/**
 * The kinds of client events, named as in EMQX. A kind's position is stored in the write-ahead log as a bit of an
 * {@linkplain EventTopics#interestOf interest}, so new kinds go at the end.
 */
public enum EventKind {
    CONNECTED("client", "connected"),
    DISCONNECTED("client", "disconnected"),
    SUBSCRIBED("session", "subscribed"),
    UNSUBSCRIBED("session", "unsubscribed"),
    EXPIRED("session", "expired"),
    DROPPED("message", "dropped"),
    ACKED("message", "acked"),
    DELIVERY_DROPPED("delivery", "dropped");

    private static final int SYSTEM_SHIFT = 12;

    private final String subject;
    private final String action;
    private final String topic;

    EventKind(String subject, String action) {
        this.subject = subject;
        this.action = action;
        this.topic = EventTopics.PREFIX + subject + "_" + action;
    }

    /** Returns the topic under {@code $events/}. */
    public String topic() {
        return topic;
    }

    /** Returns the name that EMQX 5.10 and later give the topic in rules. */
    String namespacedTopic() {
        return EventTopics.PREFIX + (this == DELIVERY_DROPPED ? "message/delivery_dropped" : subject + "/" + action);
    }

    /** Returns the value of the JSON field {@code event}. */
    public String eventName() {
        return subject + "." + action;
    }

    /** Returns the last level of the topic under {@code $SYS/brokers/}. */
    String action() {
        return action;
    }

    /** Returns the bit of an interest that stands for the topic under {@code $events/}. */
    @SuppressWarnings("EnumOrdinal")
    public int bit() {
        return 1 << ordinal();
    }

    /** Returns the bit of an interest that stands for the topics under {@code $SYS/brokers/}, or 0 if there are none. */
    public int systemBit() {
        return this == CONNECTED || this == DISCONNECTED ? bit() << SYSTEM_SHIFT : 0;
    }

    /** Returns whether an interest includes this kind in either form. */
    public boolean isIn(int interest) {
        return (interest & (bit() | systemBit())) != 0;
    }
}
