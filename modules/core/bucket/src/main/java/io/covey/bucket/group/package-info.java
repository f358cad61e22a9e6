/** Owns Shared Subscription groups: their members, their queues, and the messages that connections have leased. */
@NullMarked
package io.covey.bucket.group;

import org.jspecify.annotations.NullMarked;
