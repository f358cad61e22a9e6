package io.covey.benchmarks.fleet;

import java.util.BitSet;

/** Tracks numbered messages, each of which may arrive before or after it becomes due. */
final class OnceLedger {
    private final BitSet due = new BitSet();
    private final BitSet arrived = new BitSet();
    private long missing;
    private long duplicates;

    void expect(int number) {
        if (!due.get(number)) {
            due.set(number);
            missing += arrived.get(number) ? 0 : 1;
        }
    }

    void arrive(int number) {
        if (arrived.get(number)) {
            duplicates++;
        } else {
            arrived.set(number);
            missing -= due.get(number) ? 1 : 0;
        }
    }

    boolean hasArrived(int number) {
        return arrived.get(number);
    }

    long due() {
        return due.cardinality();
    }

    long missing() {
        return missing;
    }

    long duplicates() {
        return duplicates;
    }
}
