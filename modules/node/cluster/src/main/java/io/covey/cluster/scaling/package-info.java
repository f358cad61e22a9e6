/** Adding, restarting and draining nodes: when their partitions move, and when it is safe to stop the next one. */
@NullMarked
package io.covey.cluster.scaling;

import org.jspecify.annotations.NullMarked;
