package io.covey.management.rebalance;

import io.covey.api.RebalanceApi;
import io.covey.api.RebalanceApi.RebalanceRequest;
import io.covey.api.RebalanceApi.RebalanceStatus;
import io.covey.config.ClusterKeys;
import io.covey.config.Configuration;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.management.query.RunningBroker;
import io.covey.observability.Health;
import io.covey.observability.Meters;
import io.covey.observability.Metric;
import io.covey.rpc.ClusterRpc;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The routes that start, show and cancel a rebalance. */
public final class RebalanceRoutes implements Routes {
    private static final int CONFLICT = 409;

    private final Rebalancer rebalancer;

    /** Creates the routes, and starts the timer that runs rebalances. */
    public RebalanceRoutes(
            Vertx vertx,
            RunningBroker broker,
            ClusterRpc rpc,
            Health health,
            Meters meters,
            Supplier<Configuration> effective) {
        Configuration configuration = effective.get();
        this.rebalancer = new Rebalancer(
                new LocalParticipant(vertx, broker, rpc, health, meters),
                isAutomatic(configuration),
                configuration.get(ClusterKeys.REBALANCE_RATE));
        meters.counter(
                Metric.CONNECTIONS_REBALANCED); // exported from the start, so that rate() sees the first rebalance
        rpc.on(LocalParticipant.METHOD, rebalancer::handle);
        if (configuration.get(ClusterKeys.ENABLED)) {
            vertx.setPeriodic(Rebalancer.TICK_MILLIS, timer -> {
                Configuration now = effective.get();
                rebalancer.configure(isAutomatic(now), now.get(ClusterKeys.REBALANCE_RATE));
                rebalancer.tick();
            });
        }
    }

    private static boolean isAutomatic(Configuration configuration) {
        return configuration.get(ClusterKeys.REBALANCE).equals("auto");
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router)
                .on(RebalanceApi.STATUS, reply -> rebalancer.status(sending(reply)))
                .on(RebalanceApi.START, this::start)
                .on(RebalanceApi.CANCEL, reply -> rebalancer.cancel(sending(reply)));
    }

    private void start(RebalanceRequest request, Reply<RebalanceStatus> reply) {
        if (request.dryRun()) {
            rebalancer.status(sending(reply));
        } else {
            rebalancer.start(request.rate(), reply::send, reason -> reply.error(CONFLICT, reason));
        }
    }

    private static Consumer<RebalanceStatus> sending(Reply<RebalanceStatus> reply) {
        return status -> {
            if (status.nodes().isEmpty()) {
                reply.error(RunningBroker.UNAVAILABLE, "this node is not ready; use another node");
            } else {
                reply.send(status);
            }
        };
    }
}
