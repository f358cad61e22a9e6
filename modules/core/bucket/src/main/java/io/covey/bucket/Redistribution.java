package io.covey.bucket;

import io.covey.bucket.deduplication.InFlightPublishes;
import io.covey.bucket.group.GroupSections;
import io.covey.bucket.memory.MessageInterner;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.BucketVersion;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.PartitionCountChange;
import io.covey.bucket.outbox.OutboxRedistribution;
import io.covey.bucket.queue.FragmentSection;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.bucket.seen.LastConnections;
import io.covey.bucket.session.SessionRedistribution;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.spill.ChunkRouter;
import io.covey.protocol.ByteReader;
import io.covey.protocol.PayloadReferences;
import io.covey.protocol.SplicedBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * Converts the buckets of a backup to another partition count, with one bucket in memory at a time. The caller passes
 * every bucket to {@link #scan}, then a fresh copy of each to {@link #split}, and then the fragments of each new
 * partition to {@link #merge}. If the count stays, {@link #resume} replaces the last two steps.
 *
 * <p>Queues keep their sequence numbers, and with them their Packet Identifiers and sink positions. Connected sessions
 * stay connected until the first start removes the earlier nodes, as after any restore.
 */
public final class Redistribution {
    private static final int FIRST_CAPACITY = 4 << 10;

    private final PartitionCountChange change;
    private final OutboxRedistribution outboxes;
    private final InFlightPublishes inFlight;

    // The maxima over all buckets, from which every new bucket continues.
    private BucketVersion version = BucketVersion.ZERO;
    private int format = FormatVersion.OLDEST;
    private long timeMillis;
    private long lastEpoch;
    private long routesVersion;
    private long retainedVersion;
    private long lastBroadcast;

    private long lastAudienceId;
    private long droppedMessages;

    public Redistribution(int countBefore, int countAfter) {
        this.change = new PartitionCountChange(countBefore, countAfter);
        this.inFlight = new InFlightPublishes(countBefore, countAfter);
        this.outboxes = new OutboxRedistribution(change, inFlight);
    }

    /** Returns whether the bucket's epochs can be renumbered without overflow. Call it before {@link #scan}. */
    public boolean canRenumber(Bucket bucket) {
        return change.canRenumber(lastEpochOf(bucket.state()));
    }

    private static long lastEpochOf(BucketState state) {
        return Math.max(state.lastEpoch(), state.groups().legacy().lastEpoch());
    }

    /** Records a bucket's counters and unfinished publishes, and returns the router for its chunks. */
    public ChunkRouter scan(int partition, Bucket bucket) {
        BucketState state = bucket.state();
        version = bucket.version().compareTo(version) > 0 ? bucket.version() : version;
        format = Math.max(format, bucket.format());
        timeMillis = Math.max(timeMillis, state.timeMillis());
        lastEpoch = Math.max(lastEpoch, lastEpochOf(state));
        routesVersion = Math.max(routesVersion, state.index().routes().version());
        retainedVersion = Math.max(retainedVersion, state.retained().version());
        lastBroadcast = Math.max(lastBroadcast, state.sessions().audiences().lastOrder());
        if (!change.isUnchanged()) {
            GroupSections.disconnect(state.groups().current(), state.timeMillis());
        }
        SessionRedistribution.scan(state.sessions(), change, inFlight);
        outboxes.scan(
                partition,
                state.outbox(),
                GroupSections.transferQueues(state.groups().current()));
        SessionRedistribution.wakeAll(state.sessions());
        return new ChunkRouter(
                partition,
                state.spillIndex(),
                SessionRedistribution.audienceTargets(state.sessions(), change),
                change.after());
    }

    /** Returns whether {@link #resume} has any work in this bucket. */
    public static boolean changesOnResume(Bucket bucket) {
        return bucket.state().sessions().size() > 0
                || !bucket.state().appendOrigins().isEmpty()
                || !bucket.state().retainOrigins().isEmpty()
                || !bucket.state().messageIds().isEmpty()
                || !bucket.state().groups().current().isEmpty();
    }

    /**
     * Prepares a bucket for clients that may have continued since the backup. It keeps only the deduplication records of
     * publishes that their sources may retry, and no longer trusts the QoS 2 state of its sessions.
     */
    public void resume(int partition, Bucket bucket) {
        BucketState state = bucket.state();
        takeRecords(partition, state);
        state.sessions().doubtAllQos2States(state.timeMillis());
        inFlight.giveTo(partition, state.appendOrigins(), state.retainOrigins(), state.timeMillis());
    }

    /**
     * Takes a bucket apart. It must not be used afterwards.
     *
     * @param fragments receives each new partition that gets anything, with the input for {@link #merge}
     */
    public void split(int partition, Bucket bucket, BiConsumer<Integer, SplicedBytes> fragments) {
        BucketState state = bucket.state();
        takeRecords(partition, state);
        state.sessions().doubtAllQos2States(state.timeMillis());
        SessionRedistribution.wakeAll(state.sessions());
        ChunkRouter.renameRuns(partition, state.spillIndex(), state.sessions().audiences());
        state.eventLog().measureBacklog(state.timeMillis());
        long queued = state.memoryAccount().queuedMessages();
        GroupSections.disconnect(state.groups().current(), state.timeMillis());
        GroupSections.renumberTransfers(state.groups().current(), number -> outboxes.newNumber(partition, number));
        List<FragmentSection<?>> sections = List.of(
                SessionRedistribution.splitAudiences(state.sessions(), change, () -> ++lastAudienceId),
                SessionRedistribution.split(state.sessions(), change),
                SessionRedistribution.splitConnections(state.sessions(), change),
                state.sessions().cursors().split(change.after()),
                state.sessions().reservedIds().split(change.after()),
                state.groups().current().ended().split(change.after()),
                state.groups().legacy().split(change),
                GroupSections.splitHomes(state.groups().current(), change),
                GroupSections.splitParts(state.groups().current(), change),
                state.retained().split(change.after()),
                state.eventLog().split(change.after()),
                state.eventLog().splitDroppedBroadcasts(change.after()),
                state.spillIndex().deleted().split(change.after()),
                outboxes.split(partition, state.outbox()),
                state.delayed().split(change.after()));
        droppedMessages += queued - state.memoryAccount().queuedMessages();
        Set<Integer> targets = new TreeSet<>();
        sections.forEach(section -> targets.addAll(section.partitions()));
        for (int target : targets) {
            SplicedBytes bytes = new SplicedBytes(FIRST_CAPACITY, new PayloadReferences());
            QueueEncoder encoder = state.newEncoder(bytes.writer(), FormatVersion.NEWEST);
            sections.forEach(section -> section.write(target, encoder));
            fragments.accept(target, bytes);
        }
    }

    private void takeRecords(int partition, BucketState state) {
        state.messageIds().clear();
        inFlight.takeFrom(partition, state.appendOrigins(), state.retainOrigins());
        state.groups()
                .current()
                .forEachDeduplicationTable((table, filter) -> inFlight.convert(table, filter, state.timeMillis()));
    }

    /** Fills an empty bucket from fragments, whose sections are in the order of {@link #split}. */
    private static void read(Iterable<ByteReader> fragments, BucketState state) {
        // Each former partition has its own copy of a message for many subscribers; the new one needs only one.
        MessageInterner messages = new MessageInterner();
        List<SessionState> sessions = new ArrayList<>();
        List<LastConnections.Moved> connections = new ArrayList<>();
        for (ByteReader in : fragments) {
            QueueDecoder decoder = new QueueDecoder(in, FormatVersion.NEWEST, messages::intern);
            state.sessions().audiences().merge(decoder);
            sessions.addAll(SessionRedistribution.read(state.sessions(), decoder));
            connections.addAll(LastConnections.readMoved(in));
            state.sessions().cursors().read(in);
            state.sessions().reservedIds().merge(in);
            state.groups().current().ended().read(in);
            state.groups().legacy().merge(decoder);
            GroupSections.read(state.groups().current(), decoder);
            state.retained().readValues(in);
            state.eventLog().readSnapshot(in);
            state.eventLog().readDroppedBroadcasts(in);
            state.spillIndex().deleted().read(in);
            state.outbox().readEntries(in);
            state.delayed().merge(in);
        }
        SessionRedistribution.merge(state.sessions(), sessions);
        SessionRedistribution.mergeConnections(state.sessions(), connections);
    }

    /** Builds the bucket of a new partition from its fragments. */
    public Bucket merge(int partition, Iterable<ByteReader> fragments) {
        Bucket bucket = new Bucket(BucketLimits.DEFAULT);
        bucket.continueFrom(version, format);
        BucketState state = bucket.state();
        state.setTime(timeMillis);
        read(fragments, state);
        state.sessions().audiences().finishMerge(lastBroadcast);
        state.sessions().skipEpochsTo(change.lastEpoch(lastEpoch));
        state.index().routes().restoreVersion(routesVersion);
        state.retained().restoreVersion(retainedVersion);
        outboxes.finish(partition, state.outbox());
        state.eventLog().release(timeMillis);
        inFlight.giveTo(partition, state.appendOrigins(), state.retainOrigins(), state.timeMillis());
        return bucket;
    }

    /**
     * Returns how many queued messages {@link #split} has dropped, as the loss of all nodes does: those of Shared
     * Subscriptions that were waiting for members without a persistent session, or sent to one at QoS 2.
     */
    public long droppedMessages() {
        return droppedMessages;
    }
}
