/** A node's readiness, health report and statistics. */
@NullMarked
package io.covey.server.health;

import org.jspecify.annotations.NullMarked;
