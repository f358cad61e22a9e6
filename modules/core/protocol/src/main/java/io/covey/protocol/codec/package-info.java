/** Encodes control packets, and decodes them with every check that the specification requires. */
@NullMarked
package io.covey.protocol.codec;

import org.jspecify.annotations.NullMarked;
