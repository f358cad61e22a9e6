/** Owns the history of what clients have seen on their sockets, and the checks of the invariants. */
@NullMarked
package io.covey.testkit.check;

import org.jspecify.annotations.NullMarked;
