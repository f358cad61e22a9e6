package io.covey.benchmarks.sink;

import io.covey.benchmarks.report.DriverFailure;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/** The table of the sinks benchmark, over one connection. A batch is one transaction of multi-row inserts. */
final class PostgresRows implements BenchTarget.Counter, BenchTarget.Writer {
    private static final String INSERT = "INSERT INTO readings VALUES (to_timestamp(? / 1000.0), ?, ?, ?)";

    private final Connection connection;

    PostgresRows(String url) {
        try {
            connection = DriverManager.getConnection(url + "?reWriteBatchedInserts=true", "bench", "");
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    private static DriverFailure failure(Exception cause) {
        return new DriverFailure("PostgreSQL: " + cause.getMessage());
    }

    @Override
    public void prepare() {
        try (Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE IF NOT EXISTS readings"
                    + " (time timestamptz NOT NULL, device text NOT NULL, temp double precision, rpm bigint)");
            statement.execute("TRUNCATE readings");
            statement.execute("CHECKPOINT");
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    @Override
    public long rows() {
        try (Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery("SELECT count(rpm) FROM readings")) {
            result.next();
            return result.getLong(1);
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    @Override
    public void write(List<BenchTarget.Reading> batch) {
        try (PreparedStatement insert = connection.prepareStatement(INSERT)) {
            connection.setAutoCommit(false);
            for (BenchTarget.Reading reading : batch) {
                SensorValues values = SensorValues.parse(reading.payload());
                insert.setLong(1, reading.receivedMillis());
                insert.setString(2, reading.device());
                insert.setDouble(3, values.temp());
                insert.setLong(4, values.rpm());
                insert.addBatch();
            }
            insert.executeBatch();
            connection.commit();
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException e) {
            throw failure(e);
        }
    }
}
