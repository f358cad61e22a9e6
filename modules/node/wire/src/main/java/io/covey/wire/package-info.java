/** Opens the MQTT listeners, and builds the pipeline of each accepted socket. */
@NullMarked
package io.covey.wire;

import org.jspecify.annotations.NullMarked;
