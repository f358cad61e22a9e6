/** A node's control plane: lease, membership, route distribution and bucket maintenance. */
@NullMarked
package io.covey.control;

import org.jspecify.annotations.NullMarked;
