/** Owns the simulated hosts and their faults, with the models of Hazelcast, disks, clocks and releases. */
@NullMarked
package io.covey.testkit.cluster;

import org.jspecify.annotations.NullMarked;
