/** Owns the load history: sampling, storage and its exchange between nodes. */
@NullMarked
package io.covey.management.history;

import org.jspecify.annotations.NullMarked;
