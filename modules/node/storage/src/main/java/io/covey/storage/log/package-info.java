/** Writes the write-ahead log: segments, syncing, snapshots and compaction. */
@NullMarked
package io.covey.storage.log;

import org.jspecify.annotations.NullMarked;
