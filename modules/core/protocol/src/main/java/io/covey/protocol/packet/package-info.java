/** The MQTT control packets, as immutable records. */
@NullMarked
package io.covey.protocol.packet;

import org.jspecify.annotations.NullMarked;
