/** Primitive indexes for the sessions and retained messages that a bucket keeps encoded (ADR 0034). */
@NullMarked
package io.covey.bucket.slot;

import org.jspecify.annotations.NullMarked;
