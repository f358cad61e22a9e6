package io.covey.outbound;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.config.AuthKeys;
import io.covey.config.ConfigurationLoader;
import io.covey.config.Secret;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Against H2. DatabaseLogInTest of integration-tests covers PostgreSQL and MariaDB. */
@Timeout(60)
@Tag("slow")
class JdbcPoolTest {
    private static final Secret NO_PASSWORD =
            ConfigurationLoader.load(null, Map.of(), List.of()).get(AuthKeys.SQL_PASSWORD);

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID();

    private static JdbcPool pool(String url, int timeoutMillis) {
        return new JdbcPool(new JdbcSettings(url, "", NO_PASSWORD, 1, timeoutMillis));
    }

    private static String value(PreparedStatement statement) throws SQLException {
        try (ResultSet result = statement.executeQuery()) {
            result.next();
            return result.getString(1);
        }
    }

    /** Retries until the pool works, since a short timeout can also expire on a busy machine. */
    private static void awaitUsable(JdbcPool pool) throws SQLException {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                assertThat(pool.call("SELECT 1", JdbcPoolTest::value)).isEqualTo("1");
                return;
            } catch (JdbcPool.UnavailableException notYet) {
                // The test's timeout ends the loop.
            }
        }
    }

    @Test
    void aNewConnectionUsesTheCurrentPasswordFile(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("password"), "first");
        Secret password = ConfigurationLoader.load(Map.of("auth.sql.password-file", file.toString()), "the test")
                .get(AuthKeys.SQL_PASSWORD);
        try (Connection admin = DriverManager.getConnection(url);
                Statement statement = admin.createStatement()) {
            statement.execute("CREATE USER covey PASSWORD 'first' ADMIN");
            try (JdbcPool pool = new JdbcPool(new JdbcSettings(url, "covey", password, 1, 5_000))) {
                awaitUsable(pool);
                String session = pool.call("SELECT session_id()", JdbcPoolTest::value);

                Files.writeString(file, "second");
                statement.execute("CALL abort_session(" + session + ")");

                awaitUsable(pool);
                String withPrevious = pool.call("SELECT session_id()", JdbcPoolTest::value);
                assertThat(withPrevious).as("before the database has changed").isNotEqualTo(session);

                statement.execute("ALTER USER covey SET PASSWORD 'second'");
                statement.execute("CALL abort_session(" + withPrevious + ")");

                awaitUsable(pool);
                assertThat(pool.call("SELECT session_id()", JdbcPoolTest::value))
                        .isNotEqualTo(withPrevious);
            }
        }
    }

    @Test
    void aSlowQueryTimesOutAndIsCancelled() throws Exception {
        CompletableFuture<String> state = new CompletableFuture<>();
        try (JdbcPool pool = pool(url, 500)) {
            awaitUsable(pool);

            assertThatThrownBy(() -> pool.call("SELECT sum(rand()) FROM system_range(1, 1000000000000)", statement -> {
                        try {
                            return value(statement);
                        } catch (SQLException failed) {
                            state.complete(failed.getSQLState());
                            throw failed;
                        }
                    }))
                    .isInstanceOf(JdbcPool.UnavailableException.class)
                    .hasMessage("timed out after 500 ms waiting for the result");

            assertThat(state.get()).as("query_canceled").isEqualTo("57014");
            awaitUsable(pool);
        }
    }

    @Test
    void aDriverThatIgnoresTimeoutsHoldsItsConnectionButNoCaller() throws Exception {
        Semaphore stuck = new Semaphore(0);
        try (JdbcPool pool = pool(url, 500)) {
            awaitUsable(pool);

            assertThatThrownBy(() -> pool.call("SELECT 1", statement -> {
                        stuck.acquireUninterruptibly();
                        return "late";
                    }))
                    .hasMessageEndingWith("waiting for the result");
            assertThatThrownBy(() -> pool.call("SELECT 1", JdbcPoolTest::value))
                    .hasMessageEndingWith("waiting for a connection");

            stuck.release();
            awaitUsable(pool);
        }
    }

    @Test
    void aRejectedStatementKeepsItsConnectionAndADeadOneIsReplaced() throws Exception {
        try (Connection admin = DriverManager.getConnection(url);
                Statement statement = admin.createStatement();
                JdbcPool pool = pool(url, 30_000)) {
            String session = pool.call("SELECT session_id()", JdbcPoolTest::value);

            assertThatThrownBy(() -> pool.call("SELECT * FROM missing", JdbcPoolTest::value))
                    .isExactlyInstanceOf(SQLException.class);
            assertThat(pool.call("SELECT session_id()", JdbcPoolTest::value)).isEqualTo(session);

            statement.execute("CALL abort_session(" + session + ")");
            assertThat(pool.call("SELECT session_id()", JdbcPoolTest::value)).isNotEqualTo(session);
        }
    }

    /** The timeout is longer than the test may take. */
    @Test
    void aFailedConnectIsReportedBeforeTheDeadlineAndWithoutSecrets() {
        try (JdbcPool pool = pool("jdbc:none://db/mqtt?password=hidden", 600_000)) {
            assertThatThrownBy(() -> pool.call("SELECT 1", JdbcPoolTest::value))
                    .isInstanceOf(JdbcPool.UnavailableException.class)
                    .hasMessage("No suitable driver found for jdbc:none://db/mqtt?password=****")
                    .hasNoCause();
        }
    }

    @Test
    void aStandbyIsReportedWithoutTheDriverOption() {
        DriverSource source =
                new DriverSource(new JdbcSettings("jdbc:postgresql://127.0.0.1/plant", "", NO_PASSWORD, 1, 500, true));

        assertThat(source.sanitized(
                                new SQLException("Could not find a server with specified targetServerType: primary"))
                        .getMessage())
                .contains("standby")
                .doesNotContain("targetServerType");
    }

    @Test
    void anUnknownHostIsReportedAsSuch() {
        DriverSource driver = new DriverSource(new JdbcSettings(url, "", NO_PASSWORD, 1, 1_000));
        SQLException ofPostgres =
                new SQLException("The connection attempt failed.", "08001", new UnknownHostException("db.test"));

        assertThat(driver.sanitized(ofPostgres).getMessage()).isEqualTo("cannot resolve the host name: db.test");
        assertThat(driver.sanitized(ofPostgres).getSQLState()).isEqualTo("08001");
    }
}
