/** Owns the messages between shards, their encoding, and the channels that carry publishes for transient sessions. */
@NullMarked
package io.covey.broker.link;

import org.jspecify.annotations.NullMarked;
