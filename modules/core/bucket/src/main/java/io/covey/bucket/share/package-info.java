/** Decides which queues are above their fair share of a nearly full disk or memory, and so block their topics, and divides the limits of a spread group. */
@NullMarked
package io.covey.bucket.share;

import org.jspecify.annotations.NullMarked;
