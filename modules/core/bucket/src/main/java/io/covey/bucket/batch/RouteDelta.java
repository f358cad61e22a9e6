package io.covey.bucket.batch;

import java.util.List;

/**
 * The changes that a batch made to the bucket's routes: the Topic Filters with at least one persistent subscription that
 * queues messages. QoS 0 messages follow these routes only if the bucket also has {@link #QOS_0_MARKER}.
 *
 * @param version the route version after the batch, incremented by each batch that changes the routes
 * @param changed whether this batch changed the routes
 */
public record RouteDelta(long version, boolean changed, List<String> added, List<String> removed) {
    /** The delta of a read, which states no version. */
    public static final RouteDelta NONE = new RouteDelta(0, false, List.of(), List.of());

    /** The route of a bucket with a subscription that queues QoS 0 messages. No client can name it [MQTT-1.5.4-2]. */
    public static final String QOS_0_MARKER = "$\u0000qos0";
}
