package io.covey.bucket.spill;

import io.covey.bucket.group.GroupBacklog;
import io.covey.bucket.group.GroupTable;
import io.covey.bucket.history.HistoryQueue;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.SpillableQueue;
import io.covey.bucket.queue.SpilledQueue;
import io.covey.bucket.session.DormantIndex;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.session.SessionStore;
import io.covey.bucket.session.SessionTable;
import io.covey.bucket.spill.SpillPlanner.Summary;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Describes a bucket's queues to the node's budget. It changes nothing. Confined to the partition's thread. */
public final class QueueInventory {
    /** The number of dormant sessions in one slice. */
    private static final int SLICE_SLOTS = 4_096;

    /** The most sessions that one search for the fullest queue compares. */
    private static final int COMPARED_MAX = 256;

    private final SessionTable sessions;
    private final GroupTable groups;
    private final LogEvictionPlanner logs;
    private final ToLongFunction<SessionState> offlineSince;

    /**
     * How much of its own limit a queue uses.
     *
     * @param inMessages whether the limit counts messages rather than bytes
     */
    public record Fill(QueueName queue, long bytes, boolean inMessages, long used, long limit) {
        public double ratio() {
            return (double) used / limit;
        }
    }

    QueueInventory(
            SessionTable sessions,
            GroupTable groups,
            LogEvictionPlanner logs,
            ToLongFunction<SessionState> offlineSince) {
        this.offlineSince = offlineSince;
        this.sessions = sessions;
        this.groups = groups;
        this.logs = logs;
    }

    public int slicesInMemory() {
        return sessions.store().dormant().end(DormantIndex.Trait.IN_MEMORY) / SLICE_SLOTS + 1;
    }

    /** Describes one slice of the queues of a node that cannot spill. The first has all that are not dormant. */
    public List<Summary> inMemory(int slice) {
        SessionStore store = sessions.store();
        Stream<Summary> dormant = IntStream.range(slice * SLICE_SLOTS, (slice + 1) * SLICE_SLOTS)
                .filter(slot -> store.dormant().has(DormantIndex.Trait.IN_MEMORY, slot))
                .mapToObj(slot -> summary(store.peek(slot)));
        Stream<Summary> all = slice > 0
                ? dormant
                : Stream.of(
                                store.decoded()
                                        .filter(session -> session.durable() != null)
                                        .map(this::summary),
                                dormant,
                                groups.backlogs().stream().map(this::summary),
                                logs.summariesInMemory())
                        .flatMap(Function.identity());
        return all.filter(summary -> summary.queueBytes() > 0).toList();
    }

    private Summary summary(SessionState session) {
        DeliveryQueue queue = Objects.requireNonNull(session.durable()).queue();
        long offlineSinceMillis = offlineSince.applyAsLong(session);
        boolean offline = offlineSinceMillis != Summary.CONNECTED;
        return summary(
                QueueName.attributed(session.clientId()),
                offlineSinceMillis,
                queue,
                queue.ownWaitingBytes(),
                offline && session.kind().isEvictable());
    }

    private Summary summary(GroupBacklog group) {
        boolean offline = group.owner().isOffline();
        return summary(
                group.name(),
                offline ? Summary.GROUP_OFFLINE : Summary.CONNECTED,
                group,
                group.bytes() - group.owner().otherBytes(),
                offline && group.isEvictable());
    }

    private static Summary summary(
            QueueName name, long offlineSinceMillis, SpillableQueue queue, long bytes, boolean evictable) {
        int messages = queue.backlog().sizeInMemory();
        return new Summary(name, offlineSinceMillis, messages, bytes, bytes, evictable && messages > 0, false, false);
    }

    /** Describes what the histories of groups have on disk, or else in memory. No other list includes them. */
    public List<Summary> histories(boolean onDisk) {
        return groups.histories().queues().stream()
                .map(history -> onDisk
                        ? summaryOnDisk(history)
                        : summary(
                                history.name(),
                                Summary.GROUP_OFFLINE,
                                history,
                                history.backlog().headBytes(),
                                true))
                .filter(summary -> summary.queueBytes() > 0)
                .toList();
    }

    private static Summary summaryOnDisk(HistoryQueue history) {
        SpilledQueue spilled = history.backlog().spilled();
        return spilled == null
                ? new Summary(history.name(), Summary.GROUP_OFFLINE, 0, 0, 0)
                : new Summary(
                        history.name(),
                        Summary.GROUP_OFFLINE,
                        spilled.messages(),
                        spilled.queueBytes(),
                        spilled.diskBytes());
    }

    /** Returns the Topic Filters of a session. */
    public List<String> filtersOf(String clientId) {
        SessionState session = sessions.store().peek(clientId);
        DurableState durable = session == null ? null : session.durable();
        return durable == null ? List.of() : durable.filters();
    }

    /** Returns the fullest of the queues that reject publishes at their limit, if it uses more than half of that. */
    public Optional<Fill> fullest(BucketLimits limits) {
        Stream<Fill> ofGroups = groups.backlogs().stream()
                .filter(group -> group.name().equals(new QueueName(group.name().name(), true)))
                .filter(group -> group.effective(limits).queueOverflow() == QueueOverflow.REFUSE)
                .map(group -> fill(group.name(), group, limits));
        return Stream.concat(ofGroups, fullSessions(limits))
                .filter(QueueInventory::isHalfFull)
                .max(Comparator.comparingDouble(Fill::ratio));
    }

    private Stream<Fill> fullSessions(BucketLimits limits) {
        if (limits.queueOverflow() != QueueOverflow.REFUSE) {
            return Stream.empty();
        }
        SessionStore store = sessions.store();
        BucketLimits half =
                limits.withQueues(limits.queueMessagesMax() / 2, limits.queueBytesMax() / 2, limits.queueOverflow());
        Stream<SessionState> dormant = !limits.limitsQueues()
                ? Stream.empty()
                : store.scan(slot -> store.isDormant(slot) && store.dormant().mayExceed(slot, half))
                        .limit(COMPARED_MAX);
        return Stream.concat(store.decoded(), dormant)
                .filter(session -> isLimited(session, limits))
                .map(session -> fill(
                        QueueName.attributed(session.clientId()),
                        Objects.requireNonNull(session.durable()).queue(),
                        limits));
    }

    private static boolean isLimited(SessionState session, BucketLimits limits) {
        DurableState durable = session.durable();
        return durable != null
                && session.kind().isEvictable()
                && !durable.queue().isExpendable()
                && (limits.limitsQueues() || !durable.queue().ownLimits().equals(QueueLimits.BUCKET_DEFAULTS));
    }

    private static boolean isHalfFull(Fill fill) {
        return fill.used > fill.limit / 2;
    }

    private static Fill fill(QueueName name, SpillableQueue queue, BucketLimits limits) {
        Fill messages = new Fill(
                name, queue.bytes(), true, queue.messages(), queue.ownLimits().messagesMax(limits));
        Fill bytes = new Fill(
                name, queue.bytes(), false, queue.bytes(), queue.ownLimits().bytesMax(limits));
        return messages.ratio() >= bytes.ratio() ? messages : bytes;
    }
}
