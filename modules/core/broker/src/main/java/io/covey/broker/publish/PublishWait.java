package io.covey.broker.publish;

/** Why a publish has not advanced, in the order of the stages of {@link PublishPath}. {@code explain} prints it. */
public enum PublishWait {
    QOS_2_NUMBER("its session's partition to record the QoS 2 Packet Identifier"),
    SUBSCRIPTION_STORE("its session's partition to store an earlier SUBSCRIBE or UNSUBSCRIBE"),
    ROUTES("all nodes to learn the client's subscriptions"),
    RETAINED_READ("the retained messages of an earlier SUBSCRIBE to be sent"),
    WILL("the will of the client's previous connection to be published"),
    TENANT_RATE("its tenant's publish rate limit"),
    SPARKPLUG_BIRTH("its Sparkplug birth certificate to be read"),
    RETAINED_STORE("its topic's partition to store the retained message"),
    CHANNEL_FULL("a node with subscribers to take earlier messages"),
    QOS_ORDER("an earlier message of another QoS on its topic to reach the receivers"),
    SESSION_LOOKUP("the client's partition to report whether the client has reconnected"),
    DEFERRAL_PATH("the partition of its tenant's deferred queue to respond"),
    BROADCAST_WINDOW("the client's earlier broadcasts to reach their receivers"),
    CONFIRMATION("the partitions of its receivers to replicate it"),
    RETRY("a retry, because a quota has rejected it");

    private final String description;

    PublishWait(String description) {
        this.description = description;
    }

    /** Returns the words that complete "the message waits for". */
    public String description() {
        return description;
    }
}
