/** Evicts messages from memory, applies lowered limits, and deletes sessions in bulk. */
@NullMarked
package io.covey.bucket.eviction;

import org.jspecify.annotations.NullMarked;
