package io.covey.grid;

import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the member connections that this member has rejected, by reason. Rejected members retry every second.
 * Thread-safe.
 */
public final class RefusedMembers {
    private final LongAdder[] counts = new LongAdder[Reason.values().length];

    /** The reason for a rejection, used as a metric label. */
    public enum Reason {
        /** The member did not authenticate. */
        NO_SECRET,
        /** The member has a different secret. */
        OTHER_SECRET,
        /** One of the two members requires encryption, and the other has it disabled. */
        OTHER_ENCRYPTION,
        /** The other side sent invalid data instead of a handshake, or did not finish the TLS handshake in time. */
        HANDSHAKE_FAILED,
        /** The member sent too much data before authenticating. */
        TOO_MUCH,
        /**
         * The member's data names a class that is not on the allow-list. The data is rejected; the connection stays
         * open.
         */
        FORBIDDEN_CLASS
    }

    public RefusedMembers() {
        for (int i = 0; i < counts.length; i++) {
            counts[i] = new LongAdder();
        }
    }

    void count(Reason reason) {
        counts[reason.ordinal()].increment();
    }

    public long countOf(Reason reason) {
        return counts[reason.ordinal()].sum();
    }
}
