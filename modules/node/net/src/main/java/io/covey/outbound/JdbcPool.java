package io.covey.outbound;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTransientConnectionException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A HikariCP connection pool whose calls have a deadline. Thread-safe.
 *
 * <p>Statements run on the pool's own threads, so the caller returns at the deadline whatever the driver does. The
 * driver then cancels the statement on the server; if that does not end it, the connection is aborted. Each of those
 * threads holds a connection, which bounds their number. Exception messages contain no credentials.
 */
public final class JdbcPool implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JdbcPool.class);

    /** HikariCP's minimum timeout. Short waits report a refused connection long before the deadline. */
    private static final long BORROW_MILLIS = 250;

    /** Shorter than the idle limits of firewalls and databases. */
    private static final long IDLE_MILLIS = TimeUnit.MINUTES.toMillis(1);

    /** Moves connections to the new server after a DNS change. */
    private static final long LIFETIME_MILLIS = TimeUnit.MINUTES.toMillis(30);

    private static final Set<Integer> MYSQL_READ_ONLY_CODES = Set.of(1290, 1836);

    private final JdbcSettings settings;
    private final DriverSource driver;
    private final HikariDataSource pool;
    private final ExecutorService threads = Executors.newCachedThreadPool(JdbcPool::daemon);

    /**
     * Binds the parameters of a statement, executes it and reads its result.
     *
     * @param <T> the result
     */
    @FunctionalInterface
    public interface StatementCallback<T> {
        T run(PreparedStatement statement) throws SQLException;
    }

    /**
     * Uses a connection, which the pool resets afterwards. An open transaction is rolled back.
     *
     * @param <T> the result
     */
    @FunctionalInterface
    public interface ConnectionCallback<T> {
        T run(Connection connection) throws SQLException;
    }

    /** The database did not respond: no connection, a lost connection, or a timeout. */
    public static final class UnavailableException extends SQLException {
        private static final long serialVersionUID = 1;

        private final boolean slow;

        UnavailableException(String reason) {
            this(reason, false);
        }

        UnavailableException(String reason, boolean slow) {
            super(reason, "08000");
            this.slow = slow;
        }

        /** Returns whether the work had a connection, but did not finish in time. */
        public boolean isSlow() {
            return slow;
        }
    }

    /** Creates the pool. It connects with the first call. */
    public JdbcPool(JdbcSettings settings) {
        this.settings = settings;
        this.driver = new DriverSource(settings);
        HikariConfig config = new HikariConfig();
        config.setPoolName("covey-sql");
        config.setDataSource(driver);
        config.setMaximumPoolSize(settings.connections());
        config.setMinimumIdle(0);
        config.setInitializationFailTimeout(-1);
        config.setConnectionTimeout(BORROW_MILLIS);
        config.setValidationTimeout(Math.max(BORROW_MILLIS, settings.timeoutMillis() / 2));
        config.setIdleTimeout(IDLE_MILLIS);
        config.setMaxLifetime(LIFETIME_MILLIS);
        config.setKeepaliveTime(0);
        this.pool = new HikariDataSource(config);
    }

    private static Thread daemon(Runnable task) {
        Thread thread = new Thread(task, "covey-sql");
        thread.setDaemon(true);
        return thread;
    }

    /**
     * Runs a statement, and blocks for at most the timeout. If the connection turns out to be dead, the statement is
     * retried once on a new one, so it has to be idempotent.
     *
     * @throws UnavailableException if the database did not respond
     * @throws SQLException if the database rejected the statement
     */
    public <T> T call(String sql, StatementCallback<T> work) throws SQLException {
        return call(connection -> {
            try (PreparedStatement statement = connection.prepareStatement(sql)) {
                statement.setQueryTimeout(settings.timeoutSeconds());
                return work.run(statement);
            }
        });
    }

    /**
     * Runs work on one connection, and blocks for at most the timeout. The work sets the query timeout of its
     * statements, and has to be idempotent, because it is retried once if the connection turns out to be dead.
     *
     * @throws UnavailableException if the database did not respond; the work may still be running
     * @throws SQLException if the work failed
     */
    public <T> T call(ConnectionCallback<T> work) throws SQLException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(settings.timeoutMillis());
        try {
            return attempt(work, deadline);
        } catch (SQLRecoverableException stale) {
            try {
                return attempt(work, deadline);
            } catch (SQLRecoverableException lost) {
                throw new UnavailableException(String.valueOf(lost.getMessage()));
            }
        }
    }

    private <T> T attempt(ConnectionCallback<T> work, long deadline) throws SQLException {
        Connection connection = borrow(deadline);
        try {
            return await(threads.submit(() -> execute(connection, work)), connection, deadline);
        } catch (RejectedExecutionException closed) {
            throw stopping(); // closing the pool also closes the borrowed connection
        }
    }

    private <T> T await(Future<T> running, Connection connection, long deadline) throws SQLException {
        try {
            return running.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException late) {
            CompletableFuture.delayedExecutor(settings.abortSeconds(), TimeUnit.SECONDS, threads)
                    .execute(() -> abortUnlessDone(running, connection));
            throw timedOut("the result", true);
        } catch (ExecutionException failed) {
            if (System.nanoTime() - deadline >= 0) {
                throw timedOut("the result", true); // the cancellation arrived before this thread woke up
            }
            throw failed.getCause() instanceof SQLException sql ? sql : driver.sanitized(failed);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw stopping();
        }
    }

    private Connection borrow(long deadline) throws SQLException {
        while (System.nanoTime() - deadline < 0) {
            try {
                return pool.getConnection();
            } catch (SQLTransientConnectionException none) {
                String failure = driver.isConnecting() ? null : driver.failure();
                // While other connections are open, the server may just have reached its connection limit.
                if (failure != null && pool.getHikariPoolMXBean().getTotalConnections() == 0) {
                    throw new UnavailableException(failure);
                }
            }
        }
        String failure = driver.failure();
        throw timedOut("a connection" + (failure == null ? "" : "; last error: " + failure), false);
    }

    private <T> T execute(Connection connection, ConnectionCallback<T> work) throws SQLException {
        try (connection) {
            try {
                return work.run(connection);
            } catch (SQLException failed) {
                SQLException safe = driver.sanitized(failed);
                if (!(settings.writes() && isReadOnly(failed)) && connection.isValid(settings.timeoutSeconds())) {
                    throw safe;
                }
                pool.getHikariPoolMXBean().softEvictConnections(); // they all lead to the same server
                throw new SQLRecoverableException(safe.getMessage());
            }
        }
    }

    /** Returns whether the server has become a standby. A new connection may lead to its successor. */
    private static boolean isReadOnly(SQLException error) {
        return "25006".equals(error.getSQLState()) || MYSQL_READ_ONLY_CODES.contains(error.getErrorCode());
    }

    private void abortUnlessDone(Future<?> running, Connection connection) {
        try {
            if (!running.isDone()) {
                connection.abort(Runnable::run);
            }
        } catch (SQLException failed) {
            LOG.warn(
                    "cannot abort a stalled database connection: {}",
                    driver.sanitized(failed).getMessage());
        }
    }

    private UnavailableException timedOut(String awaited, boolean slow) {
        return new UnavailableException(
                "timed out after " + settings.timeoutMillis() + " ms waiting for " + awaited, slow);
    }

    private static UnavailableException stopping() {
        return new UnavailableException("the node is stopping");
    }

    /** Closes the connections in the background: HikariCP waits up to half a minute for a stalled database. */
    @Override
    public void close() {
        threads.shutdown();
        daemon(pool::close).start();
    }
}
