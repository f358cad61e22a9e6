/** Owns the publisher's side of delivery receipts: message ids, sender properties, and the outcome without receivers. */
@NullMarked
package io.covey.broker.receipt;

import org.jspecify.annotations.NullMarked;
