package io.covey.outbound;

import io.covey.dns.FailoverSocketFactory;
import io.covey.dns.LookupFailures;
import io.covey.redaction.UrlSecrets;
import java.io.IOException;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Map;
import java.util.Properties;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Opens the pool's connections with the current password. HikariCP never sees the URL or a credential. */
final class DriverSource implements DataSource {
    private static final org.slf4j.Logger LOG = LoggerFactory.getLogger(JdbcPool.class);

    /** The SQLSTATE class for invalid authorization, and the code with which PgBouncer rejects a password. */
    private static final Pattern REJECTED_PASSWORD = Pattern.compile("28...|08P01");

    /** The driver ignores the case of sslMode, so a default beside the URL's option could override it. */
    private static final Pattern TLS_OPTION = Pattern.compile("(?i)[?&(](sslMode|useSsl)=");

    private final JdbcSettings settings;
    private final UrlSecrets secrets;
    private volatile @Nullable String failure;
    private volatile boolean connecting;

    /** The last password that the database has accepted, or the first one. */
    private volatile String acceptedPassword;

    private volatile boolean usesPreviousPassword;

    DriverSource(JdbcSettings settings) {
        this.settings = settings;
        this.secrets = new UrlSecrets(settings.url());
        this.acceptedPassword = settings.password().text();
    }

    /** Returns why the latest finished connection attempt failed, or null if it succeeded. */
    @Nullable
    String failure() {
        return failure;
    }

    boolean isConnecting() {
        return connecting;
    }

    @Override
    public Connection getConnection() throws SQLException {
        connecting = true;
        try {
            Connection connection = connect();
            failure = null;
            return connection;
        } catch (SQLException | RuntimeException failed) { // drivers throw unchecked exceptions for some bad URLs
            SQLException safe = sanitized(failed);
            failure = safe.getMessage();
            throw safe;
        } finally {
            connecting = false;
        }
    }

    private Connection connect() throws SQLException {
        Connection connection = connectWithEitherPassword();
        if (settings.writes() && isPostgres() && !settings.url().contains("prepareThreshold=")) {
            try {
                prepareUnlessPooled(connection);
            } catch (SQLException | RuntimeException failed) {
                connection.close();
                throw failed;
            }
        }
        return connection;
    }

    /** A database user has only one password, so the file and the database cannot change at the same moment. */
    private Connection connectWithEitherPassword() throws SQLException {
        settings.password().refresh();
        String current = settings.password().text();
        try {
            Connection connection = connectToAnyAddress(current);
            acceptedPassword = current;
            usesPreviousPassword = false;
            return connection;
        } catch (SQLException failed) {
            if (current.equals(acceptedPassword)
                    || !REJECTED_PASSWORD
                            .matcher(String.valueOf(failed.getSQLState()))
                            .matches()) {
                throw failed;
            }
            Connection connection = connectToAnyAddress(acceptedPassword);
            if (!usesPreviousPassword) {
                usesPreviousPassword = true;
                LOG.warn(
                        "the database rejects the new password, using the previous one; user={}; change it in the"
                                + " database before a restart or reload",
                        settings.user());
            }
            return connection;
        }
    }

    private Connection connectToAnyAddress(String password) throws SQLException {
        for (int attempts = 1; ; attempts++) {
            try {
                return DriverManager.getConnection(settings.url(), properties(password));
            } catch (SQLException failed) {
                if (attempts >= FailoverSocketFactory.addressesOf(failed)) {
                    throw failed;
                }
            }
        }
    }

