package io.covey.control;

import io.covey.control.ControlMessage.RouteBatch.PartitionDelta;
import io.covey.control.ControlMessage.RouteBatch.ShardDelta;
import io.covey.control.ControlMessage.RouteDigest.PartitionDigest;
import io.covey.control.ControlMessage.RouteDigest.ShardDigest;
import io.covey.routing.RouteChangeOutcome;
import io.covey.routing.RouteTableWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Applies the route changes of all nodes to this node's route table. Each partition and each shard is an
 * <em>origin</em> of routes, with its own version sequence. Confined to the control's event loop.
 *
 * <p>Several nodes announce the changes of one partition, so changes can arrive out of order. An early change is
 * buffered briefly. If the missing version does not arrive, the {@link RouteLoader} requests it from the origin. A batch
 * is confirmed once the table has all its versions.
 *
 * <p>Until the bulk of the routes is loaded, batches are confirmed immediately, so that a joining node delays no SUBACK
 * on other nodes. That is safe because the node does not serve before it has every version that it has confirmed
 * [routes active before SUBACK].
 */
final class RouteUpdateReceiver {
    /**
     * The maximum number of batches waiting for missing versions. Further batches are not tracked, and their senders
     * resend them.
     */
    static final int UNCONFIRMED_MAX = 4096;

    private final RouteTableWriter writer;
    private final RouteLoader loader;
    private final Output output;
    private final Map<BatchId, List<RequiredVersion>> unconfirmed = new LinkedHashMap<>();
    private boolean catchingUp;

    /** The versions that were confirmed early and are not reached yet. Null while batches are confirmed early. */
    private @Nullable List<RequiredVersion> owed;

    /** The callbacks through which the receiver reports its progress. */
    interface Output {
        /**
         * Confirms a batch whose versions are all in the table. The table must be published to the shards before the
         * confirmation is sent.
         */
        void confirm(long to, long number);

        /** Reports a change of a shard's routes that the table has just applied. */
        void applied(ShardDelta delta);
    }

    private record BatchId(long from, long number) {}

    /** @param reused whether a salvaged partition may have given the version to another change than the table has */
    private record RequiredVersion(RouteOrigin origin, long version, boolean reused) {
        boolean isReached() {
            return origin.hasReached(version) && !(reused && origin.mayBeAhead());
        }
    }

    RouteUpdateReceiver(RouteTableWriter writer, RouteLoader loader, Output output) {
        this.writer = writer;
        this.loader = loader;
        this.output = output;
    }

    /**
     * Loads all routes after the node acquires its lease. Changes may have become live without it until then [lease
     * required to serve].
     */
    void catchUp(Collection<Long> others, long nowMillis) {
        catchingUp = true;
        loader.verify(others, nowMillis);
    }

    /** Returns whether the table has all routes that other nodes may rely on, after {@link #catchUp}. */
    boolean isCaughtUp() {
        if (!catchingUp || !loader.isVerified()) {
            return false;
        }
        if (owed == null) {
            owed = new ArrayList<>();
            for (RouteOrigin origin : loader.origins()) {
                owed.add(new RequiredVersion(origin, origin.required(), false));
            }
        }
        return areReached(owed);
    }

    /** Compares the routes of the partitions again, because the view has lost nodes that may have held them. */
    void viewShrank(long nowMillis) {
        if (catchingUp) {
            loader.verifyPartitions(nowMillis);
        }
    }

    /** Removes the routes of a node that has left the cluster. */
    void departed(long node, long nowMillis) {
        loader.departed(node, nowMillis);
        unconfirmed.keySet().removeIf(batch -> batch.from() == node);
        if (owed != null) {
            owed.removeIf(version -> version.origin.shard != null && version.origin.shard.node() == node);
        }
    }

