package io.covey.control;

import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import java.util.Arrays;
import java.util.function.LongSupplier;

/** Applies lowered limits to the sessions in the buckets that this node owns. Confined to the control's event loop. */
final class LimitEnforcer {
    /** The interval between checks of each bucket.  */
    static final int CHECK_MILLIS = 50;

    /** The backoff after a bucket had nothing to drop. */
    static final int BACKOFF_MILLIS = 10_000;

    private final BucketCommands buckets;
    private final LongSupplier expirySecondsMax;
    private final boolean[] owned;
    private final boolean[] working;
    private final long[] notBeforeMillis;
    private long checkedMillis = Long.MIN_VALUE / 2;

    /**
     * Creates an enforcer that owns no partitions yet.
     *
     * @param expirySecondsMax returns the maximum Session Expiry Interval
     */
    LimitEnforcer(BucketCommands buckets, LongSupplier expirySecondsMax) {
        this.buckets = buckets;
        this.expirySecondsMax = expirySecondsMax;
        this.owned = new boolean[buckets.partitionCount()];
        this.working = new boolean[owned.length];
        this.notBeforeMillis = new long[owned.length];
    }

    /** Replaces the set of partitions that this node owns. */
    void owned(int[] partitions) {
        Arrays.fill(owned, false);
        for (int partition : partitions) {
            owned[partition] = true;
        }
    }

    /** Submits the commands that are due. Call it every few milliseconds while the node is serving. */
    void tick(long nowMillis) {
        if (nowMillis - checkedMillis < CHECK_MILLIS) {
            return;
        }
        checkedMillis = nowMillis;
        for (int partition = 0; partition < owned.length; partition++) {
            if (owned[partition] && !working[partition] && nowMillis >= notBeforeMillis[partition]) {
                check(partition, nowMillis);
            }
        }
    }

    private void check(int partition, long nowMillis) {
        if (buckets.exceedsLimits(partition)) {
            submit(partition, new MaintenanceCommand.EnforceLimits(expirySecondsMax.getAsLong()), nowMillis);
        }
    }

    private void submit(int partition, MaintenanceCommand command, long nowMillis) {
        working[partition] = true;
        buckets.submit(partition, command, true, result -> {
            working[partition] = false;
            if (result instanceof Result.MessagesDropped made && made.messages() == 0) {
                notBeforeMillis[partition] = nowMillis + BACKOFF_MILLIS;
            }
        });
    }
}
