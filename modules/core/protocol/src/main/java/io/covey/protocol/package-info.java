/** Messages, properties, reason codes and byte buffers, which all packets and all other modules use. */
@NullMarked
package io.covey.protocol;

import org.jspecify.annotations.NullMarked;
