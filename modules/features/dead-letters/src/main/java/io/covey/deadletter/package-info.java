/** Owns what all dead letters have in common: their queues, listing, replaying, purging and the budget. */
@NullMarked
package io.covey.deadletter;

import org.jspecify.annotations.NullMarked;
