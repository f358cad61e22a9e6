/** Owns the broker's side of sinks: appending rows, reading queues and republishing. */
@NullMarked
package io.covey.broker.sink;

import org.jspecify.annotations.NullMarked;
