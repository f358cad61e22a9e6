/**
 * Owns what a node needs from its host: settings, client connections, authentication, the bucket gateway, and the
 * receivers of metrics and traces.
 */
@NullMarked
package io.covey.broker.spi;

import org.jspecify.annotations.NullMarked;
