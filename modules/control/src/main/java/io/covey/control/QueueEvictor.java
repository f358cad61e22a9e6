package io.covey.control;

import io.covey.bucket.MaintenanceCommand;
import io.covey.bucket.Result;
import java.util.Arrays;

/**
 * Keeps room for new messages in the buckets that this node owns. Where room runs out, the buckets drop messages that wait for sessions without a connection;
 * the sessions that have been away longest lose theirs first. The room keeper also has buckets apply lowered limits to existing sessions. Owned by the
 * control's loop.
 */
final class QueueEvictor {
    /** How often the room keeper looks at each bucket. A node that is full refuses messages until then. */
    static final int LOOK_MILLIS = 50;

    /** How long the room keeper leaves a bucket alone that had nothing to drop. */
    static final int VAIN_MILLIS = 10_000;

    private final BucketCommands buckets;
    private final long expirySecondsMax;
    private final boolean[] owned;
    private final boolean[] working;
    private final long[] notBeforeMillis;
    private long lookedMillis = Long.MIN_VALUE / 2;

    /** @param expirySecondsMax the Session Expiry Interval that a session may have at most */
    QueueEvictor(BucketCommands buckets, long expirySecondsMax) {
        this.buckets = buckets;
        this.expirySecondsMax = expirySecondsMax;
        this.owned = new boolean[buckets.partitionCount()];
        this.working = new boolean[owned.length];
        this.notBeforeMillis = new long[owned.length];
    }

    /** This node owns these partitions now, and no others. */
    void owned(int[] partitions) {
        Arrays.fill(owned, false);
        for (int partition : partitions) {
            owned[partition] = true;
        }
    }

    /** Submits the commands that are due. To be called every few milliseconds, while the node serves. */
    void tick(long nowMillis) {
        if (nowMillis - lookedMillis < LOOK_MILLIS) {
            return;
        }
        lookedMillis = nowMillis;
        for (int partition = 0; partition < owned.length; partition++) {
            if (owned[partition] && !working[partition] && nowMillis >= notBeforeMillis[partition]) {
                look(partition, nowMillis);
            }
        }
    }

    private void look(int partition, long nowMillis) {
        long excess = buckets.excessBytes(partition);
        if (excess > 0) {
            submit(partition, new MaintenanceCommand.MakeRoom(excess), nowMillis);
        } else if (buckets.isBeyondLimits(partition)) {
            submit(partition, new MaintenanceCommand.KeepToLimits(expirySecondsMax), nowMillis);
        }
    }

    private void submit(int partition, MaintenanceCommand command, long nowMillis) {
        working[partition] = true;
        buckets.submit(partition, command, true, result -> {
            working[partition] = false;
            if (result instanceof Result.RoomMade made && made.messages() == 0) {
                notBeforeMillis[partition] = nowMillis + VAIN_MILLIS;
            }
        });
    }
}
