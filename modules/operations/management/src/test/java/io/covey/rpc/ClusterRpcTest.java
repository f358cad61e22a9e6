package io.covey.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterRpcTest {
    @Test
    void aStartingNodeIsNamedByItsMembershipBeforeItResponds() {
        Vertx vertx = Vertx.vertx();
        try {
            ClusterRpc rpc = new ClusterRpc(vertx, "node1", (node, request, millis, done) -> {});

            rpc.learnNames(List::of, node -> "node" + node);

            assertThat(rpc.name(3)).isEqualTo("node3");
            assertThat(rpc.hasResponded(3)).isFalse();
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().join();
        }
    }
}
