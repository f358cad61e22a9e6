package io.covey.connection.delivery;

import io.covey.bucket.command.Result;
import io.covey.bucket.command.Result.WithheldState;
import io.covey.bucket.model.QueueEntry;
import io.covey.connection.spi.ConnectionEffects;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the messages of a persistent session that the ACL denies from its client, until the ACL allows them (ADR 0047).
 *
 * <p>The bucket stores such messages in a second queue. While it has any, the connection is <em>guarded</em>: it sends a
 * message only after the bucket has recorded that it was checked, so the bucket always knows which ones are unsent. A
 * denied message that must keep its Packet Identifier is <em>held</em> here instead; the bucket still has it in flight.
 */
final class WithheldDeliveries {
    /** An ACL change is not announced. The interval grows with the age of the denial, since a fleet may have one. */
    private static final long POLL_MILLIS_MIN = 500;

    private static final long POLL_MILLIS_MAX = 5_000;
    private static final int POLLS_PER_AGE = 8;

    private static final long RETRY_MILLIS_MIN = 5;

    private final ConnectionEffects effects;
    private final DeliveryChecks checks;
    private final OutboundWindow window;
    private final WaitingMessages waiting;
    private final long sinceMillis;

    private final List<QueueEntry> held = new ArrayList<>();
    private final Set<String> heldTopics = new HashSet<>();
    private int heldReported;

    /** The sequences among the waiting entries that the bucket has taken back, or is asked to. */
    private final Set<Long> moved = new HashSet<>();

    private boolean guarded;
    private long checkedBelow;

    /** The value of {@link #checkedBelow} that the bucket has yet to confirm, or 0. */
    private long requestedBelow;

    private WithheldState state = WithheldState.NONE;

    /** Whether the ACL may allow stored messages. All later ones then follow them into the store [message ordering]. */
    private boolean stale;

    private long retryMillis;
    private long retryAtMillis;
    private long pollAtMillis;

    /** What to do with the first waiting entry. */
    enum Step {
        SEND,
        /** Another entry is now the first. */
        NEXT,
        /** Nothing may be sent before the bucket responds. */
        WAIT
    }

    WithheldDeliveries(
            ConnectionEffects effects,
            DeliveryChecks checks,
            OutboundWindow window,
            WaitingMessages waiting,
            long nowMillis) {
        this.effects = effects;
        this.checks = checks;
        this.window = window;
        this.waiting = waiting;
        this.sinceMillis = nowMillis;
    }

    /**
     * Takes over the stored messages of an earlier connection.
     *
     * @param firstUnsent the first sequence that no connection has sent
     */
    void resume(WithheldState stored, long firstUnsent) {
        guarded = true;
        state = stored;
        stale = mayAllowStored();
        checkedBelow = firstUnsent;
    }

    /** Decides about the first waiting entry, and removes it if it is withheld. */
    Step examineFirst(@Nullable LentDeliveries lent, long nowMillis) {
        QueueEntry entry = waiting.first();
        boolean unchecked = entry.sequence() >= checkedBelow;
        if (unchecked && requestedBelow != 0) {
            return Step.WAIT;
        }
        if (moved.remove(entry.sequence())) {
            window.release(waiting.removeFirst().sequence());
            return Step.NEXT;
        }
        boolean denied = checks.mustWithhold(entry.delivery(), entry.dup(), lent, nowMillis);
        guarded |= denied && checks.isStorable(entry.delivery());
        if (guarded && unchecked) {
            check(lent, nowMillis);
            return Step.WAIT;
        }
        if (denied) {
            held.add(waiting.removeFirst());
            if (heldTopics.add(entry.message().topic())) {
                checks.permissions.reportWithheld(entry.message().topic());
            }
            return Step.NEXT;
        }
        return heldTopics.contains(entry.message().topic()) && releaseAllowed() ? Step.NEXT : Step.SEND;
    }

