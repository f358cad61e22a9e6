package io.covey.targets;

import io.covey.outbound.JdbcPool;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Writes records to a database exactly once. The queues share a connection pool, and keep no state in memory. */
final class SqlTarget implements SinkTarget {
    private final SqlTargetSettings settings;
    private final JdbcPool pool;
    private final TargetThreads threads;

    SqlTarget(SqlTargetSettings settings) {
        this.settings = settings;
        this.pool = new JdbcPool(settings.database);
        this.threads = new TargetThreads(settings.sink, settings.database.connections());
    }

    @Override
    public int maxBatchRecords() {
        return settings.batchRecords;
    }

    @Override
    public int maxBatchBytes() {
        return settings.batchBytes;
    }

    @Override
    public SinkWriter open(QueueIdentity queue) {
        return new Writer(queue);
    }

    @Override
    public void close() {
        threads.close();
        pool.close();
    }

    private final class Writer implements SinkWriter {
        private final QueueIdentity queue;
        private volatile boolean closed;

        Writer(QueueIdentity queue) {
            this.queue = queue;
        }

        @Override
        public CompletionStage<WriteResult> write(List<SinkRecord> records) {
            List<SinkRecord> copy = List.copyOf(records); // a transaction that has timed out may still read them
            return threads.write(() -> closed ? new WriteResult.Retry(0, Reasons.CLOSED) : commit(copy));
        }

        private WriteResult commit(List<SinkRecord> records) {
            try {
                return pool.call(connection -> new SqlTransaction(settings, connection, queue).write(records));
            } catch (SQLException failed) {
                return new WriteResult.Retry(0, Reasons.line(String.valueOf(failed.getMessage())));
            }
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
