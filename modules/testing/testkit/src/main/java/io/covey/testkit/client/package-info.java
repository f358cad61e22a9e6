/** Owns the simulated MQTT clients and their workloads. */
@NullMarked
package io.covey.testkit.client;

import org.jspecify.annotations.NullMarked;
