package io.covey.management.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.Node;
import io.covey.control.EventLoop;
import io.covey.management.NamedOperators;
import io.covey.management.TestPort;
import io.covey.management.messages.PayloadViews;
import io.covey.management.query.RunningBroker;
import io.covey.observability.Health;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TopicRoutesTest {
    private final TestPort port = new TestPort();

    /** A node that waits for others, and so has no event loops yet. */
    private static final class StartingBroker implements RunningBroker {
        @Override
        public @Nullable Node serving() {
            return null;
        }

        @Override
        public EventLoop operatorLoop() {
            return List.<EventLoop>of().get(0);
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

    @Test
    void aNodeThatHasNotServedYetSaysSo() throws Exception {
        port.open(
                new NamedOperators(),
                new TopicRoutes(
                        port.vertx,
                        new StartingBroker(),
                        port.clusterRpc,
                        new PayloadViews(port.vertx, new StartingBroker(), List::of)));

        for (String path : List.of("retained", "retained?olderSeconds=5", "subscribe?filter=a")) {
            assertThat(port.get("/api/v1/" + path).getString("error"))
                    .as(path)
                    .isEqualTo("this node is not ready; use another node");
        }
    }

    @Test
    void aNodeThatIsNotReadySaysWhatItWaitsFor() throws Exception {
        port.conditions.add(new Health.Condition("replicas", false, "3 of 20 are missing"));
        port.open(
                new NamedOperators(),
                new TopicRoutes(
                        port.vertx,
                        new StartingBroker(),
                        port.clusterRpc,
                        new PayloadViews(port.vertx, new StartingBroker(), List::of)));

        assertThat(port.get("/api/v1/retained").getString("error"))
                .endsWith("unmet readiness conditions: replicas: 3 of 20 are missing");
    }
}
