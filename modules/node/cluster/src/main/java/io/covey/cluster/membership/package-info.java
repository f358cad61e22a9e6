/** Tracks who is in the cluster: discovery, the agreed size and failure detection. */
@NullMarked
package io.covey.cluster.membership;

import org.jspecify.annotations.NullMarked;
