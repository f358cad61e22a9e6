/** Metrics, health checks and client event logs. */
@NullMarked
package io.covey.observability;

import org.jspecify.annotations.NullMarked;
