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
