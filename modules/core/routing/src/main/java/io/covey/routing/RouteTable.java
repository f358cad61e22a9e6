package io.covey.routing;

import io.covey.protocol.topic.TopicFilters;
import java.util.BitSet;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The cluster-wide routing table, which maps a topic to the partitions and shards that subscribe to it. Immutable, so
 * that all event loops can read it without locks. {@link RouteTableWriter} creates a new table after each change,
 * sharing most of its structure with the old one.
 */
public final class RouteTable {
    private static final int TRIE_FILTER_BYTES = 150;

    /** Starts a route that describes a partition's retained topics. No client can name it [MQTT-1.5.4-2]. */
    public static final String RETAINED_SHAPES_PREFIX = "$\u0000shapes/";

    /** A table without routes. */
    public static final RouteTable EMPTY = new RouteTable(
            HashTrie.empty(), RouteNode.EMPTY, new @Nullable ShardAddress[0], 0, Map.of(), HashedRoutes.NONE);

    private static final int HASHED_ROUTE_BYTES = 11;

    private final HashTrie<String, Destinations> exact;
    private final RouteNode wildcards;
    private final HashedRoutes hashed;
    /** The shards by index, as referenced by {@link Destinations}. */
    private final @Nullable ShardAddress[] shards;

    private final int eventInterest;
    private final Map<String, BitSet> retainedShapes;

    RouteTable(
            HashTrie<String, Destinations> exact,
            RouteNode wildcards,
            @Nullable ShardAddress[] shards,
            int eventInterest,
            Map<String, BitSet> retainedShapes,
            HashedRoutes hashed) {
        this.hashed = hashed;
        this.retainedShapes = retainedShapes;
        this.eventInterest = eventInterest;
        this.exact = exact;
        this.wildcards = wildcards;
        this.shards = shards;
    }

    /**
     * Finds the destinations of a publish: the shards subscribed at its QoS, and for QoS 1 and 2 also the partitions.
     * Each destination is reported once, even if several of its filters match.
     *
     * @param topic a valid Topic Name
     * @param scratch the scratch space of the calling event loop
     * @return whether there is any destination
     */
    public boolean match(String topic, boolean qosAbove0, MatchScratch scratch, RouteSink sink) {
        scratch.clear();
        Destinations own = exact.get(topic);
        if (own != null) {
            scratch.add(own);
        }
        if (wildcards.filters() > 0) {
            boolean dollar = topic.startsWith("$");
            match(wildcards, topic, 0, dollar, scratch); // [MQTT-4.7.2-1]
        }
        if (qosAbove0) {
            hashed.match(topic, scratch);
        }
        return scratch.report(qosAbove0, shards, sink);
    }

    /**
     * Collects the matching destinations in a subtree.
     *
     * @param literalOnly whether wildcards must not match this level, because it is the first one and starts with
     *     {@code $}
     */
    private static void match(RouteNode node, String topic, int from, boolean literalOnly, MatchScratch scratch) {
        if (node.rest() != null && !literalOnly) {
            scratch.add(node.rest()); // before the end of the topic is checked: "sport/#" matches "sport" [MQTT 5.0,
            // 4.7.1.2]
        }
        if (from > topic.length()) {
            if (node.own() != null) {
                scratch.add(node.own());
            }
            return;
        }
        if (node.plus() == null && node.children().isEmpty()) {
            return;
        }
        int end = LevelKey.endOfLevel(topic, from);
        if (node.plus() != null && !literalOnly) {
            match(node.plus(), topic, end + 1, false, scratch);
        }
        RouteNode child = node.children().get(scratch.probe.point(topic, from, end));
        if (child != null) {
            match(child, topic, end + 1, false, scratch);
        }
    }

    /** Returns the destinations of exactly this Topic Filter, or null. */
    @Nullable
    Destinations find(String topicFilter) {
        return TopicFilters.hasWildcard(topicFilter) ? RouteNode.find(wildcards, topicFilter) : exact.get(topicFilter);
    }

    /** Returns the client events that some route can match; see {@link io.covey.protocol.topic.EventTopics#interestOf}. */
    public int eventInterest() {
        return eventInterest;
    }

    /**
     * Returns the routes that start with {@link #RETAINED_SHAPES_PREFIX}, each with its partitions. The caller must not
     * modify them. The instance is reused until one of them changes.
     */
    public Map<String, BitSet> retainedShapes() {
        return retainedShapes;
    }

    /** Returns how many filters the table has. */
    public int filters() {
        return exact.size() + wildcards.filters() + hashed.filters();
    }

    /** Estimates the heap of the routes that are stored with their filters, if those have a usual length. */
    public long trieBytes() {
        return (long) TRIE_FILTER_BYTES * (exact.size() + wildcards.filters());
    }

    /** Estimates the heap of the hashed routes, which are nearly all those of an offline fleet. */
    public long hashedBytes() {
        return HASHED_ROUTE_BYTES * hashed.routes();
    }
}
