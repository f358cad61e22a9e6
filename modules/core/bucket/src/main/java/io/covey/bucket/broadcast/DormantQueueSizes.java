package io.covey.bucket.broadcast;

import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.queue.DeliveryQueue;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the queue size of each dormant session without decoding it [broadcast cost]. Such a queue changes only with
 * the logs of its audiences, so a slot stores its difference to their totals.
 *
 * <p>A bound is too high only after a log has dropped messages of a session that was not at its front, or that has left
 * the audience. The bounds only save decoding, so replicas need not agree on them.
 */
public final class DormantQueueSizes {
    private static final int COHORT_BYTES = 160;

    private final Map<Logs, Cohort> cohorts = new HashMap<>();
    private @Nullable Cohort[] cohortOf = new @Nullable Cohort[0];
    private int[] messages = new int[0];
    private long[] bytes = new long[0];

    /**
     * The logs that change a queue.
     *
     * @param passed those whose oldest message the session does not wait for, so that dropping it changes nothing
     */
    private record Logs(List<Audience> audiences, List<BroadcastLog> passed) {
        long total(boolean inBytes) {
            long total = 0;
            for (int i = 0; i < audiences.size(); i++) {
                List<BroadcastLog> logs = audiences.get(i).logs();
                for (int j = 0; j < logs.size(); j++) {
                    BroadcastLog log = logs.get(j);
                    total += inBytes ? log.end().bytes : log.end().position;
                    if (!passed.contains(log)) {
                        total -= inBytes ? log.front().bytes : log.front().position;
                    }
                }
            }
            return total;
        }
    }

    /** The sessions with equal {@link Logs}. */
    private static final class Cohort {
        private final Logs logs;
        private int sessions;

        Cohort(Logs logs) {
            this.logs = logs;
        }
    }

    DormantQueueSizes() {}

    /** Makes the bounds of a slot exact, given the queue of its session. */
    public void measure(int slot, DeliveryQueue queue) {
        if (slot >= messages.length) {
            messages = Arrays.copyOf(messages, slot + slot / 8 + 16);
            bytes = Arrays.copyOf(bytes, messages.length);
            cohortOf = Arrays.copyOf(cohortOf, messages.length);
        }
        remove(slot);
        BroadcastReader reader = BroadcastReader.of(queue);
        if (reader != null) {
            Cohort cohort = cohorts.computeIfAbsent(new Logs(reader.memberships(), reader.passedLogs()), Cohort::new);
            cohort.sessions++;
            cohortOf[slot] = cohort;
        }
        messages[slot] = (int) (queue.messages() - total(slot, false)); // an overflow cancels out in messagesMax
        bytes[slot] = queue.bytes() - total(slot, true);
    }

    /** Releases the slot of a session that is no longer dormant. */
    public void remove(int slot) {
        Cohort cohort = cohortOf[slot];
        cohortOf[slot] = null;
        if (cohort != null && --cohort.sessions == 0) {
            cohorts.remove(cohort.logs);
        }
    }

    public long messagesMax(int slot) {
        return Integer.toUnsignedLong((int) (messages[slot] + total(slot, false)));
    }

    public long bytesMax(int slot) {
        return bytes[slot] + total(slot, true);
    }

    private long total(int slot, boolean inBytes) {
        Cohort cohort = cohortOf[slot];
        return cohort == null ? 0 : cohort.logs.total(inBytes);
    }

    /** Returns false if the queue is certainly within the limits. */
    public boolean mayExceed(int slot, BucketLimits limits) {
        return !limits.queueHolds(messagesMax(slot), bytesMax(slot));
    }

    /** Returns the memory beyond the 16 bytes per slot, which the size of a session includes. */
    public long cohortBytes() {
        return (long) COHORT_BYTES * cohorts.size();
    }
}
