package io.covey.outbound;

import io.covey.config.AuthKeys;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import io.covey.config.Secret;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Locale;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;

/**
 * The configuration of one database. Reading it starts no thread and contacts no server.
 *
 * @param url the JDBC URL in the form that the driver accepts
 * @param user the database user, or the empty string if it is part of the URL
 * @param connections the size of the pool
 * @param timeoutMillis the deadline of one call, including the wait for a connection
 * @param writes whether the pool writes batches, so that it needs the primary and gains from prepared statements
 */
public record JdbcSettings(
        String url, String user, Secret password, int connections, int timeoutMillis, boolean writes) {
    private static final String MYSQL = "jdbc:mysql:";

    /** Neither driver supports {@code user:password@host}, and both would quote parts of it as a bad host or port. */
    private static final Pattern SUPPORTED = Pattern.compile("jdbc:(postgresql|mariadb):[^@?]+(\\?.*)?");

    private static final Pattern MYSQL_SSL_MODE =
            Pattern.compile("(?i)(?<=[?&])ssl[-_]mode=(required|verify_ca|verify_identity)(?=&|$)");

    public JdbcSettings(String url, String user, Secret password, int connections, int timeoutMillis) {
        this(url, user, password, connections, timeoutMillis, false);
    }

    /**
     * Reads and validates the {@code auth.sql} connection settings.
     *
     * @throws ConfigurationException if no driver accepts the URL
     */
    public static JdbcSettings read(Configuration configuration) {
        return new JdbcSettings(
                url(configuration, AuthKeys.SQL_URL, AuthKeys.SQL_USER, AuthKeys.SQL_PASSWORD),
                configuration.get(AuthKeys.SQL_USER),
                configuration.get(AuthKeys.SQL_PASSWORD),
                configuration.get(AuthKeys.SQL_CONNECTIONS),
                configuration.millis(AuthKeys.SQL_TIMEOUT));
    }

    /**
     * Returns a configured JDBC URL in the form that the driver accepts.
     *
     * @throws ConfigurationException if no driver accepts the URL
     */
    public static String url(Configuration configuration, Key<String> key, Key<String> user, Key<Secret> password) {
        String given = configuration.get(key);
        // MariaDB's driver also serves MySQL, but only under its own scheme.
        String url = given.startsWith(MYSQL) ? "jdbc:mariadb:" + given.substring(MYSQL.length()) : given;
        url = url.startsWith("jdbc:mariadb:") ? withSslMode(url) : url;
        if (!SUPPORTED.matcher(url).matches() || !hasDriver(url)) {
            throw configuration.notAllowed(
                    key,
                    given,
                    "jdbc:postgresql://HOST:PORT/DATABASE, jdbc:mariadb://HOST:PORT/DATABASE or"
                            + " jdbc:mysql://HOST:PORT/DATABASE, with its driver on the class path; put credentials"
                            + " into "
                            + user + " and " + password);
        }
        return url;
    }

    /** Translates the TLS option in the URLs of MySQL hosting providers. The driver would ignore it, and not encrypt. */
    private static String withSslMode(String url) {
        return MYSQL_SSL_MODE
                .matcher(url)
                .replaceAll(option -> "sslMode="
                        + switch (option.group(1).toLowerCase(Locale.ROOT)) {
                            case "required" -> "trust";
                            case "verify_ca" -> "verify-ca";
                            default -> "verify-full";
                        });
    }

    private static synchronized boolean hasDriver(String url) {
        Logger driverLog = Logger.getLogger("org.postgresql"); // it logs a malformed URL with its password
        Level level = driverLog.getLevel();
        driverLog.setLevel(Level.OFF);
        try {
            DriverManager.getDriver(url);
            return true;
        } catch (SQLException none) {
            return false;
        } finally {
            driverLog.setLevel(level);
        }
    }

    /** Returns the timeout rounded up to JDBC's unit. */
    public int timeoutSeconds() {
        return (timeoutMillis + 999) / 1_000;
    }

    /**
     * Returns the time after which a connection is aborted: one second after the driver has tried to cancel the query.
     */
    int abortSeconds() {
        return timeoutSeconds() + 1;
    }

    /** Omits the URL, which may contain a password. */
    @Override
    public String toString() {
        return "JdbcSettings[user=" + user + "]";
    }
}
