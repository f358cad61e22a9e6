/** Rejects the publishes for queues that are full or above their fair share, before any receiver gets them. */
@NullMarked
package io.covey.broker.capacity;

import org.jspecify.annotations.NullMarked;
