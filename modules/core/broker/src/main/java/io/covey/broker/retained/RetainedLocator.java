package io.covey.broker.retained;

import io.covey.broker.delivery.SystemTopics;
import io.covey.broker.lane.Lane;
import io.covey.broker.lane.Lanes;
import io.covey.broker.runtime.ShardStatus;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.retained.TopicShapes;
import io.covey.control.EventLoop;
import io.covey.control.NodeState;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.RouteTable;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Finds the partitions that may have retained messages for a filter, from the {@link TopicShapes} that the buckets
 * publish as routes (ADR 0027). Confined to the shard's event loop.
 */
public final class RetainedLocator {
    /** The pause between the slices in which a bucket examines its topics. */
    private static final long INDEX_PAUSE_MICROS = 20_000;

    private final EventLoop loop;
    private final ShardStatus status;
    private final NodeState state;
    private final Lanes lanes;
    /** The partitions whose shapes are unknown. They are read for every wildcard. */
    private final BitSet unknown = new BitSet();
    /** The partitions that this shard is asking to publish their shapes. */
    private final BitSet indexing = new BitSet();

    private Map<String, BitSet> routes = Map.of();
    private Map<String, TopicShapes> shapes = Map.of();

    public RetainedLocator(EventLoop loop, ShardStatus status, NodeState state, Lanes lanes) {
        this.loop = loop;
        this.status = status;
        this.state = state;
        this.lanes = lanes;
        unknown.set(0, lanes.count());
    }

    /**
     * Returns the partitions to read for a new subscription. Call it after all nodes know the subscription's routes:
     * a message that the result misses is then delivered live.
     */
    public BitSet partitions(String filter) {
        refresh();
        BitSet candidates = new BitSet();
        boolean wildcard = TopicFilters.hasWildcard(filter);
        if (wildcard) {
            candidates.set(0, lanes.count());
        } else {
            candidates.set(lanes.partitionOfTopic(filter));
        }
        String[] levels = filter.split("/", -1);
        BitSet found = (BitSet) unknown.clone();
        routes.forEach((route, holders) -> {
            if (holders.intersects(candidates)) {
                addMatching(levels, Objects.requireNonNull(shapes.get(route)), holders, found);
            }
        });
        found.and(candidates);
        if (wildcard && !TopicFilters.hasWildcard(levels[0]) && !SystemTopics.areAllOf(filter)) {
            unknown.stream().forEach(this::index);
        }
        return found;
    }

    /** Adds those of the partitions with the given shapes that may have a topic that matches the filter. */
    private void addMatching(String[] filter, TopicShapes known, BitSet holders, BitSet found) {
        boolean listed = known.listTopics(filter, topic -> {
            int partition = lanes.partitionOfTopic(topic);
            if (holders.get(partition)) {
                found.set(partition);
            }
        });
        if (!listed) {
            found.or(holders);
        }
    }

    private void refresh() {
        Map<String, BitSet> newest = state.routes().retainedShapes();
        if (newest == routes) {
            return;
        }
        Map<String, TopicShapes> parsed = new LinkedHashMap<>();
        unknown.set(0, lanes.count());
        newest.forEach((route, holders) -> {
            TopicShapes known = shapes.get(route);
            parsed.put(
                    route,
                    known != null
                            ? known
                            : TopicShapes.parse(route.substring(RouteTable.RETAINED_SHAPES_PREFIX.length())));
            unknown.andNot(holders);
        });
        routes = newest;
        shapes = parsed;
    }

    /** Requests a bucket's shapes until they arrive. Waiting for the routes also recovers a change that was lost. */
    private void index(int partition) {
        if (indexing.get(partition) || status.isStopping()) {
            return;
        }
        indexing.set(partition);
        Runnable next = () -> loop.schedule(INDEX_PAUSE_MICROS, () -> {
            indexing.clear(partition);
            refresh();
            if (unknown.get(partition)) {
                index(partition);
            }
        });
        lanes.lane(partition)
                .submit(new MaintenanceCommand.IndexRetained(), true, new Lane.RouteWaiter(result -> {}, next));
    }
}
