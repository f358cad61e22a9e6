/** The values of client events and delivery receipts, which buckets record and shards publish. */
@NullMarked
package io.covey.bucket.model.event;

import org.jspecify.annotations.NullMarked;
