package io.covey.management.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.rpc.ScatterGatherResult;
import io.covey.management.NamedOperators;
import io.covey.management.TestPort;
import io.covey.management.history.LoadHistory.Series;
import io.covey.rpc.ClusterRpc;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The exchange of the load history between the node "a", whose port the tests query, and its peer "b". */
class HistoryRoutesTest {
    private final TestPort port = new TestPort();
    private final ClusterRpc peer = new ClusterRpc(port.vertx, "b", (node, request, millis, done) -> {});
    private final ClusterRpc own = new ClusterRpc(
            port.vertx,
            "a",
            (node, request, millis, done) -> peer.answer(
                    request, response -> done.accept(new ScatterGatherResult(Map.of(2L, response), List.of()))));

    @TempDir
    Path data;

    @AfterEach
    void close() throws Exception {
        port.close();
    }

    private void open() throws Exception {
        port.open(
                new NamedOperators(),
                new HistoryRoutes(port.vertx, own, new LoadHistory(port.metrics), null, () -> true));
    }

    private void startPeerWith(long ageSeconds, String... nodes) {
        long now = Instant.now().getEpochSecond();
        HistoryStore saved = new HistoryStore();
        for (String node : nodes) {
            saved.add(node, now - ageSeconds, new float[Series.values().length]);
        }
        new HistoryFile(data, saved).save(now);
        HistoryRoutes routes = new HistoryRoutes(port.vertx, peer, new LoadHistory(port.metrics), data, () -> true);
        routes.save(); // loads the file first
    }

    @Test
    void aNodeWithAnEmptyDiskGetsItsOwnHistoryAndThatOfDepartedNodes() throws Exception {
        startPeerWith(TimeUnit.DAYS.toSeconds(3), "a", "b", "departed");
        open();

        JsonObject week = port.get("/api/v1/history?minutes=10080");

        assertThat(week.getInteger("secondsPerPoint")).isEqualTo(900);
        assertThat(week.getJsonArray("nodes"))
                .extracting(node -> ((JsonObject) node).getString("node"))
                .containsExactly("a", "b", "departed");
        assertThat(port.get("/api/v1/history?minutes=10081").getString("error")).contains("from 1 to 10080");
    }

    @Test
    void aNodeThatHasNotStartedLeavesTheDirectoryAlone() {
        new HistoryRoutes(port.vertx, own, new LoadHistory(port.metrics), data, () -> false).save();

        assertThat(data).isEmptyDirectory();
    }
}
