package io.covey.targets;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** The row of one queue in the position table, on a connection without auto-commit. See docs/guides/integrate/sink-sql.md. */
final class PositionTable {
    /**
     * The database closes a connection whose transaction is idle for this long. Otherwise a node that stalls or loses
     * power would hold the row's lock, and block its successor, until TCP gives up.
     */
    static final int IDLE_SECONDS = 5;

    private static final String KEY = " WHERE sink = ? AND queue_index = ? AND queue_id = ?";

    private final SqlTargetSettings settings;
    private final Connection connection;
    private final QueueIdentity queue;
    private final boolean serial;

    /**
     * A locked row.
     *
     * @param position of the last committed record, or -1
     * @param packetBytesMax the size limit for one statement with its parameters
     */
    record Locked(long epoch, long position, long packetBytesMax) {}

    /** @param serial whether the transaction must not overlap with others of the sink */
    PositionTable(SqlTargetSettings settings, Connection connection, QueueIdentity queue, boolean serial) {
        this.settings = settings;
        this.connection = connection;
        this.queue = queue;
        this.serial = serial;
    }

    /** Locks the row until the end of the transaction. First creates it, or raises its epoch, if necessary. */
    Locked lock() throws SQLException {
        Locked row = selectOrCreateTable();
        if (row == null || row.epoch < queue.epoch()) {
            connection.rollback(); // InnoDB has locked the gap of a missing row, which would deadlock two queues
            register();
            connection.commit();
            row = select();
        }
        if (row == null) {
            throw new SQLException("the row of this queue was deleted from " + settings.positionTable);
        }
        return row;
    }

    private @Nullable Locked selectOrCreateTable() throws SQLException {
        try {
            return select();
        } catch (SQLException failed) {
            if (!SqlDialect.isMissingTable(failed)) {
                throw failed;
            }
        }
        connection.rollback();
        try {
            createTable();
        } catch (SQLException failed) {
            connection.rollback();
            if (!isConcurrentCreation(failed)) {
                throw new SQLException("cannot create the table " + settings.positionTable + ": " + failed.getMessage()
                        + "; grant the privilege, or create it as docs/guides/integrate/sink-sql.md shows");
            }
        }
        return null;
    }

    /** In PostgreSQL, IF NOT EXISTS does not cover a table that another transaction is creating. */
    private static boolean isConcurrentCreation(SQLException error) {
        return String.valueOf(error.getSQLState()).matches("23505|42P07|42710");
    }

    private void createTable() throws SQLException {
        String name = settings.dialect.nameType;
        String sql = "CREATE TABLE IF NOT EXISTS " + settings.positionTable + " (sink " + name + " NOT NULL,"
                + " queue_index integer NOT NULL, queue_id " + name + " NOT NULL, epoch bigint NOT NULL,"
                + " last_position bigint NOT NULL, PRIMARY KEY (sink, queue_index, queue_id))"
                + (settings.dialect == SqlDialect.MYSQL ? " ENGINE = InnoDB" : "");
        try (PreparedStatement create = connection.prepareStatement(sql)) {
            create.setQueryTimeout(settings.database.timeoutSeconds());
            create.execute();
        }
        connection.commit();
    }

    private @Nullable Locked select() throws SQLException {
        if (serial && settings.dialect == SqlDialect.MYSQL) {
            lockAllQueues();
        }
        String limits = settings.dialect == SqlDialect.MYSQL
                ? "@@max_allowed_packet"
                : "1000000000, " + idleTimeoutOfPostgres();
        String sql = "SELECT epoch, last_position, " + limits + " FROM " + settings.positionTable + KEY + " FOR UPDATE";
        try (PreparedStatement select = prepare(sql);
                ResultSet row = select.executeQuery()) {
            return row.next() ? new Locked(row.getLong(1), row.getLong(2), row.getLong(3)) : null;
        }
    }

    /**
     * Excludes the nodes that do not call {@link #lockSink}. InnoDB rolls back the smaller transaction of a deadlock, so
     * one node can win them all and never notice. PostgreSQL would fail this query at stricter isolation levels.
     */
    private void lockAllQueues() throws SQLException {
        String sql = "SELECT epoch FROM " + settings.positionTable
                + " WHERE sink = ? AND queue_index >= 0 ORDER BY queue_index, queue_id FOR UPDATE";
        try (PreparedStatement select = connection.prepareStatement(sql)) {
            select.setQueryTimeout(settings.database.timeoutSeconds());
            select.setString(1, queue.sink());
            select.execute();
        }
    }

    /** The setting lasts for one transaction, so it also works through a pooler. */
    private static String idleTimeoutOfPostgres() {
        return "set_config('idle_in_transaction_session_timeout', '" + IDLE_SECONDS + "s', true)";
    }

    private void register() throws SQLException {
        String upsert = settings.dialect == SqlDialect.MYSQL
                ? " ON DUPLICATE KEY UPDATE epoch = GREATEST(epoch, VALUES(epoch))"
                : " ON CONFLICT (sink, queue_index, queue_id) DO UPDATE SET epoch = GREATEST(" + settings.positionTable
                        + ".epoch, EXCLUDED.epoch) RETURNING " + idleTimeoutOfPostgres();
        String sql = "INSERT INTO " + settings.positionTable
                + " (epoch, sink, queue_index, queue_id, last_position) VALUES (?, ?, ?, ?, -1)" + upsert;
        try (PreparedStatement insert = prepare(sql, queue.epoch())) {
            insert.execute();
        }
    }

    /** Locks a row that all queues of the sink share, on all nodes, until the end of the transaction. */
    void lockSink() throws SQLException {
        new PositionTable(settings, connection, new QueueIdentity(queue.sink(), -1, "lock", 0), false).register();
    }

    /** Stores a position in the locked row. */
    void advance(long position) throws SQLException {
        try (PreparedStatement update =
                prepare("UPDATE " + settings.positionTable + " SET last_position = ?" + KEY, position)) {
            update.execute();
        }
    }

    /** Prepares a statement whose parameters are some numbers, followed by the row's key. */
    private PreparedStatement prepare(String sql, long... numbers) throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sql);
        statement.setQueryTimeout(settings.database.timeoutSeconds());
        int index = 1;
        for (long number : numbers) {
            statement.setLong(index++, number);
        }
        statement.setString(index, queue.sink());
        statement.setInt(index + 1, queue.index());
        statement.setString(index + 2, queue.id());
        return statement;
    }
}
