/** Starts, reloads and stops a node's bridges and sinks. */
@NullMarked
package io.covey.server.integration;

import org.jspecify.annotations.NullMarked;
