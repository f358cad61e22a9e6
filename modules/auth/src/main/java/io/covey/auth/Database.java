package io.covey.auth;

import io.covey.access.Breaker;
import io.covey.config.Secret;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The operator's database. There are as many connections as threads ask at once. One that nobody needs for a minute is closed, so that none is old enough for
 * a firewall or the database to have forgotten it. Any thread may use this.
 */
final class Database implements AutoCloseable {
    /** More rows of a result are not read. */
    static final int ROWS_MAX = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(Database.class);
    private static final String MYSQL = "jdbc:mysql:";
    private static final long UNUSED_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** So the connections move on to another server when the address begins to mean that one. */
    private static final long LIFE_NANOS = TimeUnit.MINUTES.toNanos(30);

    /** A column's character set has not all letters of a value: MariaDB, MySQL. */
    private static final Set<Integer> LETTERS_MISSING = Set.of(1267, 3988);

    /** There are already as many connections as the database allows: PostgreSQL; MariaDB and MySQL, for all and for one user. */
    private static final String FULL = "53300";

    private static final Set<Integer> FULL_CODES = Set.of(1040, 1203, 1226);

    private final String url;
    private final String user;
    private final Secret password;
    private final int timeoutMillis;
    private final Breaker breaker = new Breaker();
    private final BlockingDeque<Session> unused = new LinkedBlockingDeque<>();

    /** @param timeoutMillis how long an answer may take */
    Database(String url, String user, Secret password, int timeoutMillis) {
        this.url = driverUrl(url);
        this.user = user;
        this.password = password;
        this.timeoutMillis = timeoutMillis;
    }

    /** The driver of MariaDB speaks to MySQL, too, and knows its own name only. */
    private static String driverUrl(String url) {
        return url.startsWith(MYSQL) ? "jdbc:mariadb:" + url.substring(MYSQL.length()) : url;
    }

    /** Whether there is a driver that can read this address. */
    static boolean hasDriver(String url) {
        try {
            DriverManager.getDriver(driverUrl(url));
            return true;
        } catch (SQLException none) {
            return false;
        }
    }

    /** Whether to ask for the next client. Returns at once. */
    boolean mayBeAsked(long nowNanos) {
        return breaker.mayAsk(nowNanos);
    }

    /** Whether the last attempts have all failed. Returns at once. */
    boolean isAway() {
        return breaker.isOpen();
    }

    /**
     * Asks a query. A connection that turns out to be dead is replaced by a new one.
     *
     * @param values of the placeholders
     */
    List<SqlRow> ask(SqlQuery query, List<@Nullable String> values) throws SQLException {
        long beginNanos = System.nanoTime();
        Session kept = unused.pollFirst();
        Session session = kept == null ? open() : kept;
        while (true) {
            try {
                List<SqlRow> rows = session.ask(query, values);
                keep(session);
                return rows;
            } catch (SQLException failed) {
                if (!session.isClosed()) {
                    keep(session);
                    throw failed;
                }
                session.close();
                boolean isSlow = System.nanoTime() - beginNanos > TimeUnit.MILLISECONDS.toNanos(timeoutMillis) / 2;
                if (kept == null || isSlow) {
                    breaker.answered(false, System.nanoTime());
                    closeUnused(0); // they lead to the same server
                    throw failed;
                }
                kept = null;
                session = open();
            }
        }
    }

    /** Returns whether a query failed because of a value, such as letters for a number (SQLSTATE class 22). */
    static boolean isDataError(SQLException failed, List<@Nullable String> values) {
        return String.valueOf(failed.getSQLState()).startsWith("22") || isForLetters(failed, values);
    }

    /** Whether a value has letters that its column cannot have. With plain letters it is the query that joins what does not fit. */
    private static boolean isForLetters(SQLException failed, List<@Nullable String> values) {
        return LETTERS_MISSING.contains(failed.getErrorCode())
                && values.stream()
                        .anyMatch(value -> value != null && value.chars().anyMatch(letter -> letter > '~'));
    }

