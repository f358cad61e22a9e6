package io.covey.targets;

import io.covey.outbound.JdbcPool;
import io.covey.targets.WriteResult.Cause;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes records to a database exactly once. The queues share a connection pool. */
final class SqlTarget implements SinkTarget {
    private static final Logger LOG = LoggerFactory.getLogger(SqlTarget.class);

    /** How long the sink's transactions run one at a time after a deadlock. */
    private static final int SERIAL_MINUTES = 10;

    private final SqlTargetSettings settings;
    private final JdbcPool pool;
    private final TargetThreads threads;
    private final AtomicLong serialUntilNanos = new AtomicLong(System.nanoTime());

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

    @Override
    public CompletionStage<WriteResult> check() {
        return threads.write(() -> {
            try {
                return pool.call(connection -> new SqlCheck(settings, connection).run());
            } catch (SQLException failed) {
                return retry(failed, Cause.TARGET);
            }
        });
    }

    private WriteResult retry(SQLException error, Cause otherwise) {
        String reason = Reasons.line(settings.secrets.maskIn(String.valueOf(error.getMessage())));
        if (error instanceof JdbcPool.UnavailableException unavailable) {
            return new WriteResult.Retry(0, reason, unavailable.isSlow() ? Cause.TIMEOUT : Cause.UNREACHABLE);
        }
        return new WriteResult.Retry(
                0,
                error.getSQLState() == null ? reason : reason + " (SQLSTATE " + error.getSQLState() + ")",
                SqlDialect.isTimeout(error) ? Cause.TIMEOUT : otherwise);
    }

    private void serialize() {
        long now = System.nanoTime();
        if (serialUntilNanos.getAndSet(now + TimeUnit.MINUTES.toNanos(SERIAL_MINUTES)) - now <= 0) {
            LOG.info(
                    "transactions of a sink conflict, running one at a time; sink={} minutes={}",
                    settings.sink,
                    SERIAL_MINUTES);
        }
    }

    private final class Writer implements SinkWriter {
        private final QueueIdentity queue;
        private final SqlTransaction.Progress progress = new SqlTransaction.Progress();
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
            boolean serial = serialUntilNanos.get() - System.nanoTime() > 0;
            try {
                return pool.call(
                        connection -> new SqlTransaction(settings, connection, queue, progress).write(records, serial));
            } catch (SQLException failed) {
                if (SqlDialect.isConflict(failed)) {
                    serialize();
                    return retry(failed, Cause.TARGET);
                }
                return retry(failed, progress.sentRecords ? Cause.BATCH : Cause.TARGET);
            }
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
