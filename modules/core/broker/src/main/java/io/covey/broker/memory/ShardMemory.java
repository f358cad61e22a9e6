package io.covey.broker.memory;

import io.covey.broker.runtime.ShardClock;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.tenant.LocalTenant;
import io.covey.broker.tenant.ShardTenants;
import io.covey.control.EventLoop;
import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * One shard's part of the {@link NodeAccount}. When the account is full, it disconnects the clients that hold most,
 * beginning with the stalled ones. Confined to the shard's event loop, except for what the account reads.
 */
public final class ShardMemory {
    /** Other threads see traffic in steps of this size, which keeps volatile writes off the hot path. */
    private static final long STEP_BYTES = 16 << 10;

    private static final int QOS2_DIVISOR = 16;
    private static final int SWEEP_MICROS = 1_000_000;

    /** Stored data can fill a small heap between two sweeps, so large buffers are checked at this interval. */
    private static final int RECHECK_MICROS = 10_000;

    private final EventLoop loop;
    private final ShardClock clock;
    private final ShardStatus status;
    private final BufferedMessages messages;
    private final ShardTenants tenants;

    /** The clients that hold memory or owe an acknowledgement. A sweep removes the others. */
    private final List<ClientMemory> watched = new ArrayList<>();

    private NodeAccount account = NodeAccount.unlimited();
    private Cache cache = bytes -> {};
    private boolean sweeping;
    private boolean rechecking;
    private long bufferBytes;

    private long incomingBytes;

    /** The size at which buffers drop messages, because the pending {@link #relieve} has not run yet. */
    private long dropAtBytes = Long.MAX_VALUE;

    private volatile long sharedBufferBytes;

    /** The part of {@link #bufferBytes} that the cache holds. */
    private volatile long cachedBytes;

    private volatile long sharedIncomingBytes;
    private volatile long reservedBytes;
    private volatile long subscriptionBytes;
    private volatile long connectionBytes;

    private volatile Survey survey = new Survey(List.of(), 0, List.of());

    /** Data that can be read again. It counts as buffers, and is evicted before any client is disconnected. */
    public interface Cache {
        /** Frees at least this many bytes, or all, and reports them to {@link #addCached}. */
        void evict(long bytes);
    }

    /** The result of a sweep. */
    record Survey(List<MemoryHolder> largest, int silent, List<String> silentIds) {}

    /** @param unreadBytesMax the operator's ceiling for buffered QoS 0 messages and large messages */
    public ShardMemory(
            EventLoop loop, ShardClock clock, ShardStatus status, ShardTenants tenants, long unreadBytesMax) {
        this.tenants = tenants;
        this.loop = loop;
        this.clock = clock;
        this.status = status;
        this.messages =
                new BufferedMessages(unreadBytesMax, payload -> account.stored().heapBytes(payload));
    }

    void accountTo(NodeAccount ofNode) {
        account = ofNode;
    }

    NodeAccount account() {
        return account;
    }

    long nowMillis() {
        return clock.lastMillis();
    }

    Survey survey() {
        return survey;
    }

    long bytes(MemoryKind kind) {
        return switch (kind) {
            case BUFFERS -> sharedBufferBytes;
            case INCOMING -> sharedIncomingBytes + reservedBytes;
            case SUBSCRIPTIONS -> subscriptionBytes;
            case CONNECTIONS -> connectionBytes;
            case SESSIONS, RETAINED, DELAYED, QUEUES -> 0;
        };
    }

    /** Returns this shard's memory for the unfinished QoS 2 flows that have reached its transient sessions. */
    public long qos2BytesMax() {
        return account.limit() / QOS2_DIVISOR / Math.max(1, account.shards().size());
    }

