/** Wires the features into nodes, shards and connections. */
@NullMarked
package io.covey.broker;

import org.jspecify.annotations.NullMarked;
