/** Stores a message for many offline sessions once, in a log in which each of them has a position (ADR 0034). */
@NullMarked
package io.covey.bucket.broadcast;

import org.jspecify.annotations.NullMarked;
