package io.covey.bucket.queue;

import io.covey.bucket.chunk.ChunkFormat;
import io.covey.bucket.chunk.SpilledEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.event.DeliveryOutcome;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;

/** Collects the oldest entries of a queue for a move to another session, and settles them afterwards. */
public final class MovedEntries {
    /** A step of a move ends once it has this many bytes. */
    private static final long BYTES_MAX = 1 << 20;

    private final DeliveryQueue queue;
    private final int max;
    private final List<SpilledEntry> entries = new ArrayList<>();
    private long bytes;

    public MovedEntries(DeliveryQueue queue, int max) {
        this.queue = queue;
        this.max = max;
    }

    /** Copies the dispatched entries that have no PUBREC, and returns their sequences. */
    public List<Long> copyInFlight(boolean withPacketIds) {
        List<Long> sequences = new ArrayList<>();
        queue.dispatched().forEachMessage((entry, sequence) -> {
            if (!entry.received() && !isFull()) {
                sequences.add(sequence);
                add(entry, withPacketIds ? QueueEntry.packetId(sequence) : 0);
            }
        });
        return sequences;
    }

    /** Removes waiting entries, up to the first that is on disk. Those of Shared Subscriptions stay. */
    public void takeWaiting() {
        Backlog backlog = queue.backlog();
        BitSet positions = new BitSet();
        for (int i = 0; i < backlog.head().size() && !backlog.isBroadcastBefore(i) && !isFull(); i++) {
            QueuedMessage entry = Objects.requireNonNull(backlog.head().at(i));
            if (entry.share() == null) {
                positions.set(i);
                add(entry, 0);
            }
        }
        backlog.removeFromHead(positions, queue::discard);
        backlog.requestRead();
    }

    private boolean isFull() {
        return entries.size() >= max || bytes >= BYTES_MAX;
    }

    /** @param packetId with which the entry has been dispatched, or 0. A parked entry has its own */
    private void add(QueuedMessage entry, int packetId) {
        int flags = ChunkFormat.flagsOf(entry.qos(), entry.retain(), false, entry.sendState() | packetId);
        entries.add(new SpilledEntry(entry.held().message(), flags, entry.subscriptionIds(), 0));
        bytes += entry.queueBytes();
    }

    public List<SpilledEntry> entries() {
        return List.copyOf(entries);
    }

    /** Returns the sequences whose Packet Identifiers a queue's client may still reserve for QoS 2. */
    public static Result.UnfinishedFlows flowsOf(DeliveryQueue queue) {
        DispatchedMessages dispatched = queue.dispatched();
        return dispatched.hasQos2()
                ? new Result.UnfinishedFlows(
                        dispatched.oldestSequence(), Math.max(dispatched.dupBelow(), dispatched.nextSequence()))
                : Result.UnfinishedFlows.NONE;
    }

    /**
     * Makes a queue treat these sequences as parked. A moved entry then gets its Packet Identifier again
     * [MQTT-4.4.0-1], and a PUBREL frees each of the others.
     */
    public static void continueFlows(DeliveryQueue queue, long fromSequence, long toSequence) {
        queue.dispatched().parkIfUnused(fromSequence, toSequence);
    }

    /** Returns the entries of {@link #takeWaiting} to the front of their queue, even if that exceeds its limits. */
    public static void restore(DeliveryQueue queue, List<SpilledEntry> taken) {
        for (int i = taken.size() - 1; i >= 0; i--) {
            QueuedMessage entry = QueuedMessage.of(taken.get(i));
            queue.charge(entry);
            queue.requeue(entry);
        }
    }

    /** Records that the target has the entries of {@link #takeWaiting}. */
    public static void reportMoved(DeliveryQueue queue, List<SpilledEntry> taken) {
        taken.forEach(entry -> queue.outcomes().record(QueuedMessage.of(entry), DeliveryOutcome.MOVED, false));
    }

    /** Reports the entries of {@link #takeWaiting} as dropped, because their session was deleted. */
    public static void reportDeleted(DeliveryQueue queue, List<SpilledEntry> taken) {
        String reason = DropReport.Cause.DELETED.reason();
        taken.forEach(entry -> queue.outcomes().record(QueuedMessage.of(entry), reason, false));
        queue.drops().reportPurged(taken.size());
    }
}