    private Session open() throws SQLException {
        password.refresh();
        byte[] secret = password.bytes();
        Properties properties = new Properties();
        if (!user.isEmpty()) {
            properties.setProperty("user", user);
        }
        if (secret != null) {
            properties.setProperty("password", new String(secret, StandardCharsets.UTF_8));
        }
        driverOptions().forEach(properties::setProperty);
        try {
            Session session = new Session(DriverManager.getConnection(url, properties));
            session.connection.setNetworkTimeout(Runnable::run, timeoutMillis);
            return session;
        } catch (SQLException failed) {
            boolean isFull = FULL.equals(failed.getSQLState()) || FULL_CODES.contains(failed.getErrorCode());
            Session free = isFull ? nextFree() : null;
            if (free == null) {
                breaker.answered(false, System.nanoTime());
                throw failed;
            }
            return free;
        }
    }

    /** Waits until another thread needs its connection no longer; null where that takes too long. */
    private @Nullable Session nextFree() {
        try {
            return unused.pollFirst(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    /** How each driver is told what Covey needs. Options in the URL count more. */
    private Map<String, String> driverOptions() {
        if (url.startsWith("jdbc:mariadb:")) {
            String millis = Integer.toString(timeoutMillis);
            return Map.of("connectTimeout", millis, "socketTimeout", millis, "useServerPrepStmts", "true");
        }
        if (url.startsWith("jdbc:postgresql:")) {
            String seconds = Integer.toString((timeoutMillis + 999) / 1_000);
            return Map.of(
                    "connectTimeout",
                    seconds,
                    "socketTimeout",
                    seconds,
                    "loginTimeout", // of all steps together
                    seconds,
                    "stringtype", // the database finds out itself what a column takes
                    "unspecified",
                    "prepareThreshold", // poolers such as PgBouncer mix up named queries
                    "0",
                    "logServerErrorDetail", // which may have what clients have sent
                    "false",
                    "ApplicationName",
                    "covey");
        }
        return Map.of();
    }

    /** The database has answered on this connection. */
    private void keep(Session session) {
        long now = System.nanoTime();
        breaker.answered(true, now);
        if (now - session.openedNanos > LIFE_NANOS) {
            session.close();
        } else {
            session.usedNanos = now;
            unused.addFirst(session);
        }
    }

    /** Closes connections that nobody needs. */
    void refresh() {
        closeUnused(UNUSED_NANOS);
    }

    private void closeUnused(long nanos) {
        long now = System.nanoTime();
        Session oldest = unused.peekLast();
        while (oldest != null && now - oldest.usedNanos >= nanos) {
            if (unused.removeLastOccurrence(oldest)) {
                oldest.close();
            }
            oldest = unused.peekLast();
        }
    }

    @Override
    public void close() {
        closeUnused(0);
    }

    /** A connection with its prepared queries. Only one thread uses it at a time. */
    private static final class Session {
        private final Connection connection;
        private final Map<SqlQuery, PreparedStatement> statements = new HashMap<>();
        private final long openedNanos = System.nanoTime();
        private volatile long usedNanos = openedNanos;

        Session(Connection connection) {
            this.connection = connection;
        }

        List<SqlRow> ask(SqlQuery query, List<@Nullable String> values) throws SQLException {
            PreparedStatement statement = statements.get(query);
            if (statement == null) {
                statement = connection.prepareStatement(query.text());
                statement.setMaxRows(ROWS_MAX);
                statements.put(query, statement);
            }
            for (int i = 0; i < values.size(); i++) {
                statement.setString(i + 1, values.get(i));
            }
            List<SqlRow> rows = new ArrayList<>();
            try (ResultSet result = statement.executeQuery()) {
                while (result.next()) {
                    rows.add(SqlRow.of(result));
                }
            }
            return rows;
        }

        boolean isClosed() throws SQLException {
            return connection.isClosed();
        }

        void close() {
            try {
                connection.close();
            } catch (SQLException dead) {
                LOG.debug("a connection to the database was dead when it was closed", dead);
            }
        }
    }
}
