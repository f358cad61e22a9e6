/** Forms a cluster from its members' disks, and recovers partitions after the loss of all replicas or a split brain. */
@NullMarked
package io.covey.cluster.recovery;

import org.jspecify.annotations.NullMarked;
