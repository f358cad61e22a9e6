package io.covey.it.receipts;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.ClusterProcesses;
import io.covey.it.ConnectBytes;
import io.covey.it.DatabaseServer;
import io.covey.it.Mqtt;
import io.covey.it.Packet;
import io.covey.it.Prop;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.it.group.GroupClients;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends 10,000 commands while a node is killed. PostgreSQL ends with one true outcome for each [one outcome]. */
@NullMarked
@Timeout(300)
@Tag("faults")
class CommandOutcomesTest {
    private static final int NODES = 3;
    private static final int KILLED = 2;
    private static final int DEVICES_PER_KIND = 25;
    private static final int ROUNDS = 100;
    private static final List<String> KINDS = List.of("online", "late", "gone", "reset");

    private final List<Wire> wires = new ArrayList<>();

    @Test
    void eachCommandHasOneTrueOutcome(@TempDir Path directory) throws Exception {
        DatabaseServer database = new DatabaseServer(DatabaseServer.Product.POSTGRESQL, directory);
        try {
            database.start();
            database.run("CREATE USER covey SUPERUSER PASSWORD 'covey'; CREATE TABLE commands (id text, kind text);"
                    + " CREATE TABLE outcomes (id text, outcome text, reason text)");
            List<String> settings = new ArrayList<>(List.of("mqtt.receipt-topics=cmd/#"));
            settings.addAll(sink(database, "commands", "id, topic(2) AS kind FROM \"cmd/#\"", "${id}, ${kind}"));
            settings.addAll(sink(
                    database,
                    "outcomes",
                    "* FROM \"$events/message_acked\", \"$events/delivery_dropped\"",
                    "${id}, ${outcome}, ${reason}"));
            try (ClusterProcesses cluster = ClusterProcesses.start(NODES, settings)) {
                sendCommands(cluster);
                for (int i = 0; i < DEVICES_PER_KIND; i++) {
                    receiveUpTo(resume(cluster, i % 2, "late/" + i), ROUNDS - 1);
                    wires.add(GroupClients.connect(cluster.node(i % 2), Mqtt.V5, "reset/" + i));
                }
                Waiting.untilDone(
                        "the table is complete",
                        () -> assertThat(database.query(
                                                "SELECT kind, outcome, reason, count(*), count(DISTINCT id)"
                                                        + " FROM commands FULL JOIN outcomes USING (id) GROUP BY 1, 2, 3 ORDER BY 1")
                                        .lines())
                                .containsExactly(
                                        "gone|dropped|expired|2500|2500",
                                        "late|acknowledged||2500|2500",
                                        "online|acknowledged||2500|2500",
                                        "reset|dropped|clean_start|2500|2500"));
            }
        } finally {
            database.end();
            for (Wire wire : wires) {
                wire.close();
            }
        }
    }

    private static List<String> sink(DatabaseServer database, String table, String selection, String values) {
        return Stream.of(
                        "type=sql",
                        "url=" + database.url(),
                        "user-name=covey",
                        "password=covey",
                        "sql=SELECT " + selection,
                        "statement=INSERT INTO " + table + " VALUES (" + values + ")")
                .map(setting -> "sinks." + table + "." + setting)
                .toList();
    }

    private void sendCommands(ClusterProcesses cluster) throws Exception {
        List<String> devices = new ArrayList<>();
        List<Wire> online = new ArrayList<>();
        for (int i = 0; i < DEVICES_PER_KIND; i++) {
            for (String kind : KINDS) {
                devices.add(kind + "/" + i);
                resume(cluster, i % NODES, kind + "/" + i)
                        .subscribe("cmd/" + kind + "/" + i, 1)
                        .disconnect();
            }
            online.add(resume(cluster, i % NODES, "online/" + i));
        }
        Wire backend = resume(cluster, 0, "backend");
        for (int round = 0; round < ROUNDS; round++) {
            for (String device : devices) {
                backend.send(backend.make.publish(
                        "cmd/" + device,
                        "" + round,
                        1,
                        backend.nextId(),
                        Prop.messageExpiry(device.startsWith("gone") ? 5 : 600)));
            }
            boolean kills = round == ROUNDS / 2;
            if (kills) {
                cluster.node(KILLED).kill();
            }
            for (String device : devices) {
                assertThat(backend.next(Packet.PUBACK).code()).as(device).isZero();
            }
            for (int i = 0; i < DEVICES_PER_KIND; i++) {
                if (kills && i % NODES == KILLED) {
                    online.set(i, resume(cluster, 1, "online/" + i));
                }
                receiveUpTo(online.get(i), round);
            }
        }
    }

    private static void receiveUpTo(Wire device, int round) throws IOException {
        Packet command;
        do {
            command = device.next(Packet.PUBLISH);
            device.accept(command);
        } while (Integer.parseInt(command.text()) < round);
    }

    private Wire resume(ClusterProcesses cluster, int node, String clientId) throws IOException {
        Wire wire = GroupClients.connect(
                cluster.node(node),
                Mqtt.V5,
                new ConnectBytes(Mqtt.V5, clientId).persistent().keepAlive(0));
        wires.add(wire);
        return wire;
    }
}
