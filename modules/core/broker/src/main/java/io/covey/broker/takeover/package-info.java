/** Owns session takeover: one connection per client id in the cluster. */
@NullMarked
package io.covey.broker.takeover;

import org.jspecify.annotations.NullMarked;
