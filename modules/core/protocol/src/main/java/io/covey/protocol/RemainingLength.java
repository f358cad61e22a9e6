package io.covey.protocol;

/** The limit of the Remaining Length field of a packet. */
public final class RemainingLength {
    /** The largest Remaining Length, a Variable Byte Integer of four bytes. */
    static final int MAX = 268_435_455;

    private RemainingLength() {}

    /** Returns the length, or throws if it is too long for MQTT. */
    public static int check(long remainingLength) {
        if (remainingLength > MAX) {
            throw new IllegalArgumentException(
                    "Remaining Length " + remainingLength + " exceeds the MQTT limit of " + MAX);
        }
        return (int) remainingLength;
    }
}
