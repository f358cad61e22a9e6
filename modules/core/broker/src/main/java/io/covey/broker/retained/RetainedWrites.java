package io.covey.broker.retained;

import io.covey.broker.lane.Lane;
import io.covey.broker.lane.Lanes;
import io.covey.broker.runtime.DropReporter;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.tenant.LocalTenant;
import io.covey.broker.tenant.ShardTenants;
import io.covey.broker.tenant.TenantResource;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Command.StoreRetained.OnRejection;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.QuotaReason;
import io.covey.protocol.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores retained messages in their buckets. A message that has changed its bucket's topic shapes, or follows such a
 * change, is reported as stored only when all nodes know the shapes. Until then a SUBSCRIBE could miss it. Confined to
 * the shard's event loop.
 */
public final class RetainedWrites {
    /** No session has an empty client id, so this command only obtains the version of the bucket's routes. */
    private static final Command NO_OP = new Command.DescribeSession("");

    private final ShardStatus status;
    private final Lanes lanes;
    private final ShardTenants tenants;
    private final DropReporter drops;
    private final Partition[] partitions;

    private record Held(Result.RetainedStored result, Consumer<? super Result.RetainedStored> handler) {}

    private final class Partition {
        private final Lane lane;
        /** The results that wait for newer shapes to reach all nodes. Bounded by the publishes in flight. */
        private final ArrayDeque<Held> held = new ArrayDeque<>(0);
        /** The newest version of the bucket's shapes that all nodes are known to have. */
        private long activeVersion;

        Partition(Lane lane) {
            this.lane = lane;
        }

        void stored(Result.RetainedStored result, Consumer<? super Result.RetainedStored> handler) {
            if (result.shapesVersion() != 0 && result.shapesVersion() < activeVersion) {
                activeVersion = 0; // the bucket was salvaged from an older disk, and reuses versions
            }
            if (held.isEmpty() && result.shapesVersion() <= activeVersion) {
                handler.accept(result);
                return;
            }
            held.add(new Held(result, handler));
            if (held.size() == 1) {
                awaitRoutes();
            }
        }

        private void awaitRoutes() {
            // The command follows all results that arrive before its own, so its routes include their shapes.
            int[] covered = {0};
            lane.submit(
                    NO_OP, true, new Lane.RouteWaiter(result -> covered[0] = held.size(), () -> release(covered[0])));
        }

        private void release(int covered) {
            if (!status.mayServe()) {
                return; // [lease required to serve]
            }
            List<Held> ready = new ArrayList<>();
            while (ready.size() < covered) {
                activeVersion = held.element().result.shapesVersion();
                ready.add(held.remove());
            }
            while (!held.isEmpty() && held.element().result.shapesVersion() == activeVersion) {
                ready.add(held.remove());
            }
            if (!held.isEmpty()) {
                awaitRoutes();
            }
            ready.forEach(each -> each.handler.accept(each.result));
        }
    }

    public RetainedWrites(ShardStatus status, Lanes lanes, ShardTenants tenants, DropReporter drops) {
        this.drops = drops;
        this.tenants = tenants;
        this.status = status;
        this.lanes = lanes;
        this.partitions = new Partition[lanes.count()];
        Arrays.setAll(partitions, partition -> new Partition(lanes.lane(partition)));
    }

    /** Returns the partition that stores a topic's retained message. */
    public int partitionOf(String topic) {
        return lanes.partitionOfTopic(topic);
    }

    /**
     * Deletes a retained message if it is still the one with this publish time. An older format version cannot check that.
     *
     * @param deletion the empty message
     * @param handler receives {@link Result.Fenced} if the topic has another message or none
     */
    public void deleteUnchanged(
            int topicPartition, Message deletion, long publishedAtMillis, Consumer<Result> handler) {
        if (!status.hasFormat(FormatVersion.CONDITIONAL_RETAINED_DELETIONS)) {
            store(topicPartition, deletion, null, OnRejection.KEEP_OLD, handler);
            return;
        }
        Partition partition = partitions[topicPartition];
        partition.lane.submit(new Command.DeleteRetained(deletion.topic(), publishedAtMillis), true, result -> {
            if (result instanceof Result.RetainedStored deleted) {
                partition.stored(deleted, handler);
            } else {
                handler.accept(result);
            }
        });
    }

    /**
     * Stores or deletes a retained message. The results of one partition arrive in order.
     *
     * @param topicPartition the result of {@link #partitionOf} for the message's topic
     */
    public void store(
            int topicPartition,
            Message message,
            @Nullable DeduplicationId origin,
            OnRejection onRejection,
            Consumer<? super Result.RetainedStored> handler) {
        Partition partition = partitions[topicPartition];
        LocalTenant tenant = tenants.of(message.topic());
        boolean atQuota = tenant != null && tenant.isRetainedFull();

        // It stays tracked, so each copy for a new subscription gets its own delivery receipt [one outcome].
        Command store = new Command.StoreRetained(message, origin, atQuota, onRejection);
        partition.lane.submit(store, true, result -> {
            Result.RetainedStored stored = (Result.RetainedStored) result;
            if (tenant != null && stored.refused() == QuotaReason.TENANT) {
                tenant.enforce(TenantResource.RETAINED_BYTES);
            }
            if (stored.deletedOld()) {
                drops.report(DropReport.of("$retained", DropReport.Cause.RETAINED_DELETED, 0, message));
            }
            partition.stored(stored, handler);
        });
    }
}
