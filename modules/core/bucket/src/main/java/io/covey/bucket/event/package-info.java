/** Records client events, and releases them to the outbox in order. */
@NullMarked
package io.covey.bucket.event;

import org.jspecify.annotations.NullMarked;
