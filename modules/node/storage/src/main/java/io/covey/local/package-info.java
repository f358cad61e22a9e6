/**
 * The buckets in this process. {@link BucketMemoryTracker} tracks their memory use and memory pressure, on both standalone and
 * cluster nodes. On a standalone node, {@link LocalBuckets} holds all buckets and applies batches on one thread.
 */
@NullMarked
package io.covey.local;

import org.jspecify.annotations.NullMarked;
