/**
 * One client's socket: decoding, send buffers, back-pressure, and the limits on connections, rates and slow consumers.
 */
@NullMarked
package io.covey.wire.channel;

import org.jspecify.annotations.NullMarked;
