package io.covey.management.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.api.Missing;
import io.covey.api.binding.ApiJson;
import io.covey.deadletter.DeadLetter;
import io.covey.sink.SinkStatus;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Merges the reports of nodes that disagree about a sink. */
class SinkJsonTest {
    private static final List<String> NODES = List.of("a", "b", "c");

    private static JsonObject report(String node, boolean paused, boolean full, String problem, long failedAt) {
        SinkStatus status = new SinkStatus(
                "db",
                "sql",
                List.of("#"),
                "",
                true,
                paused,
                full,
                8,
                problem,
                new SinkStatus.Counters(5, Map.of("invalid_json", 2L), 3, 0, 1, 0, 0, 0, 0, 0),
                new SinkStatus.Backlog(7, 700, 1_500, 1),
                new SinkStatus.RuleFailure(failedAt, "from-" + node, "t", "x", "not JSON"),
                new SinkStatus.Findings(false, false, List.of(), List.of()));
        return ApiJson.toJson(SinkViews.report(node, status, true, 0));
    }

    private static List<SinkViews.SinkReport> received(JsonObject... reports) {
        return Stream.of(reports)
                .map(report -> ApiJson.read(report, SinkViews.SinkReport.class))
                .toList();
    }

    private static String state(JsonObject... reports) {
        return SinkViews.merge(received(reports), NODES, true).state();
    }

    @Test
    void sumsCountersButNotTheBacklog() {
        JsonObject sink = ApiJson.toJson(SinkViews.detail(
                received(report("a", false, false, "", 0), report("b", false, false, "", 60_000)),
                NODES,
                Missing.NONE,
                true));

        assertThat(sink.getLong("matched")).isEqualTo(10);
        assertThat(sink.getJsonObject("failedByReason").getLong("invalid_json")).isEqualTo(4);
        assertThat(sink.getLong("queued")).isEqualTo(7);
        assertThat(sink.getDouble("lagSeconds")).isEqualTo(1.5);
        assertThat(sink.getJsonArray("notConfiguredOn")).containsExactly("c");
        assertThat(sink.getJsonObject("lastRuleFailure").getString("clientId")).isEqualTo("from-b");
    }

    @Test
    void aNodeThatHasJustStartedDoesNotHideTheBacklog() {
        JsonObject started = report("a", false, false, "", 0)
                .mergeIn(ApiJson.toJson(SinkViews.backlog("db", new SinkStatus.Backlog(0, 0, 0, 0))));

        assertThat(SinkViews.merge(received(started, report("b", false, false, "", 0)), NODES, true)
                        .backlog()
                        .queued())
                .isEqualTo(7);
    }

    @Test
    void theStateShowsAProblemOfAnyNode() {
        JsonObject healthy = report("a", false, false, "", 0);
        JsonObject paused = report("b", true, false, "", 0);

        assertThat(state(healthy)).isEqualTo("running");
        assertThat(state(paused)).isEqualTo("paused");
        assertThat(state(healthy, paused)).isEqualTo("partly_paused");
        assertThat(state(healthy, report("c", false, false, "timeout", 0))).isEqualTo("retrying");
        assertThat(state(paused, report("c", true, true, "", 0))).isEqualTo("full");
    }

    @Test
    void anUnreadableDeadLetterKeepsItsReason() {
        assertThat(ApiJson.toJson(DeadLetterRoutes.view(new DeadLetter(0, "unknown format", null), 10, 0))
                        .getMap())
                .containsOnlyKeys("failedAt", "reason")
                .containsEntry("reason", "unknown format");
    }
}
