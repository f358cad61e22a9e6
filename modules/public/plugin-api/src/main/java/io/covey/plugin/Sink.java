package io.covey.plugin;

import java.util.List;

/**
 * Writes the rows of one configured sink on one node. Covey provides the replicated queues, the retries and the dead
 * letters.
 *
 * <p>Delivery is at least once, and in order for each publisher. After a retry, a timeout or a failover, rows can
 * arrive again, on any node. Use {@link SinkRow#id} to deduplicate them.
 *
 * <p>The methods may block, and are interrupted after {@code sinks.NAME.timeout}. By default, Covey calls one method of
 * an instance at a time. A change or a test of the sink creates another instance, so two can be open briefly.
 */
@FunctionalInterface
public interface Sink {
    /**
     * Writes a batch. Covey deletes delivered rows from its queue, so make them durable first. If the method throws,
     * returns null or times out, the rows are retried, in smaller batches if that continues.
     *
     * @param rows at least one row and at most {@code sinks.NAME.batch-size}, in order; unmodifiable
     */
    SinkResult write(List<SinkRow> rows) throws Exception;

    /** Acquires the sink's resources before the first write or check. If it throws, it is called again later. */
    default void open() throws Exception {}

    /**
     * Tests the connection to the target without writing. Called at the start, while writes fail, and for
     * {@code covey sinks NAME --test}. A node on which both writes and checks fail hands its queues to other nodes.
     *
     * @throws Exception if this node cannot reach the target
     */
    default void check() throws Exception {}

    /** Releases the sink's resources. Called once if {@link #open} has succeeded, unless another call does not return. */
    default void close() throws Exception {}

    /**
     * Returns how many writes and checks may run concurrently, from 1 to 256. Concurrent batches are from different queues
     * of the sink. The default is 1.
     */
    default int concurrency() {
        return 1;
    }
}
