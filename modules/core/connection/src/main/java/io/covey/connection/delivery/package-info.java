/**
 * Owns the messages to a client: their order, the in-flight window, Topic Aliases and the buffers for slow consumers.
 */
@NullMarked
package io.covey.connection.delivery;

import org.jspecify.annotations.NullMarked;