    /** Reports the unchecked entries to the bucket. */
    private void check(@Nullable LentDeliveries lent, long nowMillis) {
        long acl = checks.permissions.fingerprint();
        List<QueueEntry> movable = new ArrayList<>();
        waiting.forEach(entry -> {
            if (entry.sequence() >= checkedBelow && !entry.dup() && entry.qos() != QoS.AT_MOST_ONCE) {
                movable.add(entry);
            }
        });
        List<QueueEntry> denied = new ArrayList<>(movable);
        denied.removeIf(entry ->
                !checks.mustWithhold(entry.delivery(), false, lent, nowMillis) || !checks.isStorable(entry.delivery()));
        stale = mayAllowStored() || acl != checks.permissions.fingerprint(); // another thread may change the rules
        if (!stale && !denied.isEmpty()) {
            checks.permissions.reportWithheld(denied.get(0).message().topic());
        }
        long[] sequences = (stale ? movable : denied)
                .stream().mapToLong(QueueEntry::sequence).toArray();
        LongStream.of(sequences).forEach(moved::add);
        long heldBytes = held.stream()
                .mapToLong(entry ->
                        QueueEntry.queueBytes(entry.message(), entry.delivery().subscriptionIds().length))
                .sum();
        heldReported = held.size();
        requestedBelow = Math.max(checkedBelow, window.end());
        effects.withhold(requestedBelow, sequences, heldReported, heldBytes, stale, acl);
    }

    private boolean mayAllowStored() {
        return state.stored()
                && (state.allTopics()
                        ? state.topics().stream().anyMatch(checks.permissions::mayReceive)
                        : state.deniedBy() != checks.permissions.fingerprint());
    }

    /** Handles the bucket's response. Its dispatched entries must already be waiting. */
    void confirmed(Result.Withheld result, long nowMillis) {
        result.kept().forEach(moved::remove);
        boolean progressed = requestedBelow > checkedBelow || window.end() > requestedBelow;
        checkedBelow = requestedBelow;
        requestedBelow = 0;
        state = result.state();
        stale = false; // the queue stays paused until a requested recheck is complete
        guarded = state.stored() || state.paused() || heldReported > 0 || !held.isEmpty();
        // Without progress, a recheck waits for acknowledgements or for the disk.
        retryMillis = progressed ? 0 : Math.min(POLL_MILLIS_MIN, Math.max(RETRY_MILLIS_MIN, 2 * retryMillis));
        retryAtMillis = nowMillis + retryMillis;
    }

    /**
     * Continues a recheck, reports the held messages, and schedules the next poll of the ACL.
     *
     * @param canSend whether no entry waits, and the client could take one
     * @return false if nothing is withheld any more
     */
    boolean proceed(boolean canSend, @Nullable LentDeliveries lent, long nowMillis) {
        if (!guarded && requestedBelow == 0 && held.isEmpty() && moved.isEmpty()) {
            return false;
        }
        long pollMillis =
                Math.min(POLL_MILLIS_MAX, Math.max(POLL_MILLIS_MIN, (nowMillis - sinceMillis) / POLLS_PER_AGE));
        long wakeAtMillis = pollAtMillis > nowMillis ? pollAtMillis : nowMillis + pollMillis;
        if (canSend && requestedBelow == 0) {
            boolean rechecks = state.paused() || stale;
            if ((rechecks && nowMillis >= retryAtMillis) || (guarded && held.size() != heldReported)) {
                check(lent, nowMillis);
            } else if (rechecks) {
                wakeAtMillis = Math.min(wakeAtMillis, retryAtMillis);
            }
        }
        if (wakeAtMillis != pollAtMillis) {
            pollAtMillis = wakeAtMillis;
            effects.wakeAt(wakeAtMillis);
        }
        return true;
    }

    long pollAtMillis() {
        return pollAtMillis;
    }

    /** Checks whether the ACL now allows stored or held messages. */
    void poll() {
        stale = mayAllowStored();
        releaseAllowed();
    }

    /** Returns the held messages that the ACL now allows to the front of the waiting ones, and whether there were any. */
    private boolean releaseAllowed() {
        if (!heldTopics.removeIf(checks.permissions::mayReceive)) {
            return false;
        }
        for (int i = held.size() - 1; i >= 0; i--) {
            if (!heldTopics.contains(held.get(i).message().topic())) {
                waiting.addFirst(held.get(i));
            }
        }
        held.removeIf(entry -> !heldTopics.contains(entry.message().topic()));
        return true;
    }
}
