/**
 * Owns what a connection needs from its host: the receivers of its packets, publishes and other effects, and the
 * results of authentication.
 */
@NullMarked
package io.covey.connection.spi;

import org.jspecify.annotations.NullMarked;
