/** The backoff for retries and the rate limit for log lines, which all modules share. */
@NullMarked
package io.covey.protocol.pacing;

import org.jspecify.annotations.NullMarked;
