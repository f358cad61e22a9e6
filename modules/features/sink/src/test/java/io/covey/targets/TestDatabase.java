package io.covey.targets;

import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** A PostgreSQL or MariaDB server from Debian's packages, with the database {@code plant}. */
final class TestDatabase {
    static final String PASSWORD = "s3cret";

    private final boolean postgres;
    private final Path directory;
    private final String account;
    private final List<String> command;
    final int port = LoopbackPorts.free(1)[0];
    private Process process;

    TestDatabase(SqlDialect dialect, Path directory) throws Exception {
        this.postgres = dialect == SqlDialect.POSTGRESQL;
        this.directory = directory;
        this.account = postgres ? "postgres" : "mysql";
        Programs.require(postgres ? "/usr/lib/postgresql/*/bin/postgres" : "mariadbd");
        if (isRoot()) {
            Programs.run(List.of("chown", account, directory.toString()));
        }
        command = postgres ? initializePostgres() : initializeMariaDb();
        start();
        try (Connection root = connect(postgres ? "postgres" : "");
                Statement statement = root.createStatement()) {
            statement.execute("CREATE DATABASE plant" + (postgres ? "" : " CHARACTER SET utf8mb4"));
        }
        createUser("covey");
        run(postgres ? "GRANT ALL ON SCHEMA public TO covey" : "GRANT ALL ON plant.* TO covey");
    }

    /** Starts a streaming standby of a PostgreSQL server. */
    TestDatabase(TestDatabase primary) throws Exception {
        this.postgres = true;
        this.directory = primary.directory;
        this.account = primary.account;
        String data = directory + "/standby";
        Programs.run(asAccount(
                postgresPrograms() + "/pg_basebackup",
                "-RN",
                "-cfast",
                "-D" + data,
                "-dpostgresql://root@127.0.0.1:" + primary.port));
        command = postgresCommand(data);
        start();
    }

    /** Starts a pooler in transaction mode, whose clients all share one server connection. */
    Process startPgBouncer(int listenPort) throws IOException, InterruptedException {
        Programs.require("/usr/sbin/pgbouncer");
        Path file = Files.writeString(directory.resolve("pgbouncer.ini"), """
                [databases]
                plant = host=127.0.0.1 port=%d user=covey password=%s pool_size=1
                [pgbouncer]
                listen_addr = 127.0.0.1
                listen_port = %d
                unix_socket_dir =
                auth_type = any
                pool_mode = transaction
                """.formatted(port, PASSWORD, listenPort));
        Process pooler = Programs.start(asAccount("/usr/sbin/pgbouncer", file.toString()), directory.resolve("log"));
        Programs.eventually(() -> new Socket(InetAddress.getLoopbackAddress(), listenPort).close());
        return pooler;
    }

    private static String postgresPrograms() throws IOException, InterruptedException {
        return Programs.run(List.of("sh", "-c", "ls -d /usr/lib/postgresql/*/bin | sort -V | tail -1"))
                .strip();
    }

    private List<String> initializePostgres() throws IOException, InterruptedException {
        String bin = postgresPrograms();
        String data = directory + "/data";
        Programs.run(asAccount(bin + "/initdb", "-D", data, "-U", "root", "--no-sync", "-E", "UTF8", "--locale=C"));
        Files.writeString(
                Path.of(data, "pg_hba.conf"),
                "host all,replication root 127.0.0.1/32 trust\nhost all all 127.0.0.1/32 md5\n");
        return postgresCommand(data);
    }

    private List<String> postgresCommand(String data) throws IOException, InterruptedException {
        return asAccount(
                postgresPrograms() + "/postgres", "-D", data, "-k", "", "-h", "127.0.0.1", "-p", "" + port, "-F");
    }

    private List<String> initializeMariaDb() throws IOException, InterruptedException {
        String data = "--datadir=" + directory + "/data";
        Programs.run(asAccount(
                "mariadb-install-db",
                "--no-defaults",
                data,
                "--skip-test-db",
                "--auth-root-authentication-method=normal"));
        return asAccount(
                "mariadbd",
                "--no-defaults",
                data,
                "--socket=" + directory + "/socket",
                "--bind-address=127.0.0.1",
                "--port=" + port,
                "--innodb-flush-log-at-trx-commit=2",
                "--max-allowed-packet=1M");
    }

    private static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }

    /** Neither server runs as root. */
    private List<String> asAccount(String... program) {
        List<String> prefix = List.of("setpriv", "--reuid=" + account, "--regid=" + account, "--clear-groups");
        return List.of(TestSink.concat(isRoot() ? prefix : List.of(), program));
    }

    void start() throws IOException {
        process = Programs.start(command, directory.resolve("log"));
        Programs.eventually(() -> connect(postgres ? "postgres" : "").close());
    }

    /** Stops the server without a clean shutdown, so that the next start runs crash recovery. */
    void crash() throws IOException, InterruptedException {
        Programs.run(List.of("kill", postgres ? "-QUIT" : "-KILL", Long.toString(process.pid())));
        process.waitFor();
    }

    void createUser(String name) throws SQLException {
        run("CREATE USER " + name + (postgres ? " PASSWORD '" : " IDENTIFIED BY '") + PASSWORD + "'");
    }

    /** Returns the URL for a port, which is the server's or that of a proxy. */
    String url(int through) {
        return (postgres ? "jdbc:postgresql" : "jdbc:mariadb") + "://127.0.0.1:" + through + "/plant";
    }

    private Connection connect(String database) throws SQLException {
        String options = postgres ? "" : "?sslMode=disable";
        return DriverManager.getConnection(url(port).replace("plant", database) + options, "root", "");
    }

    /** Connects as the administrator. */
    Connection connect() throws SQLException {
        return connect("plant");
    }

    void run(String... statements) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** Returns each row of a query as its values, separated by bars. */
    List<String> rows(String query) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery(query)) {
            List<String> rows = new ArrayList<>();
            while (result.next()) {
                List<String> values = new ArrayList<>();
                for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                    values.add(result.getString(i));
                }
                rows.add(String.join("|", values));
            }
            return rows;
        }
    }
}
