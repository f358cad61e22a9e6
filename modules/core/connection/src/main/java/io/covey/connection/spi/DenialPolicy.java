package io.covey.connection.spi;

/**
 * What happens to the messages that the ACL denies.
 *
 * @param withholds whether a persistent session keeps the QoS 1 and 2 messages that its client may not receive
 */
public record DenialPolicy(Publish publish, boolean withholds) {
    /** The policy of the default configuration. */
    public static final DenialPolicy DEFAULT = new DenialPolicy(Publish.DEAD_LETTER, true);

    /** The response to a denied PUBLISH. */
    public enum Publish {
        /** MQTT 5.0 gets 0x87. An MQTT 3 message at QoS 1 or 2 is acknowledged once it is a dead letter. */
        DEAD_LETTER,
        /** MQTT 5.0 gets 0x87. MQTT 3 has no reason codes, so at QoS 1 and 2 its connection is closed. */
        REJECT,
        /** MQTT 5.0 gets 0x87, and MQTT 3 a positive acknowledgement. */
        DROP,
        /** The connection is closed, at any QoS and protocol version. */
        DISCONNECT
    }
}
