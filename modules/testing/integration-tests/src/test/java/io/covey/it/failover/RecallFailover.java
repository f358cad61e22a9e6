package io.covey.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.CoveyCommand;
import io.covey.it.NodeProcess;
import io.covey.it.OpenApiDocument;
import io.covey.it.Packet;
import io.covey.it.Wire;
import io.covey.it.messaging.FirmwareRollout;
import io.covey.it.messaging.PreparedFleet;
import io.vertx.core.json.JsonObject;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** One recall is complete before a kill, and another runs during the failover. No device gets a recalled message. */
@NullMarked
final class RecallFailover implements FailoverCheck {
    private static final int DEVICES = 2_000;
    private static final FirmwareRollout ROLLOUT = new FirmwareRollout(new PreparedFleet("charger-", DEVICES), 200);
    private static final String PATH = "/api/v1/recall";

    private final FailoverSite site;
    private @Nullable Future<String> duringFailover;

    RecallFailover(FailoverSite site) {
        this.site = site;
    }

    @Override
    public void prepare() throws Exception {
        NodeProcess node = site.node(0);
        assertThat(ROLLOUT.prepare(node)).isTrue();
        try (Wire backend = site.connect(node, "rollout")) {
            ROLLOUT.publish(backend);
        }
        try (Wire early = site.connect(node, "charger-1")) { // gets all three, and acknowledges none
            for (int i = 0; i < 3; i++) {
                early.next(Packet.PUBLISH);
            }
        }
    }

    @Override
    public void beforeKill(int victim) throws Exception {
        NodeProcess node = site.node(victim);
        String dryRun = node.post(PATH + "?dryRun=true&filter=" + ROLLOUT.filter(true), "");

        String token = new JsonObject(dryRun).getJsonObject("effect").getString("confirm");
        assertThat(CoveyCommand.run(0, "", ROLLOUT.recall(node, true, "--confirm", token)))
                .contains(
                        "recalled " + (DEVICES - 1)
                                + " messages, 0 delayed messages; already sent and not yet acknowledged: 1",
                        "\n  charger-1\n");
    }

    @Override
    public void afterKill(int victim) {
        FutureTask<String> recall = new FutureTask<>(
                () -> site.node(victim + 1).post(PATH + "?match=charger-*&filter=cmd/%2B/firmware", ""));
        duringFailover = recall;
        Thread.ofVirtual().start(recall);
    }

    @Override
    public void verify(int victim) throws Exception {
        JsonObject result =
                new JsonObject(Objects.requireNonNull(duringFailover).get());
        assertThat(result.getInteger("recalled")).as(result.encode()).isEqualTo(ROLLOUT.commanded());
        OpenApiDocument document = new OpenApiDocument(site.node(victim + 2).get("/api/v1/openapi.json"));
        assertThat(document.violations("POST", PATH, 200, result.encode())).isEmpty();
        for (int i = 0; i < DEVICES; i += ROLLOUT.every()) {
            try (Wire device =
                    site.connect(site.node(victim + 2), ROLLOUT.fleet().clientId(i))) {
                ROLLOUT.receiveOthers(i, device);
            }
        }
        assertThat(new JsonObject(site.node(victim + 2).delete("/api/v1/sessions?match=charger-*")).getString("error"))
                .isNull();
    }
}
