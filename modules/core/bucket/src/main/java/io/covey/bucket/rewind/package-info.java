/** Owns the values that describe a group's history and its rewinds, as commands and results carry them. */
@NullMarked
package io.covey.bucket.rewind;

import org.jspecify.annotations.NullMarked;
