/** The load driver's own MQTT clients and event loops, which use little CPU beside the broker. */
@NullMarked
package io.covey.benchmarks.client;

import org.jspecify.annotations.NullMarked;
