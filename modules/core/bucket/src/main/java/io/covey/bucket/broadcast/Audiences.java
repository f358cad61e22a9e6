package io.covey.bucket.broadcast;

import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.RunId;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.FragmentSection;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.queue.SpillIndex;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The {@link Audience}s of a bucket. It numbers their messages, by which each session merges its logs in order. */
public final class Audiences {
    private final MemoryAccount memoryAccount;
    private final SpillIndex spillIndex;
    private final IntFunction<DeliveryQueue> dormantQueues;
    private final Map<Long, Audience> all = new LinkedHashMap<>();

    /** The audiences that accept members. Those from before a {@code Redistribution} only keep their messages. */
    private final Map<Audience.Key, Audience> current = new HashMap<>();

    private final Map<RunId, LogStorage.Run> runs = new HashMap<>();
    private final ReadRequests requests = new ReadRequests();
    private final DormantQueueSizes dormantSizes = new DormantQueueSizes();
    private long lastId;
    private long lastOrder;
    private boolean sweepRequested;

    // These are not replicated.
    private long appendedBytes;
    private long sizeChecks;
    private long tickDueMillis = Message.NEVER;

    /** @param dormantQueues returns a copy of the queue of the dormant session in a slot */
    public Audiences(MemoryAccount memoryAccount, SpillIndex spillIndex, IntFunction<DeliveryQueue> dormantQueues) {
        this.dormantQueues = dormantQueues;
        this.memoryAccount = memoryAccount;
        this.spillIndex = spillIndex;
    }

    MemoryAccount memoryAccount() {
        return memoryAccount;
    }

    IntFunction<DeliveryQueue> dormantQueues() {
        return dormantQueues;
    }

    public DormantQueueSizes dormantSizes() {
        return dormantSizes;
    }

    SpillIndex spillIndex() {
        return spillIndex;
    }

    Map<RunId, LogStorage.Run> runs() {
        return runs;
    }

    public ReadRequests requests() {
        return requests;
    }

    /** Returns all logs, in the same order on all replicas. */
    public List<BroadcastLog> logs() {
        return all.values().stream()
                .flatMap(audience -> audience.logs().stream())
                .toList();
    }

    /** Returns whether the audience with this key exists, or fewer than {@code max} others do. */
    public boolean admits(Audience.Key key, int max) {
        return current.size() < max || current.containsKey(key);
    }

    /** Adds a session to an audience of which it is not a member, and returns that audience. */
    public Audience join(Audience.Key key, DeliveryQueue queue, long offlineSinceMillis) {
        Audience audience = current.get(key);
        if (audience == null) {
            audience = new Audience(this, ++lastId, key);
            all.put(lastId, audience);
            current.put(key, audience);
        }
        BroadcastReader.getOrCreate(this, queue, offlineSinceMillis).join(audience);
        return audience;
    }

    Audience withId(long id) {
        return Objects.requireNonNull(all.get(id));
    }

    /** Returns a log, or null if its audience has ended. */
    public @Nullable BroadcastLog find(LogMatches.Key key) {
        Audience audience = all.get(key.audience());
        return audience == null
                ? null
                : audience.logs().stream()
                        .filter(log -> log.lifetimeClass() == key.lifetimeClass())
                        .findFirst()
                        .orElse(null);
    }

    void remove(Audience audience) {
        all.remove(audience.id());
        current.remove(audience.key(), audience);
        audience.close();
    }

    void number(QueuedMessage entry) {
        entry.setOrder(++lastOrder);
        appendedBytes += entry.queueBytes();
    }

    /** Returns the {@link QueuedMessage#order} of the latest broadcast. */
    public long lastOrder() {
        return lastOrder;
    }

    /** Returns the size of the broadcasts since this replica was created. */
    long appendedBytes() {
        return appendedBytes;
    }

    void countSizeChecks(int members) {
        sizeChecks += members;
    }

    /** Returns how often a broadcast has checked the queue of an individual member [broadcast cost]. */
    public long sizeChecks() {
        return sizeChecks;
    }

    /** Keeps the messages that were read for one session in memory for all. */
    public void cache(QueuePart part) {
        LogStorage.Run run = runs.get(part.run());
        if (run != null) {
            run.log().cache(run, part);
        }
    }

    /** Drops the expired or evicted messages of a part, and returns how many the sessions have lost together. */
    public long drop(QueuePart part) {
        LogStorage.Run run = runs.get(part.run());
        return run == null ? 0 : run.log().drop(run, part);
    }

    void tickBy(long millis) {
        tickDueMillis = Math.min(tickDueMillis, millis);
    }

    /** Returns the time at which {@link #tick} may next have work. */
    public long tickDueMillis() {
        return tickDueMillis;
    }

    /** Deletes the messages that have expired in memory, or that no session waits for. */
    public void tick(long nowMillis) {
        tickDueMillis = Message.NEVER;
        all.values().forEach(audience -> audience.logs().forEach(log -> log.tick(nowMillis)));
    }

    /** Has all sessions visited soon, so that they report their dropped broadcasts and join their audiences. */
    public void requestSweep() {
        sweepRequested = true;
    }

    public boolean isSweepRequested() {
        return sweepRequested;
    }

    public void sweepStarted() {
        sweepRequested = false;
    }

    /** Writes the audiences. They precede the sessions, whose spans reference them. */
    public void writeSnapshot(QueueEncoder snapshot) {
        snapshot.out().varLong(lastId).varLong(lastOrder).bool(sweepRequested).varInt(all.size());
        for (Audience audience : all.values()) {
            audience.write(snapshot);
            snapshot.out().bool(current.get(audience.key()) == audience);
        }
    }

    public void readSnapshot(QueueDecoder snapshot) {
        ByteReader in = snapshot.in();
        lastId = in.varLong();
        lastOrder = in.varLong();
        sweepRequested = in.bool();
        for (int i = ListCodec.count(in); i > 0; i--) {
            Audience audience = Audience.read(this, snapshot);
            all.put(audience.id(), audience);
            if (in.bool()) {
                current.put(audience.key(), audience);
            }
        }
    }

    /** Renumbers the audiences, which must have no members, and copies each to the new partitions of its readers. */
    public FragmentSection<?> split(Map<Audience, Set<Integer>> targets, LongSupplier newIds) {
        FragmentSection<Audience> section = new FragmentSection<>(Audience::write);
        for (Audience audience : all.values()) {
            audience.id = newIds.getAsLong();
            targets.getOrDefault(audience, Set.of()).forEach(partition -> section.add(partition, audience));
        }
        return section;
    }

    /** Reads a section from {@link #split}. */
    public void merge(QueueDecoder section) {
        for (Audience audience : ListCodec.read(section.in(), in -> Audience.read(this, section))) {
            all.put(audience.id(), audience);
            lastId = Math.max(lastId, audience.id());
        }
    }

    /** Completes a bucket from fragments, given the highest {@link #lastOrder} of all former buckets. */
    public void finishMerge(long highestOrder) {
        lastOrder = highestOrder;
        logs().forEach(BroadcastLog::removeUnusedBookmarks);
        requestSweep();
    }
}
