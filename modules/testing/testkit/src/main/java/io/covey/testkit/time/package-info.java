/** Owns virtual time: the event queue, and the processes and network that run on it. */
@NullMarked
package io.covey.testkit.time;

import org.jspecify.annotations.NullMarked;
