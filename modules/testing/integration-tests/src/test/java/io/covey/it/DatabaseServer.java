package io.covey.it;

import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** A PostgreSQL or a MariaDB with an empty database {@code mqtt}, which speaks TLS at localhost. It runs as the user that Debian's package has made for it. */
public final class DatabaseServer {
    /** The two products, each with what is the same in other words. */
    public enum Product {
        POSTGRESQL("postgres", "/usr/lib/postgresql/*/bin/postgres", "INT"),
        MARIADB("mysql", "mariadbd", "TERM");

        private final String user;
        private final String program;
        /** Ends it at once, whoever is connected. */
        private final String stop;

        Product(String user, String program, String stop) {
            this.user = user;
            this.program = program;
            this.stop = stop;
        }
    }

    private final Product product;
    private final Path directory;
    private final Authority authority;
    private final int port = LoopbackPorts.free(1)[0];
    private Process process;

    /** @param directory of the test; others may look into it from then on */
    public DatabaseServer(Product product, Path directory) throws Exception {
        ExternalTools.require(product.program, "setpriv");
        this.product = product;
        this.directory = directory.resolve("database");
        this.authority = new Authority(directory);
        authority.sign("server", "/CN=localhost", "DNS:localhost");
        Files.createDirectory(this.directory);
        for (String file : List.of("server.crt", "server.key")) {
            Files.copy(directory.resolve(file), this.directory.resolve(file));
        }
        Authority.run(List.of("chmod", "755", directory.toString()));
        Authority.run(List.of("chmod", "600", file("server.key")));
        if (isRoot()) {
            Authority.run(List.of("chown", "-R", product.user, this.directory.toString()));
        }
        if (product == Product.POSTGRESQL) {
            Authority.run(as(
                    program("initdb"),
                    "-D",
                    file("data"),
                    "-U",
                    "root",
                    "--no-sync",
                    "-E",
                    "UTF8",
                    "--locale=C.UTF-8",
                    "--auth-local=trust",
                    "--auth-host=scram-sha-256"));
        } else {
            Authority.run(as(
                    "mariadb-install-db",
                    "--no-defaults",
                    "--datadir=" + file("data"),
                    "--skip-test-db",
                    "--auth-root-authentication-method=normal"));
        }
    }

    private static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }

    /** The command of a program, in place of which the user's own one runs. */
    private List<String> as(String... command) {
        List<String> line = new ArrayList<>();
        if (isRoot()) {
            line.addAll(List.of("setpriv", "--reuid=" + product.user, "--regid=" + product.user, "--clear-groups"));
        }
        line.addAll(List.of(command));
        return line;
    }

    /** The newest of PostgreSQL's programs that Debian keeps away from the path. */
    private static String program(String name) throws Exception {
        return Authority.run(List.of("sh", "-c", "ls /usr/lib/postgresql/*/bin/" + name + " | sort -V | tail -1"))
                .strip();
    }

    private String file(String name) {
        return directory.resolve(name).toString();
    }

    /** Starts it, also after {@link #stop}. */
    public void start() throws Exception {
        List<String> command = product == Product.POSTGRESQL
                ? as(
                        program("postgres"),
                        "-D",
                        file("data"),
                        "-k",
                        directory.toString(),
                        "-h",
                        "127.0.0.1",
                        "-p",
                        "" + port,
                        "-F",
                        "-c",
                        "log_statement=all",
                        "-c",
                        "ssl=on",
                        "-c",
                        "ssl_cert_file=" + file("server.crt"),
                        "-c",
                        "ssl_key_file=" + file("server.key"))
                : as(
                        "mariadbd",
                        "--no-defaults",
                        "--datadir=" + file("data"),
                        "--socket=" + file("socket"),
                        "--bind-address=127.0.0.1",
                        "--port=" + port,
                        "--innodb-flush-log-at-trx-commit=0",
                        "--ssl-cert=" + file("server.crt"),
                        "--ssl-key=" + file("server.key"));
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolveSibling("database.log").toFile())
                .start();
        Waiting.untilDone("the database answers", () -> run("SELECT 1"));
    }

    /** Runs statements as the database's own administrator. */
    public void run(String sql) throws Exception {
        query(sql);
    }

    /** Like {@link #run}, and returns the output; PostgreSQL's has one line per row and no header. */
    public String query(String sql) throws Exception {
        return Authority.run(
                product == Product.POSTGRESQL
                        ? List.of(
                                "psql",
                                "-qAt",
                                "-v",
                                "ON_ERROR_STOP=1",
                                "-h",
                                directory.toString(),
                                "-p",
                                "" + port,
                                "-U",
                                "root",
                                "-d",
                                "postgres",
                                "-c",
                                sql)
                        : List.of("mariadb", "--no-defaults", "--socket=" + file("socket"), "-u", "root", "-e", sql));
    }

    /** What it says; PostgreSQL names each query and how it was asked. */
    String log() throws IOException {
        return Files.readString(directory.resolveSibling("database.log"));
    }

    /** Returns the JDBC URL. */
    public String url() {
        String options = product == Product.POSTGRESQL
                ? "postgres?sslmode=verify-full&sslrootcert="
                : "mqtt?sslMode=verify-full&serverSslCert=";
        return "jdbc:" + product.name().toLowerCase(Locale.ROOT) + "://localhost:" + port + "/" + options
                + authority.file("ca.crt");
    }

    /** The node's settings for it. */
    List<String> assignments(String user, String password) {
        return List.of("auth.sql.url=" + url(), "auth.sql.user=" + user, "auth.sql.password=" + password);
    }

    /** Stops it in order. */
    public void stop() throws Exception {
        signal(product.stop);
        if (!process.waitFor(Waiting.PATIENCE_SECONDS, TimeUnit.SECONDS)) {
            throw new AssertionError("the database does not end");
        }
    }

    /** It stands still, with all its processes, and whoever talks to it cannot tell. */
    void freeze() throws Exception {
        signal("STOP");
    }

    void thaw() throws Exception {
        signal("CONT");
    }

    /** Sends a signal to it; one that it does not end by, to its processes too. Some of these may be about to end by themselves. */
    private void signal(String name) throws Exception {
        Authority.run(List.of("kill", "-" + name, Long.toString(process.pid())));
        if (!name.equals(product.stop)) {
            for (ProcessHandle each : process.descendants().toList()) {
                new ProcessBuilder("kill", "-" + name, Long.toString(each.pid()))
                        .start()
                        .waitFor();
            }
        }
    }

    /** Ends it, whatever it does. */
    public void end() throws Exception {
        if (process != null && process.isAlive()) {
            thaw();
            stop();
        }
    }
}
