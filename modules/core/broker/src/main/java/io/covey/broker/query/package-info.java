/** Owns the paging of queries to many buckets: timeout, merging and missing partitions. */
@NullMarked
package io.covey.broker.query;

import org.jspecify.annotations.NullMarked;
