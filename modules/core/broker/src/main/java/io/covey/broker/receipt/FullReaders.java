package io.covey.broker.receipt;

import io.covey.broker.lane.Lanes;
import io.covey.broker.publish.RouteCache;
import io.covey.broker.runtime.ShardStatus;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.GroupLayout;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.SessionKind;
import io.covey.control.EventLoop;
import io.covey.protocol.topic.EventKind;
import io.covey.protocol.topic.Namespace;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Knows which session, group or sink is full of delivery receipts. A tenant's readers are polled only while this shard
 * publishes tracked messages for it, or while one of them is full. Confined to the shard's event loop.
 */
final class FullReaders {
    private static final int POLL_MICROS = 1_000_000;

    private final EventLoop loop;
    private final ShardStatus status;
    private final Lanes lanes;
    private final RouteCache routes;
    private final Function<String, @Nullable String> fullSink;
    private final Map<String, Watch> byTenant = new HashMap<>();

    /** @param fullSink returns the name of a full sink that selects a topic, or null */
    FullReaders(
            EventLoop loop,
            ShardStatus status,
            Lanes lanes,
            RouteCache routes,
            Function<String, @Nullable String> fullSink) {
        this.loop = loop;
        this.status = status;
        this.lanes = lanes;
        this.routes = routes;
        this.fullSink = fullSink;
    }

    /** Returns for how long a reader of this topic's receipts has been full, or 0. */
    long fullMillis(String topic) {
        String tenant = Namespace.tenantOf(topic);
        Watch watch = byTenant.get(tenant);
        if (watch == null) {
            watch = new Watch(tenant);
            byTenant.put(tenant, watch);
            watch.poll();
        }
        watch.used = true;
        return watch.reader == null ? 0 : Math.max(1, loop.clusterMillis() - watch.sinceMillis);
    }

    /** Returns the full reader of a tenant's receipts: a client id, a group's filter or {@code $sink/NAME}. */
    @Nullable
    String readerOf(String tenant) {
        Watch watch = byTenant.get(tenant);
        return watch == null ? null : watch.reader;
    }

    /** The readers of one tenant's receipts, or of those without a tenant. */
    private final class Watch {
        private final String tenant;
        private final List<String> topics;
        private final TreeSet<String> found = new TreeSet<>();
        private @Nullable String reader;
        private long sinceMillis;
        private int pending;
        private boolean used;

        Watch(String tenant) {
            this.tenant = tenant;
            Namespace namespace = Namespace.of(tenant);
            this.topics = List.of(
                    namespace.topic(EventKind.ACKED.topic()), namespace.topic(EventKind.DELIVERY_DROPPED.topic()));
        }

        void poll() {
            used = false;
            found.clear();
            Set<Integer> partitions = new TreeSet<>();
            for (String topic : topics) {
                addPartitions(routes.destinations(topic, true), partitions);
                String sink = fullSink.apply(topic);
                if (sink != null) {
                    found.add(SessionKind.SINK_QUEUE.clientId(sink));
                }
            }
            pending = partitions.size() + 1;
            MaintenanceCommand query = new MaintenanceCommand.FindFullReader(topics);
            partitions.forEach(partition -> lanes.lane(partition).poll(query, true, this::received));
            finishIfComplete();
        }

        private void addPartitions(RouteCache.Destinations to, Set<Integer> partitions) {
            Arrays.stream(to.numbered().partitions()).forEach(partitions::add);
            for (int i = 0; i < to.shared().size(); i++) {
                for (int part = 0; to.appends().isSpread(i) && part <= GroupLayout.PARTS; part++) {
                    partitions.add(
                            QueueName.ofGroup(to.shared().get(i).filter(), part).partition(lanes.count()));
                }
            }
        }

        private void received(Result result) {
            if (result instanceof Result.SubscriptionList list) {
                list.first().forEach(full -> found.add(full.clientId()));
            } else if (reader != null) { // the response was lost
                found.add(reader);
            }
            finishIfComplete();
        }

        private void finishIfComplete() {
            if (--pending > 0) {
                return;
            }
            sinceMillis = reader == null ? loop.clusterMillis() : sinceMillis;
            reader = found.isEmpty() ? null : found.first();
            loop.schedule(POLL_MICROS, () -> {
                if (status.mayServe() && (used || reader != null)) {
                    poll();
                } else {
                    byTenant.remove(tenant);
                }
            });
        }
    }
}
