package io.covey.bucket.model;

/** What a retained message is for. Stored data carries the kind as a prefix of the topic, which only this type interprets. */
public enum RetainedKind {
    /** A message that a client has published. */
    MESSAGE,
    /** One of the {@link AdminRecords}. */
    ADMIN_RECORD;

    public static RetainedKind of(String topic) {
        return topic.startsWith(AdminRecords.PREFIX) ? ADMIN_RECORD : MESSAGE;
    }

    /** Returns whether a bridge stores its state in this message. Only a filter that names the prefix finds it. */
    public static boolean isBridgeState(String topic) {
        return topic.startsWith("$bridge/");
    }
}
