/** Owns SUBSCRIBE and UNSUBSCRIBE: storing subscriptions, announcing routes and sending retained messages. */
@NullMarked
package io.covey.broker.subscribe;

import org.jspecify.annotations.NullMarked;
