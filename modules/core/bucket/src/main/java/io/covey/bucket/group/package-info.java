/** Owns Shared Subscription groups: their members, their queues, and the messages lent to connections. */
@NullMarked
package io.covey.bucket.group;

import org.jspecify.annotations.NullMarked;
