/** Outgoing MQTT connections, which bridges open to other brokers. */
@NullMarked
package io.covey.wire.remote;

import org.jspecify.annotations.NullMarked;
