/** Appends published messages to the queues of sessions, groups and sinks, and serves fetches and acknowledgements. */
@NullMarked
package io.covey.bucket.publish;

import org.jspecify.annotations.NullMarked;
