package io.covey.management.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.api.ConnectionTestApi.TestRequest;
import io.covey.broker.Node;
import io.covey.config.ConfigurationLoader;
import io.covey.control.EventLoop;
import io.covey.deadletter.DeadLetterMonitor;
import io.covey.management.NamedOperators;
import io.covey.management.TestPort;
import io.covey.management.query.RunningBroker;
import io.covey.sink.SinkSettings;
import io.covey.sink.Sinks;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The routes of sinks on a node that is not serving. */
class SinkRoutesTest {
    private final TestPort port = new TestPort();

    private static final class NotServing implements RunningBroker {
        @Override
        public @Nullable Node serving() {
            return null;
        }

        @Override
        public EventLoop operatorLoop() {
            throw new IllegalStateException("the node has no event loop");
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

    @ParameterizedTest
    @ValueSource(strings = {"sinks/s/dead-letters", "dead-letters/sinks.s"})
    void aFailedReplayHasAnErrorStatusAndItsCounts(String queue) throws Exception {
        List<String> keys = List.of("sinks.s.type=republish", "sinks.s.topics=in", "sinks.s.topic=out");
        Sinks sinks = new Sinks(
                SinkSettings.all(ConfigurationLoader.load(null, Map.of(), keys)),
                new Sinks.Environment(
                        "a", Runnable::run, () -> "", () -> 0, () -> 0, new DeadLetterMonitor(() -> 0), () -> 0));
        GroupRoutes groups = new GroupRoutes(
                port.vertx,
                new NotServing(),
                port.clusterRpc,
                () -> ConfigurationLoader.load(null, Map.of(), keys),
                Map::of,
                null,
                name -> name);
        port.open(
                new NamedOperators(),
                new DeadLetterRoutes(new NotServing(), sinks::deadLetterQueue, name -> null, groups, List::of));

        HttpResponse<String> response = port.send("POST", "/api/v1/" + queue + "/replay", "");

        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(new JsonObject(response.body()).getMap())
                .isEqualTo(Map.of(
                        "replayed",
                        0,
                        "failed",
                        0,
                        "filtered",
                        0,
                        "expired",
                        0,
                        "remaining",
                        0,
                        "error",
                        "this node is not serving"));
    }

    @Test
    void aConnectionTestSuggestsTheFullKey() {
        assertThatThrownBy(() -> ConnectionTests.requireFullKeys(
                        "sinks", new TestRequest("readings", Map.of("user-name", "zed"))))
                .hasMessageContaining("did you mean sinks.readings.user-name?");
    }
}
