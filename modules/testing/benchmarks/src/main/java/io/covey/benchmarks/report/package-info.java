/** The options of a run, and the measuring and printing of its results. */
@NullMarked
package io.covey.benchmarks.report;

import org.jspecify.annotations.NullMarked;
