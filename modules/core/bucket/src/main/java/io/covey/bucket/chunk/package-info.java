/** The format of queued messages on disk, and the reading of it. It has no bucket state, so I/O threads use it too. */
@NullMarked
package io.covey.bucket.chunk;

import org.jspecify.annotations.NullMarked;
