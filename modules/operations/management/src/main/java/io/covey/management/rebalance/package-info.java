/** Spreads client connections evenly over the nodes, on request or automatically. */
@NullMarked
package io.covey.management.rebalance;

import org.jspecify.annotations.NullMarked;