    /**
     * Applies a batch from a member or from this node. It is confirmed as soon as the table has all its versions, or
     * not at all if too many batches are waiting.
     */
    void batch(ControlMessage.RouteBatch batch, long nowMillis) {
        List<RequiredVersion> versions = new ArrayList<>();
        for (PartitionDelta delta : batch.partitions()) {
            RouteOrigin origin = loader.origin(delta.partition());
            boolean reused =
                    origin.mayBeAhead() && !delta.added().isEmpty() && delta.version() <= origin.source.version();
            versions.add(new RequiredVersion(take(delta, nowMillis), delta.version(), reused));
        }
        for (ShardDelta delta : batch.shards()) {
            if (delta.shard().node() == batch.from()) {
                versions.add(new RequiredVersion(take(delta, nowMillis), delta.version(), false));
            }
        }
        if (owed == null) {
            output.confirm(batch.from(), batch.number());
        } else if (unconfirmed.size() < UNCONFIRMED_MAX) {
            unconfirmed.putIfAbsent(new BatchId(batch.from(), batch.number()), versions);
        }
        settle();
    }

    private RouteOrigin take(PartitionDelta delta, long nowMillis) {
        RouteOrigin origin = loader.origin(delta.partition());
        origin.require(delta.version(), nowMillis);
        if (!delta.added().isEmpty() || !delta.removed().isEmpty()) {
            origin.offer(
                    delta.version(),
                    () -> writer.applyDelta(delta.partition(), delta.version(), delta.added(), delta.removed()),
                    nowMillis);
        }
        return origin;
    }

    private RouteOrigin take(ShardDelta delta, long nowMillis) {
        RouteOrigin origin = loader.origin(delta.shard());
        origin.require(delta.version(), nowMillis);
        if (!delta.changed().isEmpty()) {
            origin.offer(delta.version(), () -> apply(delta), nowMillis);
        }
        return origin;
    }

    private RouteChangeOutcome apply(ShardDelta delta) {
        RouteChangeOutcome outcome = writer.applyDelta(delta.shard(), delta.version(), delta.changed());
        if (outcome == RouteChangeOutcome.APPLIED) {
            output.applied(delta);
        }
        return outcome;
    }

    /**
     * Compares this node's routes with another node's digest. Higher versions there are marked as missing here. An
     * origin whose routes differ at the same version is reloaded.
     *
     * @return the number of origins that differed at the same version
     */
    int digest(ControlMessage.RouteDigest digest, long nowMillis) {
        int differing = 0;
        for (PartitionDigest theirs : digest.partitions()) {
            differing += compare(loader.origin(theirs.partition()), theirs.version(), theirs.digest(), nowMillis);
        }
        for (ShardDigest theirs : digest.shards()) {
            differing += compare(loader.origin(theirs.shard()), theirs.version(), theirs.digest(), nowMillis);
        }
        return differing;
    }

    private int compare(RouteOrigin origin, long version, long digest, long nowMillis) {
        origin.require(version, nowMillis);
        if (origin.isLoading() || version != origin.source.version() || digest == origin.source.digest()) {
            return 0;
        }
        loader.reload(origin, nowMillis);
        return 1;
    }

    /** Confirms the batches whose versions are now all in the table. Call it after the loader has applied routes. */
    void settle() {
        Iterator<Map.Entry<BatchId, List<RequiredVersion>>> waiting =
                unconfirmed.entrySet().iterator();
        while (waiting.hasNext()) {
            Map.Entry<BatchId, List<RequiredVersion>> entry = waiting.next();
            if (areReached(entry.getValue())) {
                waiting.remove();
                output.confirm(entry.getKey().from(), entry.getKey().number());
            }
        }
    }

    /** Removes reached versions from the end of the list, and returns whether none is left. */
    private static boolean areReached(List<RequiredVersion> versions) {
        while (!versions.isEmpty() && versions.get(versions.size() - 1).isReached()) {
            versions.remove(versions.size() - 1);
        }
        return versions.isEmpty();
    }
}
