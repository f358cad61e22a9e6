/** Removes selected messages from the queues of sessions and groups, and from the delayed messages, in slices (ADR 0051). */
@NullMarked
package io.covey.bucket.recall;

import org.jspecify.annotations.NullMarked;
