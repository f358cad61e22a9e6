/** Microbenchmarks of the hot path. */
@NullMarked
package io.covey.benchmarks.jmh;

import org.jspecify.annotations.NullMarked;
