/** Converges the cluster to the replica count of its Kubernetes StatefulSet ({@code cluster.stateful-set}). */
@NullMarked
package io.covey.server.kubernetes;

import org.jspecify.annotations.NullMarked;
