/** Owns the index of a shard's connections by client id, and the view of a connection that all features share. */
@NullMarked
package io.covey.broker.registry;

import org.jspecify.annotations.NullMarked;
