/** Checks the data of another broker against this node's limits, and sends it to the buckets. */
@NullMarked
package io.covey.broker.migration;

import org.jspecify.annotations.NullMarked;
