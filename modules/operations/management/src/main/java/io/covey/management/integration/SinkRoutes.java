package io.covey.management.integration;

import io.covey.api.SinksApi;
import io.covey.api.SinksApi.SinkDetails;
import io.covey.api.SinksApi.SinkList;
import io.covey.api.SinksApi.SinkPath;
import io.covey.api.SinksApi.SinkQueue;
import io.covey.api.SinksApi.SinkSummary;
import io.covey.api.health.HealthFinding;
import io.covey.api.verdict.ComponentFindings;
import io.covey.management.access.AccessGuard;
import io.covey.management.admin.OverrideRoutes;
import io.covey.management.audit.AuditLog;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.management.integration.SinkViews.SinkReport;
import io.covey.management.query.FindingSource;
import io.covey.management.query.RunningBroker;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.ExpectedNodes;
import io.covey.rpc.RpcMethod;
import io.covey.rpc.RpcResult;
import io.covey.sink.Sinks;
import io.vertx.core.Future;
import io.vertx.ext.web.Router;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The routes that show the sinks of the cluster, pause them, and skip their blocked rows. */
public final class SinkRoutes implements Routes, FindingSource {
    private static final RpcMethod<ReportRequest, Reports> SINKS =
            new RpcMethod<>("sinks", ReportRequest.class, Reports.class);
    private static final RpcMethod<SinksApi.SkipRequest, Skipped> SKIP =
            new RpcMethod<>("sink-skip", SinksApi.SkipRequest.class, Skipped.class);
    private static final int NOT_FOUND = 404;

    private final RunningBroker broker;
    private final ClusterRpc clusterRpc;
    private final ExpectedNodes roster;
    private final Sinks sinks;
    private final @Nullable OverrideRoutes settings;

    /** @param name the sink to report in detail, or null for all sinks */
    private record ReportRequest(@Nullable String name) {}

    private record Reports(List<SinkReport> sinks) {}

    private record Skipped(boolean found) {}

    /** @param settings applies pause and resume; null if this node's settings cannot change at runtime */
    public SinkRoutes(
            RunningBroker broker,
            ClusterRpc clusterRpc,
            ExpectedNodes roster,
            Sinks sinks,
            @Nullable OverrideRoutes settings) {
        this.broker = broker;
        this.clusterRpc = clusterRpc;
        this.roster = roster;
        this.sinks = sinks;
        this.settings = settings;
        clusterRpc.on(SINKS, (request, reply) -> reply.accept(report(request.name())));
        clusterRpc.on(SKIP, (request, reply) -> reply.accept(new Skipped(sinks.skip(request.name(), request.row()))));
    }

    @Override
    public void mount(Router router) {
        ApiRouter api = new ApiRouter(router)
                .on(SinksApi.LIST, this::list)
                .on(SinksApi.SHOW, this::show)
                .on(SinksApi.SKIP, this::skip);
        OverrideRoutes changeable = settings;
        if (changeable != null) {
            api.on(SinksApi.PAUSE, (path, reply) -> changeable.change(reply, paused(path.name(), true)))
                    .on(SinksApi.RESUME, (path, reply) -> changeable.change(reply, paused(path.name(), false)));
        }
    }

    private Reports report(@Nullable String name) {
        return new Reports(sinks.status().stream()
                .filter(status -> name == null || name.equals(status.name()))
                .map(status -> SinkViews.report(clusterRpc.nodeName(), status, name != null, clusterMillis()))
                .toList());
    }

    private long clusterMillis() {
        return broker.operatorLoop().clusterMillis();
    }

    private void query(Reply<?> reply, @Nullable String name, Consumer<NodeReports<SinkReport>> then) {
        clusterRpc.query(
                SINKS,
                new ReportRequest(name),
                NodeReports.collect(
                        reply,
                        roster,
                        Reports::sinks,
                        report -> report.backlog().name(),
                        then));
    }

    private void list(Reply<SinkList> reply) {
        query(reply, null, all -> {
            Map<String, List<SinkReport>> reports = all.byName();
            List<SinkSummary> configured = reports.values().stream()
                    .map(each -> SinkViews.merge(each, all.nodes(), AccessGuard.mayOperate(reply.context())))
                    .toList();
            List<SinkQueue> removed = new ArrayList<>();
            new TreeMap<>(sinks.orphans()).forEach((name, backlog) -> {
                if (!reports.containsKey(name)) {
                    removed.add(SinkViews.backlog(name, backlog));
                }
            });
            reply.send(new SinkList(configured, removed, all.missing()));
        });
    }

    private void show(SinkPath path, Reply<SinkDetails> reply) {
        String name = path.name();
        query(reply, name, all -> {
            List<SinkReport> reports = all.byName().get(name);
            if (reports == null) {
                reply.error(NOT_FOUND, "no responding node has a sink named '" + name + "'");
            } else {
                reply.send(
                        SinkViews.detail(reports, all.nodes(), all.missing(), AccessGuard.mayOperate(reply.context())));
            }
        });
    }

    private void skip(SinksApi.SkipRequest request, Reply<SinksApi.Skipping> reply) {
        AuditLog.setWhat(reply.context(), "skips row " + request.row());
        clusterRpc.ask(SKIP, request, replies -> {
            for (RpcResult.Response<Skipped> each : replies.responses()) {
                if (each.body().found()) {
                    reply.send(new SinksApi.Skipping(each.node()));
                    return;
                }
            }
            if (replies.silent().isEmpty()) {
                reply.error(NOT_FOUND, "the row '" + request.row() + "' blocks no queue of the sink " + request.name());
            } else {
                reply.error(RunningBroker.UNAVAILABLE, "nodes did not respond: " + String.join(", ", replies.silent()));
            }
        });
    }

    private Map<String, String> paused(String name, boolean paused) {
        if (sinks.status(name) == null) {
            throw new ApiException(NOT_FOUND, "this node has no sink named '" + name + "'");
        }
        return Map.of("sinks." + name + ".paused", Boolean.toString(paused));
    }

    @Override
    public Future<List<HealthFinding>> findings() {
        return Future.future(done -> clusterRpc.query(SINKS, new ReportRequest(null), result -> {
            NodeReports<SinkReport> all = NodeReports.of(
                    result, roster, Reports::sinks, report -> report.backlog().name());
            done.complete(all.byName().values().stream()
                    .map(each -> SinkViews.merge(each, all.nodes(), false))
                    .flatMap(each -> ComponentFindings.of(each).stream())
                    .toList());
        }));
    }
}
