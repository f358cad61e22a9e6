/** Writes batches of rows to HTTP, SQL and Kafka, and classifies the errors. */
@NullMarked
package io.covey.targets;

import org.jspecify.annotations.NullMarked;
