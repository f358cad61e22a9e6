/** The state machine of one client connection: packets in, effects out. */
@NullMarked
package io.covey.connection;

import org.jspecify.annotations.NullMarked;
