package io.covey.management.cluster;

import io.covey.api.ClusterApi;
import io.covey.api.ClusterApi.DrainProgress;
import io.covey.management.http.ApiRouter;
import io.vertx.ext.web.Router;

/** The routes that start a drain and report its progress. {@code AccessGuard} authorizes the requests. */
public final class DrainRoutes {

    private DrainRoutes() {}

    public static void mount(Router router, Drain drain) {
        new ApiRouter(router)
                .on(ClusterApi.DRAIN_PROGRESS, reply -> reply.send(describe(drain.drainProgress())))
                .on(ClusterApi.DRAIN, (request, reply) -> reply.send(describe(drain.drain(request.deadline()))));
    }

    private static DrainProgress describe(Drain.Progress progress) {
        return new DrainProgress(
                progress.state(),
                progress.detail(),
                progress.connections(),
                progress.partitions(),
                progress.secondsLeft());
    }
}
