package io.covey.management.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.api.ClusterApi.NodeFormat;
import io.covey.api.binding.ApiJson;
import io.covey.broker.Node;
import io.covey.broker.rpc.ScatterGatherResult;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.share.BlockForecast;
import io.covey.bucket.spill.SpillPlanner.Summary;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import io.covey.control.EventLoop;
import io.covey.management.NamedOperators;
import io.covey.management.TestPort;
import io.covey.management.history.LoadHistory;
import io.covey.management.query.RunningBroker;
import io.covey.observability.SpillUsage;
import io.covey.rpc.ClusterRpc;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClusterRoutesTest {
    private final TestPort port = new TestPort();

    private static final class StartingBroker implements RunningBroker {
        @Override
        public @Nullable Node serving() {
            return null;
        }

        @Override
        public EventLoop operatorLoop() {
            throw new IllegalStateException("not serving");
        }

        @Override
        public int shards() {
            return 0;
        }
    }

    @AfterEach
    void close() throws Exception {
        port.close();
    }

    private volatile ConfigurationState configuration = new ConfigurationState(settings(), List.of(), List.of(), "");

    @Test
    void reportsHiddenKeysAndAFileThatPreventsTheNextStart() throws Exception {
        configuration = new ConfigurationState(
                settings(), List.of("access.rules"), List.of(), "auth.password-file: no such file");

        assertThat(node(SpillUsage.NONE).getJsonArray("hiddenKeys")).containsExactly("access.rules");
        assertThat(port.get("/api/v1/nodes").getJsonArray("stopBlockers").encode())
                .contains("would not start again: auth.password-file: no such file");
    }

    @Test
    void remediesFollowTheEffectiveSettings() throws Exception {
        assertThat(node(SpillUsage.NONE).encode())
                .contains("set mqtt.connections", "set mqtt.retained.bytes", "set mqtt.subscriptions-per-client")
                .contains("users also count as sessions")
                .doesNotContain("storage.spill", "storage.durability");
        for (String key : List.of("mqtt.connections", "mqtt.retained.bytes", "mqtt.subscriptions-per-client")) {
            assertThat(nodesWith(key + "=1000")).contains("lower " + key).doesNotContain("set " + key);
        }
        assertThat(nodesWith("storage.spill=false")).contains("set storage.spill=true", "queues_without_spill");
        assertThat(nodesWith("storage.durability=memory"))
                .contains("set storage.durability=fsync")
                .doesNotContain("storage.spill");
    }

    private String nodesWith(String assignment) throws Exception {
        configuration = new ConfigurationState(settings(assignment), List.of(), List.of(), "");
        return port.get("/api/v1/nodes").encode();
    }

    private static Configuration settings(String... assignments) {
        return ConfigurationLoader.load(null, Map.of(), List.of(assignments));
    }

    private JsonObject node(SpillUsage usage) throws Exception {
        return node(usage, port.clusterRpc);
    }

    private JsonObject node(SpillUsage usage, ClusterRpc clusterRpc) throws Exception {
        port.open(
                new NamedOperators(),
                new ClusterRoutes(
                        "covey",
                        new StartingBroker(),
                        clusterRpc,
                        port.metrics,
                        new LoadHistory(port.metrics),
                        new ConfigurationDigests(() -> ConfigurationLoader.load(null, Map.of(), List.of())),
                        () -> configuration,
                        port.health,
                        (Drain) port.health,
                        () -> usage,
                        () -> new NodeFormat(9, 10, "held back", 3),
                        List.of()));
        return port.get("/api/v1/nodes").getJsonArray("nodes").getJsonObject(0);
    }

    @Test
    void reportsEvictionsOnceThereAreAny() throws Exception {
        port.metrics.countDropped(DropReason.EXPIRED, 3);
        assertThat(node(SpillUsage.NONE).fieldNames()).doesNotContain("evictions");

        port.metrics.countDropped(DropReason.ABSENT_SESSION, 40);

        JsonObject node = port.get("/api/v1/nodes").getJsonArray("nodes").getJsonObject(0);
        assertThat(node.getJsonObject("evictions").getLong("messages")).isEqualTo(40);
        assertThat(node.getJsonObject("evictions").getLong("ageSeconds")).isBetween(0L, 60L);
    }

    @Test
    void reportsQueuesOnDisk() throws Exception {
        Summary largest = new Summary(new QueueName("backend", false), 0, 7, 700, 600);

        JsonObject node = node(new SpillUsage(
                9, 800, 1_000, 666, 900, 60, List.of(largest), List.of(), new SpillUsage.Copy(4, 2, 1, 50)));

        assertThat(node.getJsonObject("queuesOnDisk")).isEqualTo(new JsonObject("""
                        {"messages": 9, "bytes": 800, "bytesMax": 1000, "fileBytes": 900, "secondsUntilFull": 60,
                         "largest": [{"name": "backend", "shared": false, "messages": 7, "bytes": 700}], "warningBytes": 666,
                         "missingMessages": 4, "incompletePartitions": 2, "stalledPartitions": 1, "copiedBytes": 50}
                        """));
    }

    @Test
    void aNodeMayStopOnlyIfAllAreReadyWithCompleteReplicasAndAQuorumRemains() {
        assertThat(stopBlockers("ready", "", 2)).isEmpty();
        assertThat(stopBlockers("ready", "", 3)).containsExactly("the other nodes would have no quorum");
        assertThat(stopBlockers("gone", "", 2)).containsExactly("node c is not ready");
        assertThat(stopBlockers("ready", "copying", 2)).containsExactly("copying");
    }

    @Test
    void nodesThatOnlyTimeOutDoNotCostTheQuorum() {
        assertThat(isQuorumLost(true, "ready", "silent", "silent")).isFalse();
        assertThat(isQuorumLost(true, "ready", "silent", "gone")).isFalse();
        assertThat(isQuorumLost(true, "draining", "notReady", "notReady")).isFalse();
        assertThat(isQuorumLost(false, "notReady", "ready", "silent")).isFalse();

        assertThat(isQuorumLost(true, "ready", "gone", "gone")).isTrue();
        assertThat(isQuorumLost(false, "notReady", "notReady", "silent")).isTrue();
    }

    /** Evaluates a cluster with a quorum of 2, whose nodes are named like their states. */
    private static boolean isQuorumLost(boolean leaseHeld, String... states) {
        List<ClusterRoutes.NodeReport> nodes = Stream.of(states)
                .map(state ->
                        ClusterRoutes.NodeReport.unreachable(state, state.equals("silent") ? "notReady" : state, ""))
                .toList();
        return ClusterRoutes.isQuorumLost(nodes, List.of("silent"), 2, leaseHeld);
    }

    private static List<String> stopBlockers(String stateOfLast, String blocker, int quorum) {
        return ClusterRoutes.stopBlockers(
                Stream.of(
                                JsonObject.of("name", "a", "state", "ready", "stopBlocker", blocker),
                                JsonObject.of("name", "b", "state", "ready", "stopBlocker", blocker),
                                JsonObject.of("name", "c", "state", stateOfLast))
                        .map(report -> ApiJson.read(report, ClusterRoutes.NodeReport.class))
                        .toList(),
                quorum);
    }

    @Test
    void omitsTheForecastIfQueuesAreNotGrowing() throws Exception {
        JsonObject node = node(new SpillUsage(0, 0, 1_000, 666, 0, -1, List.of(), List.of(), SpillUsage.NONE.copy()));

        assertThat(node.getJsonObject("queuesOnDisk").fieldNames()).doesNotContain("secondsUntilFull");
    }

    @Test
    void aNodeThatCannotQueryOthersReportsItselfAndSaysSo() throws Exception {
        ClusterRpc starting = new ClusterRpc(
                port.vertx,
                "a",
                (node, request, millis, done) -> done.accept(new ScatterGatherResult(Map.of(), List.of())));

        JsonObject own = node(SpillUsage.NONE, starting);

        assertThat(own.getString("name")).isEqualTo("a");
        assertThat(own.getJsonArray("reasons").encode()).contains("shows only this node");
        assertThat(own.getValue("formatVersion")).isNull();
    }

    @Test
    void namesBlockingQueuesWithACommandThatAShellTakesLiterally() throws Exception {
        List<BlockForecast> forecasts = List.of(
                new BlockForecast(new QueueName("-it's $x", false), 9, List.of("a/#"), 0, "storage.max-size", 0),
                new BlockForecast(QueueName.ofBroadcastLog("all"), 8, List.of("all"), 0, "the volume", -1),
                new BlockForecast(new QueueName("device", false), 7, List.of("d"), 200, "the volume", 0));

        JsonObject node = node(new SpillUsage(0, 0, 0, 0, 0, -1, List.of(), forecasts, SpillUsage.NONE.copy()));

        JsonObject session = node.getJsonArray("blockingQueues").getJsonObject(0);
        assertThat(session.getString("deleteCommand")).isEqualTo("covey kick --delete -- '-it'\\''s $x'");
        assertThat(session.getLong("secondsUntilBlocked")).isZero();
        JsonObject broadcast = node.getJsonArray("blockingQueues").getJsonObject(1);
        assertThat(broadcast.getString("deleteCommand"))
                .isEqualTo("covey sessions --offline 7d --delete --dry-run '*'");
        assertThat(broadcast.fieldNames()).doesNotContain("secondsUntilBlocked");
        assertThat(node.getJsonArray("blockingQueues").getJsonObject(2).getString("deleteCommand"))
                .isEqualTo(broadcast.getString("deleteCommand"));
    }

    @Test
    void omitsQueuesOnDiskWithoutADisk() throws Exception {
        assertThat(node(SpillUsage.NONE).fieldNames()).contains("memoryBytes").doesNotContain("queuesOnDisk");
    }

    @Test
    void reportsTheFormatVersion() throws Exception {
        assertThat(ApiJson.read(node(SpillUsage.NONE), NodeFormat.class))
                .isEqualTo(new NodeFormat(9, 10, "held back", 3));
    }
}
