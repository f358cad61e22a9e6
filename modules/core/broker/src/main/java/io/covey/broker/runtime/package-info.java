/** Owns the basics of a shard: its clock and timers, whether it may serve, its reloadable limits, and back-pressure. */
@NullMarked
package io.covey.broker.runtime;

import org.jspecify.annotations.NullMarked;
