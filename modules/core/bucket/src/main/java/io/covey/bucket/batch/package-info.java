/**
 * Batches of commands, their encoding for the network and the log, and what a replica needs to apply each one once and
 * in order.
 */
@NullMarked
package io.covey.bucket.batch;

import org.jspecify.annotations.NullMarked;
