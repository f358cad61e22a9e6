package io.covey.cluster;

import com.hazelcast.cluster.Address;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Waits until the replicas of a batch have synced it. Batches share a request to a member, and a slow disk delays only
 * its own partitions. Confined to a shard's event loop.
 *
 * <p>A request does not wait for the previous response, which would double the delay. Requests are only spaced out, by
 * a part of the member's response time.
 */
public final class ReplicaSyncs {

    /** Stands for the replicas of a batch that needs no sync. */
    public static final long NO_MEMBER = 0;

    private static final int REQUESTS_PER_RESPONSE_TIME = 4;

    /** Bounds the requests to a member whose disk hangs. */
    private static final int IN_FLIGHT_MAX = 2 * REQUESTS_PER_RESPONSE_TIME;

    /** A response can be lost with its connection. A disk that needs this long counts as stalled anyway. */
    private static final long TIMEOUT_MICROS = 10_000_000;

    private final Function<Address, CompletableFuture<?>> requestSync;
    private final LongSupplier clockMicros;
    private final Executor loop;
    private final Map<Address, Peer> peers = new HashMap<>();

    private static final class Waiter {
        private final Consumer<Boolean> done;
        private int awaited;
        private boolean failed;

        Waiter(Consumer<Boolean> done) {
            this.done = done;
        }

        void responded(boolean synced) {
            failed |= !synced;
            if (--awaited == 0) {
                done.accept(!failed);
            }
        }
    }

    private static final class Request {
        private final List<Waiter> covered;
        private final long sentAtMicros;

        Request(List<Waiter> covered, long sentAtMicros) {
            this.covered = covered;
            this.sentAtMicros = sentAtMicros;
        }

        void end(boolean synced) {
            covered.forEach(waiter -> waiter.responded(synced));
        }
    }

    /** The requests to one member. */
    private static final class Peer {
        private final Address address;
        private final ArrayDeque<Request> inFlight = new ArrayDeque<>();
        private List<Waiter> next = new ArrayList<>();
        private long sentAtMicros;
        private long responseMicros;

        Peer(Address address) {
            this.address = address;
        }
    }

    public ReplicaSyncs(Function<Address, CompletableFuture<?>> requestSync, LongSupplier clockMicros, Executor loop) {
        this.clockMicros = clockMicros;
        this.requestSync = requestSync;
        this.loop = loop;
    }

    /**
     * Returns a member's bit in a set of replicas. The owner names them, because the sender's partition table may be
     * stale. If two members share a bit, a batch waits for both.
     */
    public static long bitOf(Address member) {
        return 1L << (member.getHost().hashCode() + member.getPort());
    }

    /**
     * Reports whether all replicas have synced. Fails if one is not among the members [durable before ack]. Call
     * {@link #send} afterwards.
     */
    public void await(long replicas, List<Address> members, Consumer<Boolean> done) {
        Waiter waiter = new Waiter(done);
        long found = 0;
        for (Address member : members) {
            if ((replicas & bitOf(member)) != 0) {
                found |= bitOf(member);
                waiter.awaited++;
                peers.computeIfAbsent(member, Peer::new).next.add(waiter);
            }
        }
        waiter.failed = found != replicas;
        if (found == 0) {
            done.accept(false);
        }
    }

    /** Sends the requests that are due. The others follow with a later call or response. */
    public void send() {
        peers.values().forEach(this::sendIfDue);
    }

    private void sendIfDue(Peer peer) {
        if (peer.next.isEmpty() || peer.inFlight.size() >= IN_FLIGHT_MAX) {
            return;
        }
        long now = clockMicros.getAsLong();
        if (!peer.inFlight.isEmpty() && now - peer.sentAtMicros < peer.responseMicros / REQUESTS_PER_RESPONSE_TIME) {
            return;
        }
        Request request = new Request(peer.next, now);
        peer.next = new ArrayList<>();
        peer.inFlight.add(request);
        peer.sentAtMicros = now;
        var unused = requestSync
                .apply(peer.address)
                .whenCompleteAsync(
                        (value, failure) -> loop.execute(() -> completed(peer, request, failure == null)),
                        Runnable::run);
    }

    private void completed(Peer peer, Request request, boolean synced) {
        if (peer.inFlight.remove(request)) {
            peer.responseMicros = clockMicros.getAsLong() - request.sentAtMicros;
            sendIfDue(peer);
            request.end(synced);
        }
    }

    /** Fails the requests that have timed out, so that their lanes retry. Returns whether any request is in flight. */
    public boolean failOverdue() {
        long now = clockMicros.getAsLong();
        boolean pending = false;
        for (Peer peer : peers.values()) {
            for (Request request : List.copyOf(peer.inFlight)) {
                if (now - request.sentAtMicros >= TIMEOUT_MICROS) {
                    completed(peer, request, false);
                }
            }
            pending |= !peer.inFlight.isEmpty();
        }
        return pending;
    }

    /** Fails all waiting batches, since they may be waiting for a member that has left. */
    public void abandon() {
        List<Waiter> waiters = new ArrayList<>();
        for (Peer peer : peers.values()) {
            peer.inFlight.forEach(request -> waiters.addAll(request.covered));
            peer.inFlight.clear();
            waiters.addAll(peer.next);
        }
        peers.clear();
        waiters.forEach(waiter -> waiter.responded(false));
    }
}
