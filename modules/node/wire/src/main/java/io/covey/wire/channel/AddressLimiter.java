package io.covey.wire.channel;

import io.covey.protocol.pacing.Backoff;
import io.covey.protocol.pacing.RateLimiter;
import io.covey.wire.settings.ClientLimits;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the per-address limits on connections, connection rate and authentication failures. IPv6 addresses are
 * grouped by /64 prefix, since one host can use a whole prefix. Thread-safe; the lock is held only briefly.
 */
final class AddressLimiter {
    /** Above this many addresses, all addresses without an open connection are evicted. */
    private static final int KNOWN_MAX = 100_000;

    private static final int SWEPT_FROM = 1_000;
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    /** The prefix of IPv4-mapped addresses. No IPv6 client has a /64 prefix that collides with it. */
    private static final long IPV4 = 0xFFFFL << Integer.SIZE;

    private final ClientLimits limits;
    private final Map<Long, AddressState> known = new HashMap<>();
    private int sweepAt = SWEPT_FROM;

    private static final class AddressState {
        private int connections;
        private final RateLimiter rate;

        private int failures;
        private long waitsUntilNanos;

        AddressState(int perSecondMax, long nowNanos) {
            rate = new RateLimiter(perSecondMax, 0);
            waitsUntilNanos = nowNanos;
        }
    }

    AddressLimiter(ClientLimits limits) {
        this.limits = limits;
    }

    static long key(InetAddress address) {
        ByteBuffer bytes = ByteBuffer.wrap(address.getAddress());
        return bytes.remaining() == Integer.BYTES ? IPV4 | Integer.toUnsignedLong(bytes.getInt()) : bytes.getLong();
    }

    /**
     * Admits a connection, which {@link #left} later releases. Returns null, or the reason if the address has reached a
     * limit.
     */
    synchronized ConnectionGate.@Nullable Refusal enter(long key, long nowNanos) {
        AddressState address = known.get(key);
        if (address == null) {
            sweep(nowNanos);
            address = new AddressState(limits.addressPerSecondMax(), nowNanos);
            known.put(key, address);
        }
        if (address.waitsUntilNanos - nowNanos > 0) {
            return ConnectionGate.Refusal.ADDRESS_WAITS;
        }
        if (address.connections >= limits.addressConnectionsMax()) {
            return ConnectionGate.Refusal.ADDRESS_CONNECTIONS;
        }
        if (!address.rate.tryAcquire(nowNanos)) {
            return ConnectionGate.Refusal.ADDRESS_RATE;
        }
        address.connections++;
        return null;
    }

    /** Releases a closed connection that {@link #enter} had admitted. */
    synchronized void left(long key) {
        AddressState address = known.get(key);
        if (address != null) {
            address.connections--;
        }
    }

    /**
     * Records an authentication failure from the address. Above the limit, the address is blocked with exponential
     * backoff.
     */
    synchronized void failed(long key, long nowNanos) {
        AddressState address = known.get(key);
        if (address == null || limits.addressFailuresMax() == ClientLimits.NO_LIMIT) {
            return;
        }
        if (failuresExpired(address, nowNanos)) {
            address.failures = 0;
        }
        address.failures++;
        int beyond = address.failures - limits.addressFailuresMax();
        long seconds = new Backoff(1, limits.addressWaitSecondsMax()).delay(beyond);
        address.waitsUntilNanos = nowNanos + seconds * SECOND;
    }

    private boolean failuresExpired(AddressState address, long nowNanos) {
        return nowNanos - address.waitsUntilNanos > limits.addressWaitSecondsMax() * SECOND;
    }

    /** Returns the number of tracked addresses. */
    synchronized int size() {
        return known.size();
    }

    /** Evicts the addresses that no longer affect any limit. Runs each time the map has doubled in size. */
    private void sweep(long nowNanos) {
        if (known.size() < sweepAt) {
            return;
        }
        known.values()
                .removeIf(address -> address.connections == 0
                        && address.rate.debtNanos(nowNanos) == 0
                        && (address.failures == 0 || failuresExpired(address, nowNanos)));
        if (known.size() >= KNOWN_MAX) {
            known.values().removeIf(address -> address.connections == 0);
        }
        sweepAt = Math.max(SWEPT_FROM, 2 * known.size());
    }
}
