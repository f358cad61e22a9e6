/** Owns an operator's queries and changes: listings, session lookup, subscriptions and queue moves. */
@NullMarked
package io.covey.broker.operator;

import org.jspecify.annotations.NullMarked;
