/** Owns a shard's part of the Shared Subscription groups of format version 8, behind {@code LegacyGroups}. */
@NullMarked
package io.covey.broker.legacy;

import org.jspecify.annotations.NullMarked;
