/**
 * Owns the last step to a subscriber: hints, reconciliation, local delivery, system topics and the detection of stuck
 * sessions.
 */
@NullMarked
package io.covey.broker.delivery;

import org.jspecify.annotations.NullMarked;
