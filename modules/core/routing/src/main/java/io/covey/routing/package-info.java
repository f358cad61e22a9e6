/** Matches topics against Topic Filters, and maps them to the shards and partitions with subscribers. */
@NullMarked
package io.covey.routing;

import org.jspecify.annotations.NullMarked;
