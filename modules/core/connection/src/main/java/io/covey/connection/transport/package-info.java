/** Owns a connection's use of its socket: output within the client's limits, pausing reads, and Keep Alive. */
@NullMarked
package io.covey.connection.transport;

import org.jspecify.annotations.NullMarked;
