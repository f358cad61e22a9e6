/** Stores a bucket's effects on other buckets and connections until they are confirmed. */
@NullMarked
package io.covey.bucket.outbox;

import org.jspecify.annotations.NullMarked;
