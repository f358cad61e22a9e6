/** Owns the forwarding of messages in both directions: subscriptions, acknowledgements, retries and dead letters. */
@NullMarked
package io.covey.bridge.relay;

import org.jspecify.annotations.NullMarked;
