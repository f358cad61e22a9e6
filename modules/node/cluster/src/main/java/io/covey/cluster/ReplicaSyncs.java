package io.covey.cluster;

import com.hazelcast.cluster.Address;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Waits until the replicas of a batch have synced it, with {@code storage.durability=fsync}. Each member has one request
 * in flight, and batches that arrive meanwhile share the next (group commit), so a slow disk delays only its own
 * partitions. Confined to a shard's event loop.
 */
public final class ReplicaSyncs {
    /** Stands for the replicas of a batch whose owner has not named them. */
    public static final long ALL_MEMBERS = -1;

    private final Function<Address, CompletableFuture<?>> requestSync;
    private final Executor loop;

    /** The batches for the next request, for each member with a request in flight. */
    private final Map<Address, List<Waiter>> next = new HashMap<>();

    private static final class Waiter {
        private final Consumer<Boolean> done;
        private int awaited;
        private boolean failed;

        Waiter(Consumer<Boolean> done) {
            this.done = done;
        }
    }

    public ReplicaSyncs(Function<Address, CompletableFuture<?>> requestSync, Executor loop) {
        this.requestSync = requestSync;
        this.loop = loop;
    }

    /**
     * Returns a member's bit in a set of replicas. The owner names them, because the sender's partition table may be
     * stale. A collision only adds a member to wait for.
     */
    public static long bitOf(Address member) {
        return 1L << (member.getHost().hashCode() + member.getPort());
    }

    /** Reports whether all replicas have synced. Fails if one is not among the members [durable before ack]. */
    public void await(long replicas, List<Address> members, Consumer<Boolean> done) {
        Waiter waiter = new Waiter(done);
        long found = 0;
        for (Address member : members) {
            if ((replicas & bitOf(member)) != 0) {
                found |= bitOf(member);
                waiter.awaited++;
                List<Waiter> queued = next.get(member);
                if (queued == null) {
                    request(member, List.of(waiter));
                } else {
                    queued.add(waiter);
                }
            }
        }
        waiter.failed = replicas != ALL_MEMBERS && found != replicas;
        if (found == 0) {
            done.accept(false);
        }
    }

    private void request(Address member, List<Waiter> covered) {
        next.put(member, new ArrayList<>());
        var unused = requestSync
                .apply(member)
                .whenCompleteAsync(
                        (value, failure) -> loop.execute(() -> completed(member, covered, failure == null)),
                        Runnable::run);
    }

    private void completed(Address member, List<Waiter> covered, boolean synced) {
        List<Waiter> queued = next.remove(member);
        if (queued != null && !queued.isEmpty()) {
            request(member, queued);
        }
        for (Waiter waiter : covered) {
            waiter.failed |= !synced;
            if (--waiter.awaited == 0) {
                waiter.done.accept(!waiter.failed);
            }
        }
    }
}
