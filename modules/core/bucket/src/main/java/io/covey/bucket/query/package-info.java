/** An operator's searches for sessions, subscriptions and messages, and the reading and purging of queues. */
@NullMarked
package io.covey.bucket.query;

import org.jspecify.annotations.NullMarked;
