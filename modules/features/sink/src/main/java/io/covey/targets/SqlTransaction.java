package io.covey.targets;

import java.math.BigDecimal;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to commit a batch together with its queue position. It is idempotent, because it first locks the stored
 * position and skips the records up to it.
 *
 * <p>Values are bound as text, which the database converts to the type of the column. With typed parameters, a record
 * with a boolean instead of a number would cause an error that looks like an invalid statement, and block its queue.
 */
final class SqlTransaction {
    private static final Logger LOG = LoggerFactory.getLogger(SqlTransaction.class);

    /** Longer statements are no faster. Powers of two keep the number of distinct statements small. */
    private static final int ROWS_MAX = 128;

    private static final int PARAMETERS_MAX = Short.MAX_VALUE;

    /** An upper bound for the protocol's overhead for each parameter. */
    private static final int PARAMETER_OVERHEAD_BYTES = 16;

    private final SqlTargetSettings settings;
    private final Connection connection;
    private final QueueIdentity queue;
    private final Progress progress;
    private final List<TextTemplate> parameters;

    /** The parameters of all records so far: null, String, Boolean, BigDecimal or byte[]. */
    private final List<@Nullable Object> values = new ArrayList<>();

    /** For each record, the time zone that it needs instead of the session's, or null. */
    private final List<@Nullable ZoneOffset> fixedOffsets = new ArrayList<>();

    private long valueBytes;

    /**
     * A comment that depends on the parameter types. A prepared statement keeps its types, so after ALTER TABLE only a
     * different text makes PostgreSQL accept the values of the new type.
     */
    private String typesComment = "";

    /** What the transactions of one writer have done. */
    static final class Progress {
        /** Whether the latest transaction has got as far as its records. */
        volatile boolean sentRecords;

        private volatile long committedPosition = -1;
        private volatile boolean reportedAmbiguousTime;
    }

    SqlTransaction(SqlTargetSettings settings, Connection connection, QueueIdentity queue, Progress progress) {
        this.progress = progress;
        this.settings = settings;
        this.connection = connection;
        this.queue = queue;
        this.parameters = settings.statement.parameters();
    }

    /**
     * Writes the records, up to the first that has an unwritable value.
     *
     * @param serial whether to wait for the sink's other serial transactions
     * @throws SQLException for every error that is not known to be permanent for a record
     */
    WriteResult write(List<SinkRecord> records, boolean serial) throws SQLException {
        progress.sentRecords = false;
        connection.setAutoCommit(false);
        setWaitTimeout(Integer.toString(PositionTable.IDLE_SECONDS));
        WriteResult result;
        try {
            result = lockAndWrite(records, serial);
        } catch (SQLException failed) {
            try {
                finish();
            } catch (SQLException alsoFailed) {
                failed.addSuppressed(alsoFailed);
            }
            throw causeOf(failed);
        }
        finish();
        return result;
    }

    private void finish() throws SQLException {
        connection.rollback(); // does nothing after a commit
        setWaitTimeout("DEFAULT");
    }

    /** MySQL has no timeout for idle transactions, only one for idle connections. */
    private void setWaitTimeout(String seconds) throws SQLException {
        if (settings.dialect == SqlDialect.MYSQL) {
            try (Statement set = connection.createStatement()) {
                set.execute("SET SESSION wait_timeout = " + seconds);
            }
        }
    }

    private WriteResult lockAndWrite(List<SinkRecord> records, boolean serial) throws SQLException {
        PositionTable positions = new PositionTable(settings, connection, queue, serial);
        PositionTable.Locked stored = positions.lock();
        if (stored.epoch() > queue.epoch()) {
            return new WriteResult.Fenced("a worker with the epoch " + stored.epoch() + " has taken over the queue");
        }
        reportLostCommits(stored.position());
        int from = 0;
        while (from < records.size() && records.get(from).position() <= stored.position()) {
            from++;
        }
        SqlParameters types = new SqlParameters(settings, connection);
        typesComment = "/* " + Integer.toHexString(types.fingerprint()) + " */ ";
        WriteResult result = WriteResult.DELIVERED;
        int to = from;
        try {
            for (; to < records.size(); to++) {
                addValues(records.get(to), types);
            }
        } catch (UnwritableRecordException unwritable) {
            result = unwritable.at(to);
        }
        if (to == from) {
            return result;
        }
        long last = records.get(to - 1).position();
        positions.advance(last);
        if (serial) {
            positions.lockSink();
        }
        String error = valueBytes > stored.packetBytesMax()
                ? "the values exceed the database's packet limit of " + stored.packetBytesMax() + " bytes"
                : insertAndCommit(to - from, last);
        return error == null ? result : new WriteResult.Rejected(from, to - from == 1, Reasons.line(error));
    }

