package io.covey.broker.waiting;

/** Why a publish has not advanced, in the order of the stages of {@code PublishPath}. {@code explain} prints it. */
public enum PublishWait {
    QOS_2_NUMBER("its session's partition to record the QoS 2 Packet Identifier", Remedies.PARTITIONS),
    MESSAGE_ID("a partition to record its message id", Remedies.PARTITIONS),
    SUBSCRIPTION_STORE("its session's partition to store an earlier SUBSCRIBE or UNSUBSCRIBE", Remedies.PARTITIONS),
    ROUTES(
            "all nodes to learn the client's subscriptions",
            "Run covey status, and check for a node that does not respond"),
    RETAINED_READ(
            "the retained messages of an earlier SUBSCRIBE to be sent",
            "Make the client read and acknowledge faster, or narrow its subscription"),
    WILL(
            "the will of the client's previous connection to be published",
            "Run covey status, and check for unavailable partitions and overloaded nodes"),
    TENANT_RATE("its tenant's publish rate limit", "Raise tenants.NAME.message-rate or byte-rate, or publish less"),
    QUEUE_SIZES("the partitions of its receivers to measure their queues, because space is short", Remedies.PARTITIONS),
    SPARKPLUG_BIRTH("its Sparkplug birth certificate to be read", Remedies.PARTITIONS),
    RETAINED_STORE("its topic's partition to store the retained message", Remedies.PARTITIONS),
    CHANNEL_FULL("a node with subscribers to take earlier messages", "Check the CPU and the network of the nodes"),
    SLOW_CONSUMER(
            "a subscriber with a transient session to drain its full queue",
            "Make that subscriber consume faster, or give it a persistent session"),
    EVICTION("a full node to evict older messages from its memory", "Add memory, or let queues spill to disk"),
    QOS_ORDER(
            "an earlier message of another QoS on its topic to reach the receivers",
            "Check the CPU and the network of the nodes, or use one QoS on the topic"),
    SESSION_LOOKUP("the client's partition to report whether the client has reconnected", Remedies.PARTITIONS),
    DEFERRAL_PATH("the partition of its tenant's deferred queue to respond", Remedies.PARTITIONS),
    BROADCAST_WINDOW("the client's earlier broadcasts to reach their receivers", "Send fewer broadcasts, or add nodes"),
    CONFIRMATION("the partitions of its receivers to replicate it and write it to disk", Remedies.PARTITIONS),
    SUBSCRIBER_NODE(
            "another node to confirm that its subscribers have it",
            "Run covey status, and check for a node that does not respond"),
    RETRY("a retry, because the {quota} limit has rejected it", "Free space under that limit, or raise it");

    private final String description;
    private final String remedy;

    /** A class of its own, because an enum's constants cannot refer to its static fields by name. */
    private static final class Remedies {
        static final String PARTITIONS = "Run covey status, and check for unavailable partitions and slow disks";
    }

    PublishWait(String description, String remedy) {
        this.description = description;
        this.remedy = remedy;
    }

    /** Returns the words that complete "the message waits for". {@code {quota}} is a placeholder. */
    public String description() {
        return description;
    }

    /** Returns what an operator can do about a long wait. */
    public String remedy() {
        return remedy;
    }
}
