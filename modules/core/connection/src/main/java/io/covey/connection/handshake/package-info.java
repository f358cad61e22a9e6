/** Owns CONNECT, AUTH and CONNACK. */
@NullMarked
package io.covey.connection.handshake;

import org.jspecify.annotations.NullMarked;
