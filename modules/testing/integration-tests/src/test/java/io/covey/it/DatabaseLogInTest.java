package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Users in a real PostgreSQL and MariaDB, in the tables of other brokers. The database comes late, stands still and starts again. */
@Timeout(120)
@BesideOthers
@Tag("integrations")
class DatabaseLogInTest {
    private static final int CROWD = 300;
    private static final int ACCEPTED = 0;
    private static final int WRONG = 0x86;
    private static final int NOT_AUTHORIZED = 0x87;
    private static final int UNAVAILABLE = 0x88;

    /** EMQX's tables, as its documentation has them. */
    private static final List<String> POSTGRESQL = List.of(
            "CREATE USER covey PASSWORD 'of the node' CONNECTION LIMIT 2",
            "CREATE TABLE mqtt_user (id serial PRIMARY KEY, username text NOT NULL UNIQUE, password_hash char(100) NOT NULL,"
                    + " salt text, is_superuser boolean DEFAULT false, created timestamp with time zone DEFAULT NOW())",
            "CREATE TABLE mqtt_acl (id serial PRIMARY KEY, username text NOT NULL, permission text NOT NULL, action text NOT NULL,"
                    + " topic text NOT NULL, qos smallint, retain smallint)",
            "GRANT SELECT ON mqtt_user, mqtt_acl TO covey",
            "INSERT INTO mqtt_acl (username, permission, action, topic) VALUES ('anna', 'allow', 'publish', 'plant/${clientid}')",
            "INSERT INTO mqtt_user (username, password_hash, salt)"
                    + " VALUES ('anna', encode(sha256('publicslat_foo123'), 'hex'), 'slat_foo123'), ('slow', '', '')");

    /** VerneMQ's table. */
    private static final List<String> MARIADB = List.of(
            "CREATE DATABASE mqtt",
            "CREATE USER covey@localhost IDENTIFIED BY 'of the node' WITH MAX_USER_CONNECTIONS 2",
            "CREATE TABLE mqtt.vmq_auth_acl (mountpoint VARCHAR(10) NOT NULL, client_id VARCHAR(128) NOT NULL,"
                    + " username VARCHAR(128) NOT NULL, password VARCHAR(128), publish_acl TEXT, subscribe_acl TEXT,"
                    + " CONSTRAINT vmq_auth_acl_primary_key PRIMARY KEY (mountpoint, client_id, username)) CHARSET latin1",
            "GRANT SELECT ON mqtt.* TO covey@localhost",
            "INSERT INTO mqtt.vmq_auth_acl VALUES ('', '*', 'anna', SHA2('public', 256), '[{\"pattern\":\"plant/%c\"}]', '[]')",
            "INSERT INTO mqtt.vmq_auth_acl VALUES ('', '*', 'slow', '', '[]', '[]')");

    @TempDir
    Path directory;

    private DatabaseServer database;
    private NodeProcess node;

    @AfterEach
    void stop() throws Exception {
        if (node != null) {
            node.kill();
        }
        if (database != null) {
            database.end();
        }
    }

    private int logIn(String user, String password) throws IOException {
        return logIn(user, password, "plant/press");
    }

    /** The code of CONNACK for a client whose will has this topic. */
    private int logIn(String user, String password, String will) throws IOException {
        ConnectBytes connect = new ConnectBytes(Mqtt.V5, "press")
                .userName(Bytes.utf8(user))
                .password(Bytes.utf8(password))
                .will(will, "", 0, false);
        try (Wire wire = new Wire(new InetSocketAddress("127.0.0.1", node.mqttPort()), Mqtt.V5, "press", false)
                .send(connect.bytes())) {
            return wire.next(Packet.CONNACK).code();
        }
    }

    /** The database allows fewer connections than a node would like to have. */
    private void manyLogInAtOnce() throws IOException {
        List<Wire> crowd = new ArrayList<>();
        for (int i = 0; i < CROWD; i++) {
            crowd.add(new Wire(new InetSocketAddress("127.0.0.1", node.mqttPort()), Mqtt.V5, "c" + i, false));
        }
        for (int i = 0; i < CROWD; i++) {
            crowd.get(i)
                    .send(new ConnectBytes(Mqtt.V5, "c" + i)
                            .userName(Bytes.utf8("anna"))
                            .password(Bytes.utf8("public"))
                            .bytes());
        }
        for (Wire wire : crowd) {
            assertThat(wire.next(Packet.CONNACK).code()).isEqualTo(ACCEPTED);
            wire.close();
        }
    }

