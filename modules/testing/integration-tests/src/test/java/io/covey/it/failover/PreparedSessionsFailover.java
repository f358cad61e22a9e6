package io.covey.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.NodeProcess;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.it.messaging.PreparedFleet;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** An import of sessions continues through a kill, and their commands survive a restore. */
@NullMarked
final class PreparedSessionsFailover implements FailoverCheck {
    private static final PreparedFleet FLEET = new PreparedFleet("device-", 100_000);
    private static final int EVERY = 5_000;

    private final FailoverSite site;
    private @Nullable CompletableFuture<Integer> created;

    PreparedSessionsFailover(FailoverSite site) {
        this.site = site;
    }

    @Override
    public void beforeKill(int victim) throws Exception {
        NodeProcess node = site.node(victim + 1);
        created = CompletableFuture.supplyAsync(() -> FLEET.prepare(node));
        Waiting.until(
                "the import has begun",
                () -> node.get("/api/v1/sessions/device-0").contains("\"prepared\""));
        assertThat(node.post("/api/v1/sessions/import", "{\"file\": \"x\"}")).contains("importing another file");
    }

    @Override
    public void afterKill(int victim) throws Exception {
        assertThat(Objects.requireNonNull(created).get()).isEqualTo(FLEET.size());
        try (Wire backend = site.connect(site.node(victim + 2), "backend")) {
            for (int i = 0; i < FLEET.size(); i += EVERY) {
                backend.publish(FLEET.topic(i), "first", 1).publish(FLEET.topic(i), "second", 1);
            }
        }
    }

    @Override
    public void verify(int victim) throws Exception {
        receiveCommands(site.node(victim + 1));
    }

    void verifyRestored(NodeProcess node) throws IOException {
        assertThat(FLEET.prepare(node)).isZero();
        JsonObject explanation = new JsonObject(node.get("/api/v1/explain?client=device-0"));
        assertThat(explanation.getJsonObject("verdict").getString("text"))
                .contains("has never had a connection. Queued messages: 2");
        receiveCommands(node);
    }

    private void receiveCommands(NodeProcess node) throws IOException {
        for (int i = 0; i < FLEET.size(); i += EVERY) {
            try (Wire device = site.connect(node, FLEET.clientId(i))) {
                device.receive(FLEET.topic(i), "first");
                device.receive(FLEET.topic(i), "second");
                device.quiet();
            }
        }
    }
}
