/** Decides which members hold each partition: zones, balance, and the pace of migrations. */
@NullMarked
package io.covey.cluster.placement;

import org.jspecify.annotations.NullMarked;
