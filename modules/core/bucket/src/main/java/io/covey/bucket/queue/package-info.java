/** The message queue of a session or group: its in-flight window, its limits, and its backlog in memory and on disk. */
@NullMarked
package io.covey.bucket.queue;

import org.jspecify.annotations.NullMarked;
