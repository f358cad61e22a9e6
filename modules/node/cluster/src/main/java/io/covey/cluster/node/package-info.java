/** Configures Hazelcast, and starts and stops the other packages as one member. */
@NullMarked
package io.covey.cluster.node;

import org.jspecify.annotations.NullMarked;
