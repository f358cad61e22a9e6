/** Compares a sink with a subscriber that writes to the same target. */
@NullMarked
package io.covey.benchmarks.sink;

import org.jspecify.annotations.NullMarked;
