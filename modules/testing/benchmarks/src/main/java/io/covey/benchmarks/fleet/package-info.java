/** The fleet scenario: devices and backend consumers that reconnect and resend like real ones. */
@NullMarked
package io.covey.benchmarks.fleet;

import org.jspecify.annotations.NullMarked;
