/** Evaluates rules for each publish, and delivers the queues of sinks with retries and dead letters. */
@NullMarked
package io.covey.sink;

import org.jspecify.annotations.NullMarked;
