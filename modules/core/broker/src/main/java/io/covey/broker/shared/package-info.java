/** Owns Shared Subscriptions on a shard: membership, the choice of a member, and messages lent by a group's bucket. */
@NullMarked
package io.covey.broker.shared;

import org.jspecify.annotations.NullMarked;
