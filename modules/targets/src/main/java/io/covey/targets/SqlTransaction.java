package io.covey.targets;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.protocol.Utf8;
import io.covey.rules.Template;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.ParameterMetaData;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to commit a batch together with its queue position. It is idempotent, because it first locks the stored
 * position and skips the records up to it.
 *
 * <p>Values are bound as text, which the database converts to the type of the column. With typed parameters, a record
 * with a boolean instead of a number would cause an error that looks like an invalid statement, and block its queue.
 */
final class SqlTransaction {
    /** Longer statements are no faster. Powers of two keep the number of distinct statements small. */
    private static final int ROWS_MAX = 128;

    private static final int PARAMETERS_MAX = Short.MAX_VALUE;

    /** An upper bound for the protocol's overhead for each parameter. */
    private static final int PARAMETER_OVERHEAD_BYTES = 16;

    private final SqlTargetSettings settings;
    private final Connection connection;
    private final QueueIdentity queue;
    private final List<TextTemplate> parameters;

    /** The parameters of all records so far: null, String, Boolean or byte[]. */
    private final List<@Nullable Object> values = new ArrayList<>();

    private long valueBytes;

    /**
     * A comment that depends on the parameter types. A prepared statement keeps its types, so after ALTER TABLE only a
     * different text makes PostgreSQL accept the values of the new type.
     */
    private String typesComment = "";

    SqlTransaction(SqlTargetSettings settings, Connection connection, QueueIdentity queue) {
        this.settings = settings;
        this.connection = connection;
        this.queue = queue;
        this.parameters = settings.statement.parameters();
    }

    /** @throws SQLException for every error that no record has caused */
    WriteResult write(List<SinkRecord> records) throws SQLException {
        connection.setAutoCommit(false);
        setWaitTimeout(Integer.toString(PositionTable.IDLE_SECONDS));
        WriteResult result;
        try {
            result = lockAndWrite(records);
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

    private WriteResult lockAndWrite(List<SinkRecord> records) throws SQLException {
        PositionTable positions = new PositionTable(settings, connection, queue);
        PositionTable.Locked stored = positions.lock();
        if (stored.epoch() > queue.epoch()) {
            return new WriteResult.Fenced("a worker with the epoch " + stored.epoch() + " has taken over the queue");
        }
        int from = 0;
        while (from < records.size() && records.get(from).position() <= stored.position()) {
            from++;
        }
        boolean[] binary = describeParameters();
        WriteResult result = WriteResult.DELIVERED;
        int to = from;
        try {
            for (; to < records.size(); to++) {
                addValues(records.get(to), binary);
            }
        } catch (UnwritableRecordException unwritable) {
            result = unwritable.at(to);
        }
        if (to == from) {
            return result;
        }
        positions.advance(records.get(to - 1).position());
        String error = valueBytes > stored.packetBytesMax()
                ? "the values exceed the database's packet limit of " + stored.packetBytesMax() + " bytes"
                : insertAndCommit(to - from);
        return error == null ? result : new WriteResult.Rejected(from, to - from == 1, Reasons.line(error));
    }

    /**
     * Returns which parameters are PostgreSQL's bytea, whose text form has escapes. The query also fails if the
     * statement has an invalid constant, which would otherwise look like the error of each record.
     */
    private boolean[] describeParameters() throws SQLException {
        boolean[] binary = new boolean[parameters.size()];
        if (settings.dialect == SqlDialect.POSTGRESQL) {
            try (PreparedStatement statement = connection.prepareStatement(settings.statement.sql(1))) {
                ParameterMetaData types = statement.getParameterMetaData();
                int hash = 0;
                for (int i = 0; i < binary.length; i++) {
                    binary[i] = types.getParameterType(i + 1) == Types.BINARY;
                    hash = 31 * hash + types.getParameterTypeName(i + 1).hashCode();
                }
                typesComment = "/* " + Integer.toHexString(hash) + " */ ";
            }
        }
        return binary;
    }

    private void addValues(SinkRecord record, boolean[] binary) {
        for (int i = 0; i < binary.length; i++) {
            TextTemplate parameter = parameters.get(i);
            Object value = valueOf(parameter, record);
            if (value == null || value instanceof Boolean && settings.dialect == SqlDialect.MYSQL) {
                values.add(value);
            } else if (binary[i] || value instanceof byte[] && settings.dialect == SqlDialect.MYSQL) {
                byte[] bytes = TextTemplate.bytesOf(value);
                values.add(bytes);
                valueBytes += bytes.length;
            } else if (value instanceof byte[]) {
                throw new UnwritableRecordException(
                        "parameter " + (i + 1) + " is not UTF-8, and its type is not bytea");
            } else {
                String text = Template.textOf(value);
                values.add(text);
                valueBytes += utf8Length(text);
            }
            valueBytes += PARAMETER_OVERHEAD_BYTES;
        }
    }

    private static @Nullable Object valueOf(TextTemplate parameter, SinkRecord record) {
        if (parameter.parts().size() == 1) {
            return record.value((Template.Placeholder) parameter.parts().get(0));
        }
        byte[] bytes = parameter.bytes(record);
        return Utf8.isWellFormed(bytes) ? new String(bytes, UTF_8) : bytes;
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
    private @Nullable String insertAndCommit(int rows) throws SQLException {
        int rowsMax = settings.statement.isMultiRow()
                ? Math.max(1, Math.min(ROWS_MAX, PARAMETERS_MAX / parameters.size()))
                : 1;
        try {
            for (int done = 0; done < rows; ) {
                int rowsEach = Integer.highestOneBit(Math.min(rowsMax, rows - done));
                int statements = (rows - done) / rowsEach;
                execute(done, rowsEach, statements);
                done += rowsEach * statements;
            }
            connection.commit(); // checks deferred constraints
            return null;
        } catch (SQLException failed) {
            SQLException cause = causeOf(failed);
            if (!settings.dialect.isCausedByRecord(cause)) {
                throw cause;
            }
            return cause.getMessage() + " (SQLSTATE " + cause.getSQLState() + ")";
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
