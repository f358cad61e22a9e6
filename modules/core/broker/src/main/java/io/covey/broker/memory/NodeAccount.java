package io.covey.broker.memory;

import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * The one account of a node's heap [bounded resources]. Any mix of long-lived state may fill its <em>limit</em>. Traffic
 * uses what is free, and the <em>reserve</em> above the limit. Each part measures itself, so charging memory needs no
 * lock. Thread-safe.
 */
public final class NodeAccount {
    /** The reserve is this fraction of the limit. */
    public static final int RESERVE_DIVISOR = 4;

    /** Each smaller kind of state may go this fraction of the limit further, so that one flood stops no other kind. */
    private static final int STEP_DIVISOR = 32;

    /**
     * This fraction of the connections' heap counts against the reserve, of which it takes at most half. The limit then
     * admits 256 plain connections per MiB, which existing nodes are sized for.
     */
    private static final int CONNECTION_RESERVE_DIVISOR = 9;

    private static final long UNLIMITED = Long.MAX_VALUE / 4;
    private static final MemoryKind[] KINDS = MemoryKind.values();

    private final long limit;
    private final long bytesMax;
    private final StoredMemory stored;
    private volatile long requestBytes;
    private volatile List<ShardMemory> shards = List.of();
    private volatile LongSupplier sourceBytes = () -> 0;
    private volatile LongSupplier routeBytes = () -> 0;

    /** @param heapBytes how much of the heap the limit and the reserve can safely take together */
    public NodeAccount(long limit, long heapBytes, StoredMemory stored) {
        this.limit = Math.min(limit, UNLIMITED);
        this.bytesMax = Math.max(this.limit, Math.min(this.limit + this.limit / RESERVE_DIVISOR, heapBytes));
        this.stored = stored;
    }

    /** Returns an account that is never full. */
    public static NodeAccount unlimited() {
        return new NodeAccount(UNLIMITED, UNLIMITED, StoredMemory.NONE);
    }

    /** Replaces the shards of the previous incarnation. Call it before the new ones start. */
    public void attach(List<ShardMemory> ofIncarnation) {
        ofIncarnation.forEach(shard -> shard.accountTo(this));
        shards = List.copyOf(ofIncarnation);
    }

    /** Adds the records that sources have buffered. The supplier must not block. */
    public void measureSources(LongSupplier bytes) {
        sourceBytes = bytes;
    }

    /** Charges or releases the memory of requests to the management port. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // only the management event loop writes it
    public void addRequestBytes(long added) {
        requestBytes = requestBytes + added;
    }

    /** Returns what REST requests and the shards' reservations may hold together on an otherwise empty node. */
    public long requestBytesMax() {
        return forRequests(bytesMax);
    }

    /** Returns how much more REST requests and the shards' reservations may hold now. */
    public long freeForRequests() {
        long held = heldByRequests();
        return forRequests(Math.max(workingBytes(), bytesMax - bytes() + held)) - held;
    }

    /** Returns what REST requests and the shards' reservations hold now, and will soon release. */
    public long heldByRequests() {
        return requestBytes + reservedBytes();
    }

    /** Returns the shards' reservations. They belong to an incarnation, which may end without releasing them. */
    long reservedBytes() {
        return shards.stream().mapToLong(ShardMemory::reservedBytes).sum();
    }

    /** Returns whether long-lived state can grow by this much in one step, and by what pending SUBSCRIBEs may add. */
    boolean admitsGrowth(long added) {
        long state = MemoryKind.STATE.stream().mapToLong(this::ownBytes).sum();
        return state + reservedBytes() + added <= limit && added <= freeForRequests();
    }

    /** Leaves a quarter of the free memory to the clients' traffic. */
    private static long forRequests(long freeBytes) {
        return freeBytes / 4 * 3;
    }

    /** Adds the route table. The supplier must not block. */
    public void measureRoutes(LongSupplier bytes) {
        routeBytes = bytes;
    }

    public long limit() {
        return limit;
    }

    /** Returns the limit plus the reserve. */
    public long bytesMax() {
        return bytesMax;
    }

