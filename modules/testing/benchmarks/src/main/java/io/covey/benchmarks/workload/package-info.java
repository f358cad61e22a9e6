/** The workloads of the load driver. A command parses the options of one, and a run executes it. */
@NullMarked
package io.covey.benchmarks.workload;

import org.jspecify.annotations.NullMarked;
