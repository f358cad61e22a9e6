/** MQTT over WebSocket: the HTTP upgrade and the framing. */
@NullMarked
package io.covey.wire.websocket;

import org.jspecify.annotations.NullMarked;