    /** Returns the use of all kinds, including replicas in the failover reserve. */
    public long bytes() {
        long bytes = 0;
        for (MemoryKind kind : KINDS) {
            bytes += bytes(kind);
        }
        return bytes;
    }

    public long bytes(MemoryKind kind) {
        return stored.bytes(kind) + unstoredBytes(kind) + routeBytes(kind);
    }

    /** Returns the use of a kind outside the replicas and the route table. */
    public long unstoredBytes(MemoryKind kind) {
        long bytes = kind == MemoryKind.INCOMING ? sourceBytes.getAsLong() + requestBytes : 0;

        List<ShardMemory> all = shards;
        for (int i = 0; i < all.size(); i++) {
            bytes += all.get(i).bytes(kind);
        }
        return bytes;
    }

    /** Returns whether this kind is long-lived and must not grow. */
    public boolean rejects(MemoryKind kind) {
        return MemoryKind.STATE.contains(kind)
                && (rejects(kind, this::ownBytes, limit - routeBytes(kind))
                        || (kind != MemoryKind.CONNECTIONS && rejects(kind, this::ownStoredBytes, stored.bytesMax())));
    }

    /** Applies the order of refusal to the state within a limit: the largest kind stops at it, and each next one a step later. */
    public static boolean rejects(MemoryKind kind, ToLongFunction<MemoryKind> sizes, long limit) {
        long own = sizes.applyAsLong(kind);
        long total = 0;
        int larger = 0;
        for (MemoryKind each : MemoryKind.STATE) {
            long size = each == kind ? own : sizes.applyAsLong(each);
            total += size;
            larger += size > own ? 1 : 0;
        }
        return total - larger * (limit / STEP_DIVISOR) >= limit;
    }

    /** Returns whether state outside the replicas may grow. A small addition is rejected only with the last kind. */
    boolean admits(MemoryKind kind, boolean small) {
        return !rejects(kind, this::ownBytes, limit - routeBytes(kind))
                || (small && !MemoryKind.STATE.stream().allMatch(this::rejects));
    }

    /** Returns the route table's part of a kind. Routes also grow with other nodes, so they stop only subscriptions. */
    public long routeBytes(MemoryKind kind) {
        return kind == MemoryKind.SUBSCRIPTIONS ? routeBytes.getAsLong() : 0;
    }

    private long ownBytes(MemoryKind kind) {
        long bytes = ownStoredBytes(kind) + unstoredBytes(kind);
        return kind == MemoryKind.CONNECTIONS ? bytes - bytes / CONNECTION_RESERVE_DIVISOR : bytes;
    }

    private long ownStoredBytes(MemoryKind kind) {
        return stored.ownPart(stored.bytes(kind));
    }

    /** Returns what buffers and incoming publishes can each use however full the node is: a quarter of the reserve. */
    long workingBytes() {
        return limit / RESERVE_DIVISOR / RESERVE_DIVISOR;
    }

    /** Returns what the other kinds leave to buffers. */
    long bufferBytesMax() {
        return Math.max(workingBytes(), bytesMax - bytes() + bytes(MemoryKind.BUFFERS));
    }

    /** Returns whether buffers take three quarters of what they may. The rest is for the messages in transit. */
    boolean areBuffersNearlyFull() {
        return bytes(MemoryKind.BUFFERS) >= bufferBytesMax() / 4 * 3;
    }

    StoredMemory stored() {
        return stored;
    }

    List<ShardMemory> shards() {
        return shards;
    }

    /** Returns the connected clients that held most of a kind about a second ago. */
    public List<MemoryHolder> largestClients(MemoryKind kind) {
        return MemoryHolder.largest(shards.stream()
                .flatMap(shard -> shard.survey().largest().stream())
                .filter(holder -> holder.kind() == kind));
    }

    /** Returns the number of connected consumers that have acknowledged nothing for two minutes. */
    public int silentConsumers() {
        return shards.stream().mapToInt(shard -> shard.survey().silent()).sum();
    }

    /** Returns the client ids of a few {@link #silentConsumers}. */
    public List<String> silentClientIds() {
        return shards.stream()
                .flatMap(shard -> shard.survey().silentIds().stream())
                .limit(MemoryHolder.LISTED_MAX)
                .toList();
    }
}
