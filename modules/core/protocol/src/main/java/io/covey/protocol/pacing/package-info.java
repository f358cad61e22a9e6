/** The rate limiter, the backoff for retries and the throttle for log lines, which all modules share. */
@NullMarked
package io.covey.protocol.pacing;

import org.jspecify.annotations.NullMarked;