    /** A pooler such as PgBouncer gives queries of the same name to whoever comes next, so none may have a name. PostgreSQL's driver names what comes often. */
    private void queriesHaveNoNames() throws IOException {
        for (int i = 0; i < 10; i++) {
            assertThat(logIn("anna", "public")).isEqualTo(ACCEPTED);
        }
        assertThat(database.log()).contains("execute <unnamed>").doesNotContain("execute S_");
    }

    /** The user "slow" makes the query sleep for minutes. The test waits until the server no longer runs it. */
    private void aSlowQueryIsCancelled(DatabaseServer.Product product) throws Exception {
        assertThat(logIn("slow", "public")).isEqualTo(UNAVAILABLE);
        Waiting.untilDone(
                "the query is cancelled",
                () -> database.run(
                        product == DatabaseServer.Product.POSTGRESQL
                                ? "DO 'BEGIN ASSERT NOT EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = ''PgSleep''); END'"
                                : "SET sql_mode = 'TRADITIONAL'; CREATE TEMPORARY TABLE mqtt.sleeping (n INT CHECK (n = 0))"
                                        + " SELECT count(*) AS n FROM information_schema.processlist WHERE state = 'User sleep'"));
        annaIsBack("after a slow query");
    }

    private void annaIsBack(String when) throws InterruptedException {
        Waiting.untilDone(when, () -> assertThat(logIn("anna", "public")).isEqualTo(ACCEPTED));
    }

    @ParameterizedTest
    @EnumSource
    void usersLogInWheneverTheDatabaseAnswers(DatabaseServer.Product product) throws Exception {
        database = new DatabaseServer(product, directory);
        List<String> assignments = new ArrayList<>(database.assignments("covey", "of the node"));
        assignments.addAll(
                List.of(
                        "auth.sql.cache=0",
                        "auth.sql.timeout=1000",
                        "log.level=trace",
                        "auth.sql.rules-query="
                                + (product == DatabaseServer.Product.POSTGRESQL
                                        ? "SELECT * FROM mqtt_acl WHERE username = %u"
                                        : ""),
                        product == DatabaseServer.Product.POSTGRESQL
                                ? "auth.sql.query=SELECT * FROM mqtt_user WHERE username = %u"
                                        + " AND pg_sleep(CASE username WHEN 'slow' THEN 600 ELSE 0 END) IS NOT NULL"
                                : "auth.sql.query=SELECT * FROM vmq_auth_acl WHERE mountpoint = '' AND client_id IN (%c, '*')"
                                        + " AND username = %u AND SLEEP(IF(username = 'slow', 600, 0)) = 0 ORDER BY client_id = '*'"));
        int[] ports = LoopbackPorts.free(2);
        List<String> withCodes = new ArrayList<>(assignments);
        withCodes.add("mqtt.temporary-errors=reason-code");
        node = NodeProcess.start("users", ports[0], ports[1], directory.resolve("data"), withCodes);
        node.awaitReady();
        assertThat(logIn("anna", "public")).as("before the database is there").isEqualTo(UNAVAILABLE);

        database.start();
        assertThat(logIn("anna", "public")).as("without its tables").isEqualTo(UNAVAILABLE);
        for (String statement : product == DatabaseServer.Product.POSTGRESQL ? POSTGRESQL : MARIADB) {
            database.run(statement);
        }
        annaIsBack("once there are users");
        assertThat(logIn("anna", "Public")).isEqualTo(WRONG);
        assertThat(logIn("ben", "public")).isEqualTo(WRONG);
        assertThat(logIn("鍵", "public")).as("no letter of latin1").isEqualTo(WRONG);
        assertThat(logIn("anna", "public", "plant/other"))
                .as("by its access rules")
                .isEqualTo(NOT_AUTHORIZED);

        manyLogInAtOnce();
        if (product == DatabaseServer.Product.POSTGRESQL) {
            queriesHaveNoNames();
        }

        aSlowQueryIsCancelled(product);

        database.freeze();
        assertThat(logIn("anna", "public")).as("while it stands still").isEqualTo(UNAVAILABLE);
        database.thaw();
        annaIsBack("once it goes on");

        database.stop();
        assertThat(logIn("anna", "public")).as("while it is away").isEqualTo(UNAVAILABLE);
        database.start();
        annaIsBack("once it has started again");
        assertThat(node.log())
                .contains("the authentication database (auth.sql.url) is unavailable")
                .doesNotContain("of the node")
                .as("what drivers note of packets")
                .doesNotContain("socket.Writer");
    }
}
