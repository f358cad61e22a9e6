package io.covey.it.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Authority;
import io.covey.it.ExternalTools;
import io.covey.it.Waiting;
import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A PostgreSQL server with TLS that can fail over to a second port, and PgBouncer in front of it. Not thread-safe. */
@NullMarked
final class SoakDatabase {
    private static final String PGBOUNCER = "/usr/sbin/pgbouncer";
    private static final int POOLER = 2;

    private final Path directory;
    private final String programs;
    private final int[] ports = LoopbackPorts.free(3);

    /** The running servers and the pooler, by the index of their port. */
    private final Map<Integer, Process> processes = new HashMap<>();

    private int primary;

    static void requireTools() throws Exception {
        ExternalTools.require("/usr/lib/postgresql/*/bin/postgres", PGBOUNCER, "setpriv");
    }

    SoakDatabase(Path directory) throws Exception {
        requireTools();
        this.directory = directory;
        programs = Authority.run(List.of("sh", "-c", "ls -d /usr/lib/postgresql/*/bin/ | sort -V | tail -1"))
                .strip();
        new Authority(directory).sign("server", "/CN=localhost", "DNS:localhost");
        Authority.run(List.of("chmod", "600", directory + "/server.key"));
        if (isRoot()) {
            Authority.run(List.of("chown", "-R", "postgres", directory.toString()));
        }
        Authority.run(asPostgres(programs + "initdb", "-N", "-Ucovey", "-Atrust", "-EUTF8", "--locale=C", data(0)));
    }

    private static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }

    private static List<String> asPostgres(String... command) {
        Stream<String> prefix = Stream.of("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups");
        return isRoot() ? Stream.concat(prefix, Stream.of(command)).toList() : List.of(command);
    }

    private String data(int server) {
        return directory + "/data" + server;
    }

    private String address(int server) {
        return "postgresql://covey@127.0.0.1:" + ports[server] + "/postgres?sslmode=disable";
    }

    /** Returns the JDBC URL of both servers. */
    String url() {
        return "jdbc:postgresql://localhost:%d,localhost:%d/postgres?sslmode=verify-full&sslrootcert=%s/ca.crt"
                .formatted(ports[0], ports[1], directory);
    }

    String poolerUrl() {
        return "jdbc:postgresql://127.0.0.1:" + ports[POOLER] + "/postgres";
    }

    void start() throws Exception {
        startServer(primary);
        startPooler();
    }

    private void startServer(int server) throws Exception {
        launch(
                server,
                programs + "postgres",
                "-FD" + data(server),
                "-h127.0.0.1",
                "-p" + ports[server],
                "--unix_socket_directories=",
                "--ssl=on",
                "--ssl_cert_file=" + directory + "/server.crt",
                "--ssl_key_file=" + directory + "/server.key");
    }

    private void startPooler() throws Exception {
        Path file = Files.writeString(directory.resolve("pgbouncer.ini"), """
                [databases]
                postgres = host=127.0.0.1 port=%d user=covey pool_size=3
                [pgbouncer]
                listen_addr = 127.0.0.1
                listen_port = %d
                unix_socket_dir =
                auth_type = any
                pool_mode = transaction
                """.formatted(ports[primary], ports[POOLER]));
        launch(POOLER, PGBOUNCER, file.toString());
    }

    private void launch(int index, String... command) throws Exception {
        processes.put(
                index,
                new ProcessBuilder(asPostgres(command))
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("log" + index).toFile())
                        .start());
        Waiting.untilDone(command[0] + " responds", () -> query(index, "SELECT 1"));
    }

    /** Runs statements on the primary, and returns one line per row. */
    String query(String sql) throws IOException, InterruptedException {
        return query(primary, sql);
    }

    private String query(int server, String sql) throws IOException, InterruptedException {
        return Authority.run(List.of("psql", "-qAt", "-vON_ERROR_STOP=1", "-c", sql, address(server)));
    }

    /** Adds a synchronous standby, crashes the primary, and promotes the standby. */
    void failOver() throws Exception {
        int standby = 1 - primary;
        Authority.run(
                asPostgres(programs + "pg_basebackup", "-RN", "-cfast", "-D" + data(standby), "-d" + address(primary)));
        startServer(standby);
        query("ALTER SYSTEM SET synchronous_standby_names = '*'");
        query("SELECT pg_reload_conf()");
        Waiting.untilDone(
                "the standby is synchronous",
                () -> assertThat(query("SELECT sync_state FROM pg_stat_replication"))
                        .startsWith("sync"));
        query("CREATE TABLE barrier (); DROP TABLE barrier"); // waits until the standby has all earlier commits
        stop(primary, "-QUIT");
        Authority.run(List.of("rm", "-r", data(primary)));
        primary = standby;
        query("SELECT pg_promote()");
        stop(POOLER, "-KILL");
        startPooler();
    }

    void stop() throws IOException, InterruptedException {
        stop(POOLER, "-KILL");
        stop(primary, "-INT");
        stop(1 - primary, "-INT");
    }

    private void stop(int index, String signal) throws IOException, InterruptedException {
        Process process = processes.remove(index);
        if (process != null && process.isAlive()) {
            Authority.run(List.of("kill", signal, Long.toString(process.pid())));
            assertThat(process.waitFor(1, TimeUnit.MINUTES))
                    .as("the database exits")
                    .isTrue();
        }
    }
}
