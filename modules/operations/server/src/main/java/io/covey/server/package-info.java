/** Assembles a node from the other modules, and owns its process: startup, shutdown and log output. */
@NullMarked
package io.covey.server;

import org.jspecify.annotations.NullMarked;
