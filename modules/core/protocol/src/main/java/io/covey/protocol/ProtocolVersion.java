package io.covey.protocol;

/** The MQTT versions that Covey supports. */
public enum ProtocolVersion {
    V3_1(3),
    V3_1_1(4),
    V5(5);

    private final int level;

    ProtocolVersion(int level) {
        this.level = level;
    }

    /** Returns the protocol level byte of CONNECT, without the non-standard bridge bit. */
    public int level() {
        return level;
    }

    /** Returns whether packets of this version carry properties and reason codes. */
    public boolean isV5() {
        return this == V5;
    }
}
