/** Moves waiting messages to disk, and plans and applies their loading. */
@NullMarked
package io.covey.bucket.spill;

import org.jspecify.annotations.NullMarked;
