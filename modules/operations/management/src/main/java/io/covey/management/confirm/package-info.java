/** Previews destructive requests, binds them to their previews, and runs them in slices that can be cancelled. */
@NullMarked
package io.covey.management.confirm;

import org.jspecify.annotations.NullMarked;
