package io.covey.local;

import io.covey.broker.memory.MemoryKind;
import io.covey.broker.memory.NodeAccount;
import io.covey.broker.memory.StoredMemory;
import io.covey.bucket.model.BucketLimits;
import io.covey.storage.format.HeapSize;
import java.util.function.LongSupplier;

/** Presents the node's replicas to its account, and derives what they may accept from it. Thread-safe. */
final class ReplicaMemory implements StoredMemory {
    private final BucketMemoryTracker replicas;
    private final StateSizes state;
    private final long bytesMax;
    private final NodeAccount account;
    private final RejectionLog log = new RejectionLog();
    private volatile LongSupplier chunkBytes = () -> 0;

    /** @param bytesMax {@code mqtt.memory-limit}. One below half of the heap limits only the replicas */
    ReplicaMemory(BucketMemoryTracker replicas, StateSizes state, long bytesMax, long heapBytes) {
        this.replicas = replicas;
        this.state = state;
        this.bytesMax = bytesMax;
        this.account = new NodeAccount(Math.max(bytesMax, heapBytes / 2), FailoverReserve.ceilingOf(heapBytes), this);
    }

    void measureChunks(LongSupplier bytes) {
        chunkBytes = bytes;
    }

    NodeAccount account() {
        return account;
    }

    /** Returns the limits with the shares that the node or this partition rejects. Call it on the partition's thread. */
    BucketLimits restrict(int partition, BucketLimits limits) {
        long displaced = displacedBy(connectionBytes() + account.routeBytes(MemoryKind.SUBSCRIPTIONS));
        int ofNode = state.bytes() + displaced < bytesMax() ? 0 : StateSizes.rejectedBy(account);
        int rejected = ofNode | state.rejectedIn(partition, limits.bucketBytesMax());
        if (rejected != 0) {
            log.rejectsShares(rejected, ofNode == 0 ? "mqtt.bucket.bytes" : "mqtt.memory-limit");
        }
        return limits.withExhaustedShares(rejected);
    }

    void logFull() {
        log.rejectsMessages(replicas.bytes(), bytesMax);
    }

    /** Returns how full replicas of this size are for a new message. State counts only as far as it leaves the reserve. */
    long levelForMessages(long held) {
        long stored = Math.min(held, ownPart(state.bytes()));
        return held - stored + Math.min(stored + displacedBy(connectionBytes()), bytesMax - reserveBytes());
    }

    /** Splits {@link #levelForMessages} into the messages and what they may take. */
    MessageMemory messages(long held) {
        long messages = held - Math.min(held, ownPart(state.bytes()));
        return new MessageMemory(messages, Math.max(1, bytesMax - (levelForMessages(held) - messages)));
    }

    /** Returns how much of the replicas' limit the connections and their buffers take. */
    long displacedBytes() {
        return displacedBy(connectionBytes() + account.unstoredBytes(MemoryKind.BUFFERS));
    }

    private long connectionBytes() {
        return account.unstoredBytes(MemoryKind.CONNECTIONS) + account.unstoredBytes(MemoryKind.SUBSCRIPTIONS);
    }

    private long displacedBy(long bytes) {
        return Math.max(0, bytes - Math.max(0, account.limit() - bytesMax));
    }

    private long reserveBytes() {
        return bytesMax / NodeAccount.RESERVE_DIVISOR;
    }

    @Override
    public long bytes(MemoryKind kind) {
        return kind == MemoryKind.QUEUES ? queueBytes() + chunkBytes.getAsLong() : state.bytes(kind);
    }

    private long queueBytes() {
        return Math.max(0, replicas.bytes() - state.bytes());
    }

    @Override
    public long ownPart(long bytes) {
        return replicas.reserve().ownPart(bytes);
    }

    @Override
    public long bytesMax() {
        return replicas.reserve().stateBytesMax();
    }

    @Override
    public boolean isHeldByDeliveries() {
        return replicas.isNearlyFullForMessages()
                && Math.min(
                                replicas.inFlightBytes(),
                                Math.min(queueBytes(), replicas.reserve().unspillableBytes() - state.bucketBytes()))
                        > queueBytes() / 2;
    }

    @Override
    public boolean evicts() {
        return replicas.evicts();
    }

    @Override
    public long heapBytes(byte[] payload) {
        return HeapSize.of(payload);
    }
}
