package io.covey.bucket.history;

import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.QueueRead;
import io.covey.bucket.chunk.RunFront;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.GroupSize;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.queue.Backlog;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.queue.SpillIndex;
import io.covey.bucket.queue.SpillableQueue;
import io.covey.bucket.queue.SpilledQueue;
import io.covey.bucket.tenant.TenantSizes;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.protocol.topic.Namespace;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Stores the history of one queue of a group, in memory and on disk, and trims its oldest messages. These are copies, so
 * they count towards no quota, and their removal is not reported as a loss.
 */
public final class HistoryQueue implements SpillableQueue {
    /** A trim on disk frees this fraction of the limit, because each one reads a chunk. */
    private static final int TRIMMED_DIVISOR = 16;

    private final QueueName name;
    private final MemoryAccount memory;
    private final Backlog backlog;

    /** The deleted tenants whose messages are still on disk. */
    private final Set<String> purged = new TreeSet<>();

    private long bytes;
    private long secondsMax;
    private long bytesMax;

    HistoryQueue(QueueName name, MemoryAccount memory, SpillIndex spillIndex) {
        this.name = name;
        this.memory = memory;
        this.backlog = new Backlog(memory, spillIndex);
    }

    public QueueName name() {
        return name;
    }

    void setLimits(long seconds, long size) {
        secondsMax = seconds;
        bytesMax = size;
    }

    void add(QueuedMessage entry) {
        charge(entry);
        backlog.addLast(entry);
        dropOldestExcess(memory.limits());
    }

    private void charge(QueuedMessage entry) {
        entry.retain(memory, name.name());
        bytes += entry.queueBytes();
    }

    /** Drops about this much of the oldest messages, as far as they are in memory, and returns their number. */
    public int trim(long trimmedBytes) {
        long keptBytes = bytes - trimmedBytes;
        int dropped = 0;
        for (; bytes > keptBytes && backlog.first() != null; dropped++) {
            discard(backlog.removeFirst());
        }
        return dropped;
    }

    /** Enforces the limits in memory, and has the planner enforce them on disk. */
    void tick(long nowMillis) {
        while (backlog.first() != null && expiryDueMillis() <= nowMillis) {
            discard(backlog.removeFirst());
        }
        dropOldestExcess(memory.limits());
        if (!excess(memory.limits()).isEmpty()) {
            backlog.requestRead();
        }
        purged.removeIf(tenant -> messagesOf(tenant) == 0);
        SpilledQueue spilled = backlog.spilled();
        if (isPurging() && spilled != null) {
            spilled.requestPurge(purged.iterator().next(), nowMillis);
        }
    }

    /** Returns when the oldest message expires. */
    long expiryDueMillis() {
        QueuedMessage first = backlog.first();
        if (first != null) {
            return ownLimits().expiresAtMillis(first.held().message());
        }
        if (backlog.isEmpty()) {
            return Message.NEVER;
        }
        RunFront front = backlog.frontOnDisk();
        return ownLimits().expiresAtMillis(front.publishedAtMillis(), front.expiresAtMillis());
    }

    /** Deletes a tenant's messages, and returns their number. Those on disk follow in the background. */
    long purge(String tenant) {
        long messages = messagesOf(tenant);
        if (messages == 0 || purged.contains(tenant)) {
            return 0;
        }
        removeFromMemory(tenant);
        return messages;
    }

    private void removeFromMemory(String tenant) {
        backlog.removeIf(
                entry -> Namespace.tenantOf(entry.held().message().topic()).equals(tenant), this::discard);
        if (messagesOf(tenant) > 0) {
            purged.add(tenant);
        }
    }

    /** Returns whether the history must not be read, because it still has messages of a deleted tenant. */
    boolean isPurging() {
        return !purged.isEmpty();
    }

    /** Returns whether the messages of a tenant must not be added, because a purge could then never end. */
    boolean isPurging(Message message) {
        return isPurging() && purged.contains(Namespace.tenantOf(message.topic()));
    }

    long messagesOf(String tenant) {
        return memory.tenants()
                .shared()
                .getOrDefault(name.name(), TenantSizes.NONE)
                .messages(tenant);
    }

    void clear() {
        clearSpilled(DropReport.Cause.DELETED);
        trim(bytes);
    }

    GroupSize size() {
        return new GroupSize(backlog.size(), bytes, 0, backlog.oldestPublishedAtMillis());
    }

    @Override
    public String tenant() {
        return Namespace.tenantOf(name.name());
    }

    @Override
    public Backlog backlog() {
        return backlog;
    }

    @Override
    public QueueLimits ownLimits() {
        return new QueueLimits(Integer.MAX_VALUE, Long.MAX_VALUE, secondsMax);
    }

    @Override
    public int messages() {
        return backlog.size();
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public QueueRead.Excess excess(BucketLimits bucket) {
        // A backlog counts its messages in an int.
        long excess = messages() > Integer.MAX_VALUE / 2 ? Math.max(1, bytes - bytesMax) : bytes - bytesMax;
        return excess <= 0 || backlog.first() != null
                ? QueueRead.Excess.NONE
                : new QueueRead.Excess(
                        0,
                        excess + Math.min(bytes, bytesMax) / TRIMMED_DIVISOR,
                        QueuePart.Reason.QUEUE_BYTES,
                        bytesMax);
    }

    @Override
    public void dropOldestExcess(BucketLimits limits) {
        trim(bytes - bytesMax);
    }

    @Override
    public void removedFromDisk(long messages, long removedBytes) {
        bytes -= removedBytes;
    }

    @Override
    public void discard(QueuedMessage entry) {
        bytes -= entry.queueBytes();
        entry.release(memory, name.name());
    }

    @Override
    public void reportDropped(DropReport drop) {
        // No receiver has lost a message.
    }

    @Override
    public void trackExpiry(QueuedMessage entry) {
        // Only the oldest message is checked, and scans skip the other expired ones.
    }

    void write(QueueEncoder snapshot) {
        backlog.write(snapshot);
        ListCodec.write(List.copyOf(purged), ByteWriter::string, snapshot.out());
    }

    void read(QueueDecoder snapshot) {
        long bytesOnDisk = backlog.read(name, snapshot, this::charge);
        bytes += bytesOnDisk;
        SpilledQueue spilled = backlog.spilled();
        if (spilled != null) { // the backlog has counted them as queued
            memory.countQueued(tenant(), -spilled.messages(), -bytesOnDisk);
        }
        purged.addAll(ListCodec.read(snapshot.in(), ByteReader::string));
    }
}
