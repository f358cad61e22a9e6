package io.covey.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.ConnectBytes;
import io.covey.it.CoveyCommand;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.vertx.core.json.JsonObject;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The last connections of a killed node's clients stay known, also after a restore. */
@NullMarked
final class LastSeenFailover implements FailoverCheck {
    private static final List<String> CLIENTS = List.of("seen-left", "seen-lost", "=seen-clean");

    private final FailoverSite site;
    private Instant killedAt = Instant.EPOCH;

    LastSeenFailover(FailoverSite site) {
        this.site = site;
    }

    @Override
    public void beforeKill(int victim) throws Exception {
        NodeProcess node = site.node(victim);
        site.connect(node, "seen-left").disconnect();
        site.connect(node, "seen-lost");
        Wire clean = site.keep(new Wire(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), node.mqttPort()),
                Mqtt.V5,
                CLIENTS.getLast(),
                false));
        clean.send(new ConnectBytes(Mqtt.V5, CLIENTS.getLast()).keepAlive(0).bytes())
                .next(Packet.CONNACK);
        node.put("/api/v1/sessions/seen-never", "{\"subscriptions\": [\"never\"], \"firstUser\": true}");
        Waiting.until("the disconnect is stored", () -> node.isAway("seen-left"));
        killedAt = Instant.now();
    }

    @Override
    public void verify(int victim) throws Exception {
        verifyRestored(site.node(victim + 1));
    }

    void verifyRestored(NodeProcess node) throws Exception {
        Waiting.untilDone(
                "the clients are offline",
                () -> assertThat(covey(node, "clients", "seen-", "--silent", "0s", "--address", "127.0.0.1", "--csv")
                                .lines()
                                .skip(1))
                        .satisfiesExactly(
                                line -> assertThat(line)
                                        .startsWith("\"'=seen-clean\",\"offline, no session\"")
                                        .contains("\"node_lost\""),
                                line -> assertThat(line)
                                        .startsWith("\"seen-left\",\"offline\"")
                                        .contains("\"normal\""),
                                line -> assertThat(line)
                                        .startsWith("\"seen-lost\",\"offline\"")
                                        .contains("\"node_lost\"")));
        JsonObject lost = new JsonObject(node.get("/api/v1/clients/seen-lost"));
        assertThat(lost.getInstant("lastSeenAt")).isBetween(killedAt.minusSeconds(60), killedAt.plusSeconds(60));
        for (String client : CLIENTS) {
            assertThat(covey(node, "client", client))
                    .containsPattern("address +127.0.0.1:")
                    .contains("lastSeenAt");
        }
        assertThat(covey(node, "explain", CLIENTS.getLast()))
                .contains("(the node failed) and has no session", "from 127.0.0.1:");
        assertThat(covey(node, "clients", "seen-", "--silent", "0s")).containsPattern("seen-never +never connected");
        assertThat(covey(node, "clients", "seen-", "--silent", "1d")).doesNotContain("seen-");
    }

    private static String covey(NodeProcess node, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--management", "http://127.0.0.1:" + node.managementPort()));
        return CoveyCommand.run(0, "", all);
    }
}
