package io.covey.targets;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Writes the records of one queue, in order. The caller owns retries, back-off and dead letters.
 *
 * <p>An exactly-once writer skips the records at or below the position that it has committed, and reports them as
 * delivered. The caller must therefore store a rejected record as a dead letter before it writes a later record.
 */
public interface SinkWriter extends AutoCloseable {
    /**
     * Starts a write and returns immediately. At most one write may be in flight.
     *
     * @param records at least one record, in ascending order of position; the list must not change during the write
     * @return the result, which completes on a thread of the target, so callbacks must not block; it completes
     *     exceptionally only after an internal error
     */
    CompletionStage<WriteResult> write(List<SinkRecord> records);

    /** Releases the writer without blocking. A write in flight may still take effect, and may never complete. */
    @Override
    void close();
}
