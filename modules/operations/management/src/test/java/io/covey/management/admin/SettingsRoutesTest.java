package io.covey.management.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.admin.Overrides;
import io.covey.api.ConfigurationApi;
import io.covey.broker.rpc.ScatterGatherResult;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.covey.management.NamedOperators;
import io.covey.management.TestPort;
import io.covey.management.http.ApiRouter;
import io.covey.reload.ReloadScope;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.ExpectedNodes;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Cluster-wide changes, sent to node a of a cluster in which b runs and c is down. */
class SettingsRoutesTest {
    private final TestPort port = new TestPort();
    private final List<ClusterRpc> members = new ArrayList<>();
    private final AtomicBoolean serving = new AtomicBoolean(true);
    private final Node a = new Node();
    private final Node b = new Node();

    private static final class Node implements RunningSettings {
        final List<String> applied = new CopyOnWriteArrayList<>();
        volatile boolean broken;

        /** How long a request takes on this node, in simulated time. */
        volatile int delayMillis;

        private void apply(String change) {
            if (broken) {
                throw new ConfigurationException("read-only");
            }
            applied.add(change);
        }

        @Override
        public Configuration effective() {
            return ConfigurationLoader.load(Map.of(), "test");
        }

        @Override
        public Configuration preview(Map<String, String> values) {
            return effective();
        }

        @Override
        public ReloadScope preview(Overrides.Edit edit, boolean reloads) {
            return new ReloadScope(effective(), List.of());
        }

        @Override
        public void change(Map<String, String> values) {
            apply("change");
        }

        @Override
        public List<String> reload(String confirmed) {
            apply("reload");
            return List.of("node.name");
        }
    }

    @BeforeEach
    void open() throws Exception {
        SettingsRoutes first = routes("a", a);
        routes("b", b);
        port.open(
                new NamedOperators(),
                first,
                router -> new ApiRouter(router)
                        .on(ConfigurationApi.OVERRIDE, (patch, reply) -> first.change(reply, patch.values())));
    }

    @AfterEach
    void close() throws Exception {
        port.close();
    }

    private SettingsRoutes routes(String name, Node node) {
        ClusterRpc clusterRpc = new ClusterRpc(port.vertx, name, this::broadcast);
        members.add(clusterRpc);
        ExpectedNodes roster = new ExpectedNodes(name + ":1", List.of(), () -> 3);
        roster.update(List.of("a", "b", "c"));
        return new SettingsRoutes(port.vertx, name, clusterRpc, roster, node, ChangeGuard.NONE);
    }

    private void broadcast(@Nullable Long node, byte[] request, int millisMax, Consumer<ScatterGatherResult> done) {
        Map<Long, byte[]> replies = new LinkedHashMap<>();
        if (!serving.get()) {
            done.accept(new ScatterGatherResult(replies, List.of()));
            return;
        }
        if (b.delayMillis > millisMax) {
            done.accept(new ScatterGatherResult(replies, List.of(1L)));
            return;
        }
        for (ClusterRpc member : members) {
            member.answer(request, reply -> {
                replies.put((long) members.indexOf(member), reply);
                if (replies.size() == members.size()) {
                    done.accept(new ScatterGatherResult(replies, List.of()));
                }
            });
        }
    }

    private JsonObject send(int status, String method, String path, String body) throws Exception {
        HttpResponse<String> response = port.send(method, "/api/v1" + path, body);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        return new JsonObject(response.body());
    }

    private static List<Object> missing(JsonObject response) {
        return response.getJsonObject("missing").getJsonArray("nodes").stream().toList();
    }

    @ParameterizedTest
    @CsvSource({"PATCH, /configuration, '{\"log.level\": \"warn\"}'", "POST, /reload, ''"})
    void everyChangeNamesTheNodesThatDidNotApplyIt(String method, String path, String body) throws Exception {
        b.broken = true;

        JsonObject response = send(200, method, path, body);

        assertThat(a.applied).hasSize(1);
        assertThat(missing(response)).containsExactly("c");
        assertThat(response.getJsonArray("failed").encode()).isEqualTo("[{\"node\":\"b\",\"error\":\"read-only\"}]");
        assertThat(port.get("/api/v1/audit").encode()).contains("not applied on c, b");
    }

    @Test
    void aNodeThatDoesNotServeReportsNoSuccessForOthers() throws Exception {
        serving.set(false);

        assertThat(missing(send(200, "PATCH", "/configuration", "{\"log.level\": \"warn\"}")))
                .containsExactly("b", "c");
        assertThat(a.applied).containsExactly("change");
    }

    @Test
    void aReloadWaitsForASlowNode() throws Exception {
        b.delayMillis = 20_000;

        assertThat(missing(send(200, "POST", "/reload", ""))).containsExactly("c");
        assertThat(b.applied).containsExactly("reload");
    }

    @Test
    void aLocalReloadLeavesOtherNodesAlone() throws Exception {
        JsonObject response = send(200, "POST", "/reload?local=true", "");

        assertThat(response.getJsonArray("reloaded").encode())
                .isEqualTo("[{\"node\":\"a\",\"restartRequired\":[\"node.name\"]}]");
        assertThat(missing(response)).isEmpty();
        assertThat(b.applied).isEmpty();
    }
}
