package io.covey.grid;

import java.util.concurrent.atomic.LongAdder;

/** How often this member has refused connections of others, by reason. Members that are refused try again each second. Any thread may use it. */
public final class RefusedMembers {
    private final LongAdder[] counts = new LongAdder[Reason.values().length];

    /** A closed set: the label of a metric. */
    public enum Reason {
        /** It does not prove that it knows a secret. */
        NO_SECRET,
        /** It knows another secret. */
        OTHER_SECRET,
        /** It has sent too much before it proved the secret. */
        TOO_MUCH,
        /** Its data names a class that is not on the allow-list. The data is rejected; the connection stays open. */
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
