/** The entry points of the load driver and of the memory measurements. */
@NullMarked
package io.covey.benchmarks;

import org.jspecify.annotations.NullMarked;
