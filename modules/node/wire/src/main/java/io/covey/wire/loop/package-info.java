/** The Vert.x event loops that run the shards, and the pacing of their turns. */
@NullMarked
package io.covey.wire.loop;

import org.jspecify.annotations.NullMarked;