    private void reportLostCommits(long storedPosition) {
        if (storedPosition < progress.committedPosition) {
            LOG.error(
                    "the database has lost committed rows of a sink; sink={} queue={} position={} committed={};"
                            + " use synchronous replication and synchronous commits",
                    queue.sink(),
                    queue.index(),
                    storedPosition,
                    progress.committedPosition);
            progress.committedPosition = storedPosition;
        }
    }

    private void addValues(SinkRecord record, SqlParameters types) throws SQLException {
        ZoneOffset fixedOffset = types.fixedOffset(record);
        fixedOffsets.add(fixedOffset);
        if (!progress.reportedAmbiguousTime && types.hasAmbiguousDatetime(record)) {
            progress.reportedAmbiguousTime = true;
            LOG.warn(
                    "a DATETIME column stores both passes of a repeated hour as the same time; sink={};"
                            + " use TIMESTAMP, or add sessionVariables=time_zone='+00:00' to the URL",
                    queue.sink());
        }
        for (int i = 0; i < parameters.size(); i++) {
            Object value = types.value(i, record, fixedOffset);
            values.add(value);
            valueBytes += PARAMETER_OVERHEAD_BYTES
                    + (value instanceof String text
                            ? utf8Length(text)
                            : value instanceof byte[] bytes ? bytes.length : 0);
        }
    }

    private static int utf8Length(String text) {
        int length = text.length();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            length += c < 0x80 ? 0 : c < 0x800 || Character.isSurrogate(c) ? 1 : 2;
        }
        return length;
    }

    /** Returns the database's error if a record has caused it, and null after the commit. */
    private @Nullable String insertAndCommit(int rows, long lastPosition) throws SQLException {
        progress.sentRecords = true;
        try {
            for (int done = 0; done < rows; ) {
                done = insertInOneZone(done, rows);
            }
            connection.commit(); // checks deferred constraints
            progress.committedPosition = lastPosition;
            return null;
        } catch (SQLException failed) {
            SQLException cause = causeOf(failed);
            if (!settings.dialect.isCausedByRecord(cause)) {
                throw cause;
            }
            return settings.secrets.maskIn(String.valueOf(cause.getMessage())) + " (SQLSTATE " + cause.getSQLState()
                    + ")";
        }
    }

    /** Inserts the records from this one on that need the same time zone, and returns the index of the next. */
    private int insertInOneZone(int from, int rows) throws SQLException {
        ZoneOffset offset = fixedOffsets.get(from);
        int next = from + 1;
        while (next < rows && Objects.equals(fixedOffsets.get(next), offset)) {
            next++;
        }
        int to = next;
        if (offset == null) {
            insert(from, to);
        } else {
            SqlSessionZone.withOffset(connection, offset, () -> insert(from, to));
        }
        return to;
    }

    private void insert(int from, int to) throws SQLException {
        int rowsMax = settings.statement.isMultiRow()
                ? Math.max(1, Math.min(ROWS_MAX, PARAMETERS_MAX / parameters.size()))
                : 1;
        for (int done = from; done < to; ) {
            int rowsEach = Integer.highestOneBit(Math.min(rowsMax, to - done));
            int statements = (to - done) / rowsEach;
            execute(done, rowsEach, statements);
            done += rowsEach * statements;
        }
    }

    private void execute(int firstRow, int rowsEach, int statements) throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement(typesComment + settings.statement.sql(rowsEach))) {
            statement.setQueryTimeout(settings.database.timeoutSeconds());
            int next = firstRow * parameters.size();
            for (int i = 0; i < statements; i++) {
                for (int index = 1; index <= rowsEach * parameters.size(); index++) {
                    bind(statement, index, values.get(next++));
                }
                statement.addBatch();
            }
            statement.executeBatch();
        }
    }

    private static void bind(PreparedStatement statement, int index, @Nullable Object value) throws SQLException {
        if (value instanceof byte[] bytes) {
            statement.setBytes(index, bytes);
        } else if (value instanceof BigDecimal number) {
            statement.setBigDecimal(index, number);
        } else if (value instanceof Boolean flag) {
            statement.setBoolean(index, flag);
        } else {
            statement.setString(index, (String) value);
        }
    }

    /** Returns the server's own error. The message of a failed batch may quote the statement with its values. */
    private static SQLException causeOf(SQLException error) {
        return error instanceof BatchUpdateException && error.getCause() instanceof SQLException cause
                ? causeOf(cause)
                : error;
    }
}
