/** Runs the deterministic simulation of a cluster for a seed. */
@NullMarked
package io.covey.testkit;

import org.jspecify.annotations.NullMarked;
