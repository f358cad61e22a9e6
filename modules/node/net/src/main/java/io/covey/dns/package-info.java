/** Owns the resolution of host names for outgoing connections, and the choice among a name's addresses. */
@NullMarked
package io.covey.dns;

import org.jspecify.annotations.NullMarked;
