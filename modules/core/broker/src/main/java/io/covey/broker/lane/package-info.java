/** Owns the command queues from a shard to the buckets: batching, retries and their memory limit. */
@NullMarked
package io.covey.broker.lane;

import org.jspecify.annotations.NullMarked;
