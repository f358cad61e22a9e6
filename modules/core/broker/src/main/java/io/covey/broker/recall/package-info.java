/** Drives an operator's recall of queued messages through all buckets. */
@NullMarked
package io.covey.broker.recall;

import org.jspecify.annotations.NullMarked;
