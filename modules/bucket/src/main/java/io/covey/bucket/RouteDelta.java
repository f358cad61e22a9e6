package io.covey.bucket;

import java.util.List;

/**
 * The changes that a batch made to the bucket's routes: the Topic Filters with at least one persistent QoS 1 or 2
 * subscription. QoS 0 messages are not queued in the bucket, so they need no route to it.
 *
 * @param version the route version after the batch, incremented by each batch that changes the routes
 * @param changed whether this batch changed the routes
 */
public record RouteDelta(long version, boolean changed, List<String> added, List<String> removed) {}
