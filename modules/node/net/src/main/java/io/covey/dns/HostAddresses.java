package io.covey.dns;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of one host name, starting with the one that worked last. Thread-safe.
 *
 * <p>Names go to the system's resolver, so nsswitch.conf, mDNS and a changed resolv.conf apply as for other programs.
 * Vert.x's resolver reads those files only once, and returns one address.
 */
public final class HostAddresses {
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Older addresses may belong to somebody else, so the caller waits for the lookup. */
    private static final long STALE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Redirects can bring any number of names. */
    private static final int HOSTS_MAX = 1_000;

    private static final Map<String, HostAddresses> KNOWN = new ConcurrentHashMap<>();

    /** A lookup blocks, so each name has at most one, on a thread of its own. */
    private static final Executor LOOKUPS = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "covey-dns");
        thread.setDaemon(true);
        return thread;
    });

    /** Resolves a host name, and may block. */
    interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    private final String host;
    private final Resolver resolver;
    private List<InetAddress> addresses = List.of();
    private @Nullable InetAddress preferred;
    private @Nullable CompletableFuture<List<InetAddress>> lookup;
    private long resolvedNanos;

    /** Whether the addresses may be used while they are being refreshed. */
    private boolean working;

    private HostAddresses(String host, Resolver resolver) {
        this.host = host;
        this.resolver = resolver;
    }

    /** Returns the shared instance for a host name or an IP address, and a port. */
    public static HostAddresses of(String host, int port) {
        if (KNOWN.size() >= HOSTS_MAX) {
            KNOWN.clear();
        }
        return KNOWN.computeIfAbsent(host + ":" + port, first -> new HostAddresses(host, InetAddress::getAllByName));
    }

    /** Replaces the resolver of a host and port, for tests. */
    static void define(String host, int port, Resolver resolver) {
        KNOWN.put(host + ":" + port, new HostAddresses(host, resolver));
    }

    /**
     * Returns the addresses in the order in which to try them, or fails with an {@link UnknownHostException}. While they
     * are in constant use, neither a slow nor a failed lookup affects the caller.
     */
    public synchronized CompletableFuture<List<InetAddress>> resolve() {
        long ageNanos = System.nanoTime() - resolvedNanos;
        working &= ageNanos < STALE_NANOS;
        if (!working) {
            return startLookup();
        }
        if (ageNanos >= FRESH_NANOS) {
            var unused = startLookup();
        }
        return CompletableFuture.completedFuture(addresses);
    }

    /** Starts a lookup, unless one is running, and returns it. */
    private synchronized CompletableFuture<List<InetAddress>> startLookup() {
        if (lookup == null) {
            CompletableFuture<List<InetAddress>> started = new CompletableFuture<>();
            LOOKUPS.execute(() -> lookUp(started));
            lookup = started;
        }
        return lookup;
    }

    private void lookUp(CompletableFuture<List<InetAddress>> result) {
        try {
            result.complete(resolved(List.of(resolver.resolve(host))));
        } catch (UnknownHostException | RuntimeException failure) {
            var unused = resolved(List.of());
            result.completeExceptionally(failure);
        }
    }

    private synchronized List<InetAddress> resolved(List<InetAddress> found) {
        lookup = null;
        resolvedNanos = System.nanoTime();
        if (!found.isEmpty()) {
            addresses = found;
            startAt(found.indexOf(preferred == null ? found.get(0) : preferred));
        }
        return addresses;
    }

    private void startAt(int index) {
        if (index > 0) {
            List<InetAddress> rotated = new ArrayList<>(addresses);
            Collections.rotate(rotated, -index);
            addresses = List.copyOf(rotated);
        }
    }

    /** Notes that an address has accepted a connection. */
    public synchronized void succeeded(InetAddress address) {
        preferred = address;
        working = true;
        startAt(addresses.indexOf(address));
    }

    /** Notes that an address could not be reached, so that the next attempt resolves again and starts with another. */
    public synchronized void failed(InetAddress address) {
        if (address.equals(addresses.get(0))) {
            working = false;
            startAt(1 % addresses.size());
            preferred = addresses.get(0);
        }
    }
}
