/** Moves queued messages from one session to another, through the outbox. */
@NullMarked
package io.covey.bucket.move;

import org.jspecify.annotations.NullMarked;
