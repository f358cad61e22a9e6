package io.covey.it.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Bytes;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** What devices and operators do to the SQL sinks. Every reading must be in the table, or a dead letter with a reason. */
@NullMarked
final class SoakSinkActions {
    private static final String DEAD_LETTERS = "/api/v1/sinks/readings/dead-letters";
    private static final int DEVICES = 10;
    private static final int READINGS = 12;

    /** The first half is unambiguous, and the second half becomes dead letters. */
    private static final List<String> MALFORMED = List.of(
            "{\"seq\":#}\0",
            "\uFEFF{\"seq\":#}",
            "{\"seq\":#.}",
            "{\"seq\":#,\"t\":NaN}",
            "{\"seq\":#",
            "{\"seq\":\"#x\"}");

    private SoakSinkActions() {}

    static String rule(String alias) {
        return "SELECT payload.seq AS " + alias + " FROM \"readings\"";
    }

    static String statement(String path) {
        return "INSERT INTO readings VALUES (${" + path + "})";
    }

    /** Moves both SQL sinks behind PgBouncer, or back. */
    static void togglePooler(SoakSite site) {
        String url = site.targets.nextUrl();
        site.cluster.configure("sinks.table.url", url);
        site.cluster.configure("sinks.readings.url", url);
    }

    static void sendMalformedReadings(SoakSite site) throws Exception {
        site.targets.start();
        publish(site);
        verify(site);
    }

    /** Renames an alias above a backlog, whose rows must become dead letters that a fallback can replay. */
    static void editRuleDuringOutage(SoakSite site) throws Exception {
        site.targets.stop();
        publish(site);
        edit(site, "number", "number");
        // A write in flight has two seconds to finish with the old statement, and would if the database were back.
        site.tasks.sleep(3_000);
        site.targets.start();
        site.tasks.await(
                "the backlog is in the dead letters", () -> deadLetters(site).size() == DEVICES * READINGS);
        edit(site, "number", "number|seq");
        assertThat(new JsonObject(node(site).post(DEAD_LETTERS + "/replay")).getInteger("replayed"))
                .isEqualTo(DEVICES * READINGS);
        verify(site);
        edit(site, "seq", "seq");
    }

    private static NodeProcess node(SoakSite site) {
        return site.cluster.node(site.cluster.runningNodes().get(0));
    }

    private static void edit(SoakSite site, String alias, String path) {
        JsonObject change =
                JsonObject.of("sinks.readings.sql", rule(alias), "sinks.readings.statement", statement(path));
        String response = node(site).patch("/api/v1/configuration", change.encode());
        assertThat(new JsonObject(response).getJsonArray("failed")).as(response).isEmpty();
    }

    /** Publishes numbered readings. Those of the first device are malformed. */
    private static void publish(SoakSite site) throws IOException {
        InetSocketAddress address = new InetSocketAddress(
                InetAddress.getLoopbackAddress(), node(site).mqttPort());
        for (int device = 0; device < DEVICES; device++) {
            String id = "sensor-" + device;
            try (Wire wire = new Wire(address, Mqtt.V5, id, false)) {
                wire.send(new ConnectBytes(Mqtt.V5, id)
                                .userName(Bytes.utf8(SoakClients.USER.user()))
                                .password(Bytes.utf8(SoakClients.USER.password()))
                                .bytes())
                        .next(Packet.CONNACK);
                for (int i = 0; i < READINGS; i++) {
                    String form = device == 0 ? MALFORMED.get(i % MALFORMED.size()) : "{\"seq\":#}";
                    wire.publish("readings", form.replace("#", Integer.toString(device * READINGS + i)), 1);
                }
            }
        }
    }

    private static List<JsonObject> deadLetters(SoakSite site) {
        return new JsonObject(node(site).get(DEAD_LETTERS + "?limit=1000"))
                .getJsonArray("deadLetters", new JsonArray()).stream()
                        .map(JsonObject.class::cast)
                        .toList();
    }

    private static void verify(SoakSite site) throws Exception {
        Waiting.untilDone("each reading is stored once or is a dead letter", () -> {
            List<JsonObject> letters = deadLetters(site);
            assertThat(letters)
                    .hasSize(READINGS / 2)
                    .allMatch(letter -> letter.getString("reason").contains("invalid"));
            Stream<String> stored =
                    site.targets.query("SELECT coalesce(seq, -1) FROM readings").lines();
            Stream<String> dead =
                    letters.stream().map(letter -> letter.getString("payload").replaceAll("\\D", ""));
            assertThat(Stream.concat(stored, dead)
                            .map(Integer::valueOf)
                            .sorted()
                            .toList())
                    .isEqualTo(IntStream.range(0, DEVICES * READINGS).boxed().toList());
        });
        site.targets.query("DELETE FROM readings");
        site.ledger.purging(READINGS / 2);
        assertThat(node(site).delete(DEAD_LETTERS)).contains("purged");
    }
}