    /** Charges or releases memory that counts as connections. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // only this loop writes it
    public void addConnectionBytes(long added) {
        connectionBytes = connectionBytes + added;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only this loop writes it
    void addSubscriptions(long added) {
        subscriptionBytes = subscriptionBytes + added;
    }

    void countSent(String clientId, Message message) {
        LocalTenant tenant = tenants.of(clientId);
        if (tenant != null) {
            tenant.traffic().count(false, message.payload().length);
        }
    }

    long tenantShareBytes(String clientId) {
        LocalTenant tenant = tenants.of(clientId);
        return tenant == null ? Long.MAX_VALUE : tenant.transientQueueBytesMax();
    }

    private void chargeTenant(Message message, int sign) {
        LocalTenant tenant = tenants.of(message.topic());
        if (tenant != null) {
            tenant.addBuffered((long) sign * message.sizeBytes());
        }
    }

    /** Charges or releases what one packet is about to add, which other checks would see too late. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // only this loop writes it
    public void addReserved(long added) {
        reservedBytes = reservedBytes + added;
    }

    long reservedBytes() {
        return reservedBytes;
    }

    /** Reserves memory if it is free. Concurrent reservations leave half of it to REST requests. */
    public boolean tryReserve(long bytes) {
        boolean admitted = account.reservedBytes() + bytes <= account.freeForRequests();
        addReserved(admitted ? bytes : 0);
        return admitted;
    }

    /** Returns whether a failed {@link #tryReserve} can succeed once the other reservations are released. */
    public boolean isReservedByOthers(long bytes) {
        return bytes <= account.freeForRequests() + account.reservedBytes();
    }

    /** Runs a task that waits for reservations, after a short delay. */
    public void retryLater(Runnable task) {
        loop.schedule(RECHECK_MICROS, () -> {
            if (status.mayServe()) {
                task.run();
            }
        });
    }

    void addIncoming(long added) {
        incomingBytes += added;
        if ((incomingBytes & -STEP_BYTES) != sharedIncomingBytes) {
            sharedIncomingBytes = incomingBytes & -STEP_BYTES;
        }
    }

    boolean isIncomingFull() {
        return incomingBytes * account.shards().size() > account.workingBytes();
    }

    boolean admits(Message message, boolean first) {
        return (first || bufferBytes < dropAtBytes) && messages.admits(message);
    }

    void hold(Message message) {
        chargeTenant(message, 1);
        addBuffered(messages.add(message));
    }

    void release(Message message) {
        chargeTenant(message, -1);
        addBuffered(-messages.remove(message));
    }

    /** Sets the shard's cache. */
    public void evictFrom(Cache shardCache) {
        cache = shardCache;
    }

