/** Owns the path of a PUBLISH from its connection to all destinations, with its ordering and acknowledgement. */
@NullMarked
package io.covey.broker.publish;

import org.jspecify.annotations.NullMarked;
