/** Owns client events: which are selected, their reports to the buckets, and their publication as JSON. */
@NullMarked
package io.covey.broker.event;

import org.jspecify.annotations.NullMarked;
