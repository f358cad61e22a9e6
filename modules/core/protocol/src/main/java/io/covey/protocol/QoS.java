package io.covey.protocol;

/** Quality of Service of a PUBLISH or a subscription [MQTT 5.0, 4.3]. */
public enum QoS {
    AT_MOST_ONCE,
    AT_LEAST_ONCE,
    EXACTLY_ONCE;

    private static final QoS[] VALUES = values();

    /** Returns the QoS value on the wire, 0 to 2. */
    public int value() {
        return ordinal();
    }

    /**
     * Returns the QoS with this value.
     *
     * @param value 0 to 2; the decoder has already validated values from clients
     */
    public static QoS of(int value) {
        return VALUES[value];
    }

    /**
     * Returns the lower of the two levels, which is the delivery QoS of a message at this level for a subscription at
     * {@code other}.
     */
    public QoS min(QoS other) {
        return ordinal() <= other.ordinal() ? this : other;
    }
}
