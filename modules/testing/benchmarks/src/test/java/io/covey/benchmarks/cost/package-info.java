/** Counts the bytecodes that a node executes per operation, and compares them with the committed budget. */
@NullMarked
package io.covey.benchmarks.cost;

import org.jspecify.annotations.NullMarked;