    /**
     * Enables named prepared statements, which save PostgreSQL most of its CPU time, if the connection has a server
     * process of its own. Behind a transaction pooler, a name may refer to the statement of another client. Such a
     * pooler has to invent the process id that it reports at startup, because it routes cancel requests by it.
     */
    private static void prepareUnlessPooled(Connection connection) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement("SELECT pg_backend_pid()");
                ResultSet process = query.executeQuery()) {
            Class<?> driver = connection.getClass(); // the driver is an optional dependency
            if (process.next()
                    && driver.getMethod("getBackendPID")
                            .invoke(connection)
                            .toString()
                            .equals(process.getString(1))) {
                driver.getMethod("setPrepareThreshold", int.class).invoke(connection, 1);
            }
        } catch (ReflectiveOperationException unknownDriver) {
            throw new SQLException(
                    "the driver cannot detect a pooler; add prepareThreshold=0 to the URL", unknownDriver);
        }
    }

    private boolean isMariaDb() {
        return settings.url().startsWith("jdbc:mariadb:");
    }

    private boolean isPostgres() {
        return settings.url().startsWith("jdbc:postgresql:");
    }

    /** Returns the number of servers in the URL. They share the timeout, so that a dead one leaves time for the next. */
    private int hosts() {
        return settings.url().replaceFirst("\\?.*", "").split(",", -1).length;
    }

    /** Returns a copy of a driver's exception with a one-line message, without credentials and without its causes. */
    SQLException sanitized(Throwable failed) {
        String message = failed.getMessage() == null ? failed.getClass().getSimpleName() : failed.getMessage();
        if (message.contains("targetServerType: primary") && !settings.url().contains("targetServerType=")) {
            message =
                    "the database is a standby or read-only, and no primary is reachable; list the primary in the URL";
        }
        if (failed.getCause() instanceof IOException cause && !message.contains(String.valueOf(cause.getMessage()))) {
            message += " " + cause.getMessage();
        }
        message = LookupFailures.describe(failed).orElse(message);
        // After "near", MariaDB quotes the statement, in which the driver may have inserted a client's password.
        String line =
                secrets.maskIn(message).strip().replaceAll("\\s*\\R\\s*", "; ").replaceFirst(" near '.*", "");
        return failed instanceof SQLException sql
                ? new SQLException(line, sql.getSQLState(), sql.getErrorCode())
                : new SQLException(line);
    }

    private Properties properties(String password) {
        Properties properties = new Properties();
        if (!settings.user().isEmpty()) {
            properties.setProperty("user", settings.user());
        }
        if (!password.isEmpty()) {
            properties.setProperty("password", password);
        }
        driverOptions().forEach(properties::setProperty);
        if (isMariaDb() && !TLS_OPTION.matcher(settings.url()).find()) {
            properties.setProperty("sslMode", "disable"); // the driver's default needs a certificate that Java trusts
        }
        if (settings.writes() && isPostgres()) {
            properties.setProperty("targetServerType", "primary");
        }
        return properties;
    }

    /** Returns defaults for the driver. Options in the URL take precedence. */
    private Map<String, String> driverOptions() {
        if (isMariaDb()) {
            return Map.of(
                    "connectTimeout", Integer.toString(Math.max(1, settings.timeoutMillis() / hosts())),
                    "socketTimeout", Integer.toString(settings.abortSeconds() * 1_000),
                    "socketFactory", FailoverSocketFactory.class.getName(),
                    "permitNoResults", "true", // a procedure may select nothing for an unknown user
                    "useServerPrepStmts", "true");
        }
        if (isPostgres()) {
            String seconds = Integer.toString(settings.timeoutSeconds());
            return Map.of(
                    "connectTimeout",
                    Integer.toString(Math.max(1, settings.timeoutSeconds() / hosts())),
                    "loginTimeout",
                    seconds,
                    "cancelSignalTimeout",
                    seconds,
                    "socketTimeout",
                    Integer.toString(settings.abortSeconds()),
                    "stringtype",
                    "unspecified", // the server infers the type of each parameter
                    "prepareThreshold",
                    "0", // poolers such as PgBouncer mix up named statements
                    "logServerErrorDetail",
                    "false", // the detail may quote what clients sent
                    "socketFactory",
                    FailoverSocketFactory.class.getName(),
                    "ApplicationName",
                    "covey");
        }
        return Map.of();
    }

    @Override
    public Connection getConnection(String user, String password) throws SQLException {
        throw new SQLFeatureNotSupportedException("credentials come from the configuration");
    }

    @Override
    public int getLoginTimeout() {
        return settings.timeoutSeconds();
    }

    @Override
    public void setLoginTimeout(int seconds) {
        // The driver options already carry the configured timeout.
    }

    @Override
    public @Nullable PrintWriter getLogWriter() {
        return null;
    }

    @Override
    public void setLogWriter(PrintWriter writer) throws SQLException {
        throw new SQLFeatureNotSupportedException();
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        throw new SQLFeatureNotSupportedException();
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        throw new SQLException("not a wrapper");
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return false;
    }
}
