package io.covey.bucket.batch;

/** What a power loss would break if it took a batch away after its results were used. In ascending order. */
public enum SyncNeed {
    /** Nothing: at worst, a QoS 1 message is delivered again. */
    NONE,

    /** An acknowledged message, a session or another confirmed change would be lost. */
    DATA,

    /** A client would also disagree with its session about a Packet Identifier, and drop or repeat a QoS 2 message. */
    QOS_2_STATE;
}
