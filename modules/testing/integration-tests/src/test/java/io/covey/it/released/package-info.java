/** Checks this build against the data and names of every release, and records those of a new release. */
@NullMarked
package io.covey.it.released;

import org.jspecify.annotations.NullMarked;
