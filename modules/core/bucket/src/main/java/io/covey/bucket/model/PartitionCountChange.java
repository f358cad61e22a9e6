package io.covey.bucket.model;

/** Maps the contents of a backup to the partitions of the cluster into which it is restored. */
public record PartitionCountChange(int before, int after) {
    public boolean isUnchanged() {
        return before == after;
    }

    /**
     * Returns a session's new incarnation. Incarnations must be unique within a bucket, so they include the former
     * partition if several are merged.
     */
    public long incarnation(String clientId, long former) {
        return merges() ? Math.multiplyExact(former, before) + Partitions.ofClient(clientId, before) : former;
    }

    /** Returns an epoch that no new incarnation exceeds, given the highest epoch in the backup. */
    public long lastEpoch(long former) {
        return merges() ? Math.multiplyExact(former + 1, before) : former;
    }

    /** Returns whether {@link #lastEpoch} leaves half of the positive {@code long} range for later connections. */
    public boolean canRenumber(long formerLastEpoch) {
        return !merges() || formerLastEpoch < Long.MAX_VALUE / 2 / before;
    }

    private boolean merges() {
        return after % before != 0;
    }
}
