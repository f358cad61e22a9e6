package io.covey.management;

import io.covey.broker.rpc.RpcHandler;
import io.covey.broker.rpc.ScatterGatherResult;
import io.covey.rpc.ClusterRpc;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A cluster of one node, which answers its own questions, and perhaps of some that are silent. */
final class LonelyCluster implements ClusterRpc.Transport {
    private static final long SELF = 1;

    private final List<Long> silent;
    private @Nullable RpcHandler respondent;

    LonelyCluster(Long... silent) {
        this.silent = List.of(silent);
    }

    /** Questions that this cluster answers. */
    static ClusterRpc clusterRpc(Vertx vertx, Long... silent) {
        LonelyCluster cluster = new LonelyCluster(silent);
        ClusterRpc clusterRpc = new ClusterRpc(vertx, "kitchen", cluster);
        cluster.respondent = clusterRpc;
        return clusterRpc;
    }

    @Override
    public void ask(@Nullable Long node, byte[] question, int millisMax, Consumer<ScatterGatherResult> done) {
        if (respondent != null) {
            respondent.answer(question, text -> done.accept(new ScatterGatherResult(Map.of(SELF, text), silent)));
        }
    }
}
