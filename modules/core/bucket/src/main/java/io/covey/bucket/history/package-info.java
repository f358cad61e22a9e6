/** Owns the history of declared groups: stores it, trims it, and scans it for rewinds and their previews. */
@NullMarked
package io.covey.bucket.history;

import org.jspecify.annotations.NullMarked;