    /** Counts bytes that the cache has added or removed. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // only this loop writes it
    public void addCached(long added) {
        cachedBytes += added;
        addBuffered(added);
        if (!account.shards().isEmpty()) {
            scheduleSweep(); // other kinds may grow while no client holds anything
        }
    }

    void addBuffered(long added) {
        bufferBytes += added;
        if ((bufferBytes & -STEP_BYTES) == sharedBufferBytes) {
            return;
        }
        sharedBufferBytes = bufferBytes & -STEP_BYTES;
        scheduleRecheck();
        if (added > 0 && dropAtBytes == Long.MAX_VALUE && excessBytes() > 0) {
            // No connection may close during a delivery.
            dropAtBytes = bufferBytes + account.workingBytes();
            loop.atEndOfTurn(() -> {
                dropAtBytes = Long.MAX_VALUE;
                relieve();
                if (excessBytes() > 0) {
                    account.shards().forEach(shard -> shard.loop.submit(shard::relieve));
                }
            });
        }
    }

    private void scheduleRecheck() {
        if (!rechecking && (bufferBytes - cachedBytes) * account.shards().size() > account.workingBytes()) {
            rechecking = true;
            loop.schedule(RECHECK_MICROS, this::recheck);
        }
    }

    private void recheck() {
        rechecking = false;
        if (!status.isOver()) {
            relieve();
            scheduleRecheck();
        }
    }

    private long excessBytes() {
        return account.bytes(MemoryKind.BUFFERS) - account.bufferBytesMax();
    }

    /** Disconnects clients until the buffers fit again. A shard within its equal part leaves that to the others. */
    private void relieve() {
        if (excessBytes() <= 0 || !status.mayServe()) {
            return;
        }
        // The margin keeps the next messages from sorting the clients again.
        long margin = account.workingBytes() / NodeAccount.RESERVE_DIVISOR;
        long equalPart = (account.bufferBytesMax() - margin) / account.shards().size();
        cache.evict(excessBytes() + margin);
        // The other shards evict their caches when they are asked to relieve the account, or in their next sweep.
        long evictable =
                account.shards().stream().mapToLong(shard -> shard.cachedBytes).sum();
        if (bufferBytes <= equalPart || excessBytes() <= evictable) {
            return;
        }
        long now = clock.nowMillis();
        long topicBytes =
                watched.stream().mapToLong(ClientMemory::chargedTopicBytes).sum();
        boolean fullOfTopics = topicBytes > (bufferBytes - cachedBytes) / 2;
        for (ClientMemory client : largestFirst(each -> each.weight(now, fullOfTopics))) {
            if (bufferBytes <= equalPart || excessBytes() <= evictable - margin) {
                break;
            }
            client.disconnect();
        }
        watched.removeIf(ClientMemory::unwatchIfIdle); // a closed connection may still reference messages
    }

    /** Disconnects stalled persistent sessions, whose messages can then spill. They lose nothing. */
    private void releaseDeliveries(long now) {
        long wanted =
                account.limit() / NodeAccount.RESERVE_DIVISOR / account.shards().size();
        for (ClientMemory client : largestFirst(each -> each.pinnedBytes(now))) {
            if (wanted <= 0) {
                return;
            }
            wanted -= client.pinnedBytes(now);
            client.disconnect();
        }
    }

    private List<ClientMemory> largestFirst(ToLongFunction<ClientMemory> size) {
        return watched.stream()
                .filter(each -> size.applyAsLong(each) > 0)
                .sorted(Comparator.comparingLong(size).reversed())
                .toList();
    }

    /** Includes a client in the sweeps. A shard without an account has none. */
    void watch(ClientMemory client) {
        if (!account.shards().isEmpty()) {
            watched.add(client);
            scheduleSweep();
        }
    }

    private void scheduleSweep() {
        if (!sweeping && (!watched.isEmpty() || cachedBytes > 0)) {
            sweeping = true;
            loop.schedule(SWEEP_MICROS, this::sweep);
        }
    }

    private void sweep() {
        sweeping = false;
        if (status.isOver()) {
            watched.clear();
            return;
        }
        relieve(); // other kinds may have grown
        long now = clock.nowMillis();
        if (account.stored().isHeldByDeliveries() && status.mayServe()) {
            releaseDeliveries(now);
        }
        watched.removeIf(ClientMemory::unwatchIfIdle);
        List<String> silent = watched.stream()
                .filter(each -> each.isSilent(now))
                .map(ClientMemory::clientId)
                .toList();
        survey = new Survey(
                Stream.of(MemoryKind.BUFFERS, MemoryKind.SUBSCRIPTIONS, MemoryKind.QUEUES, MemoryKind.INCOMING)
                        .flatMap(kind -> largest(kind, now).stream())
                        .toList(),
                silent.size(),
                silent.stream().limit(MemoryHolder.LISTED_MAX).toList());
        scheduleSweep();
    }

    private List<MemoryHolder> largest(MemoryKind kind, long now) {
        return MemoryHolder.largest(watched.stream()
                .filter(each -> each.bytes(kind, now) >= ClientMemory.NOTABLE_BYTES)
                .map(each -> new MemoryHolder(kind, each.clientId(), each.bytes(kind, now))));
    }
}
