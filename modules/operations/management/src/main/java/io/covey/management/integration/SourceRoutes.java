package io.covey.management.integration;

import io.covey.api.SourcesApi;
import io.covey.api.SourcesApi.RemovedSource;
import io.covey.api.SourcesApi.SourceDetails;
import io.covey.api.SourcesApi.SourceList;
import io.covey.api.SourcesApi.SourcePath;
import io.covey.api.health.HealthFinding;
import io.covey.api.verdict.ComponentFindings;
import io.covey.config.SourceKeys;
import io.covey.management.access.AccessGuard;
import io.covey.management.admin.OverrideRoutes;
import io.covey.management.audit.AuditLog;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.management.integration.SourceViews.SourceReport;
import io.covey.management.query.FindingSource;
import io.covey.management.query.RunningBroker;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.ExpectedNodes;
import io.covey.rpc.RpcMethod;
import io.covey.source.Sources;
import io.covey.source.log.RecordLog;
import io.vertx.core.Future;
import io.vertx.ext.web.Router;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The routes that show the sources of the cluster, pause them, and handle their dead letters. */
public final class SourceRoutes implements Routes, FindingSource {

    private static final RpcMethod<ReportRequest, Reports> SOURCES =
            new RpcMethod<>("sources", ReportRequest.class, Reports.class);
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;

    private final ClusterRpc clusterRpc;
    private final ExpectedNodes roster;
    private final Sources sources;
    private final @Nullable OverrideRoutes settings;

    /** @param name the source to report in detail, or null for all sources */
    private record ReportRequest(@Nullable String name) {}

    private record Reports(List<SourceReport> sources) {}

    /** @param settings applies pause and resume; null if this node's settings cannot change at runtime */
    public SourceRoutes(
            ClusterRpc clusterRpc, ExpectedNodes roster, Sources sources, @Nullable OverrideRoutes settings) {

        this.clusterRpc = clusterRpc;
        this.roster = roster;
        this.sources = sources;
        this.settings = settings;
        clusterRpc.on(SOURCES, (request, reply) -> reply.accept(report(request.name())));
    }

    @Override
    public void mount(Router router) {
        ApiRouter api = new ApiRouter(router)
                .on(SourcesApi.LIST, this::list)
                .on(SourcesApi.SHOW, this::show)
                .on(SourcesApi.CONTINUE, this::continueFrom);
        OverrideRoutes changeable = settings;
        if (changeable != null) {
            api.on(SourcesApi.PAUSE, (path, reply) -> changeable.change(reply, paused(path.name(), true)))
                    .on(SourcesApi.RESUME, (path, reply) -> changeable.change(reply, paused(path.name(), false)));
        }
    }

    private Reports report(@Nullable String name) {
        return new Reports(sources.status().stream()
                .filter(status -> name == null || name.equals(status.name()))
                .map(status -> SourceViews.report(clusterRpc.nodeName(), status, name != null))
                .toList());
    }

    private void query(Reply<?> reply, @Nullable String name, Consumer<NodeReports<SourceReport>> then) {
        clusterRpc.query(
                SOURCES,
                new ReportRequest(name),
                NodeReports.collect(
                        reply,
                        roster,
                        Reports::sources,
                        report -> report.summary().name(),
                        then));
    }

    private void list(Reply<SourceList> reply) {
        query(reply, null, all -> {
            Map<String, List<SourceReport>> reports = all.byName();
            reply.send(new SourceList(
                    reports.values().stream()
                            .map(each -> SourceViews.merge(each, all.nodes(), AccessGuard.mayOperate(reply.context())))
                            .toList(),
                    sources.orphans().entrySet().stream()
                            .filter(orphan -> !reports.containsKey(orphan.getKey()))
                            .map(orphan -> new RemovedSource(orphan.getKey(), orphan.getValue()))
                            .toList(),
                    all.missing()));
        });
    }

    private void show(SourcePath path, Reply<SourceDetails> reply) {
        query(reply, path.name(), all -> {
            List<SourceReport> reports = all.byName().get(path.name());
            if (reports == null) {
                reply.error(NOT_FOUND, "no responding node has a source named '" + path.name() + "'");
            } else {
                reply.send(SourceViews.detail(
                        reports, all.nodes(), all.missing(), AccessGuard.mayOperate(reply.context())));
            }
        });
    }

    private void continueFrom(SourcesApi.ContinueRequest request, Reply<SourcesApi.SourceContinued> reply) {
        requireConfigured(request.name());
        RecordLog.ContinueFrom choice =
                RecordLog.ContinueFrom.valueOf(request.from().toUpperCase(Locale.ROOT));
        reply.context()
                .vertx()
                .executeBlocking(() -> sources.continueFrom(request.name(), choice), false)
                .onSuccess(partitions -> {
                    AuditLog.setWhat(
                            reply.context(), partitions.size() + " partitions continue from " + request.from());
                    reply.send(new SourcesApi.SourceContinued(partitions));
                })
                .onFailure(failure -> {
                    if (failure instanceof IllegalArgumentException) {
                        reply.error(CONFLICT, String.valueOf(failure.getMessage()));
                    } else if (failure instanceof IllegalStateException) {
                        reply.error(RunningBroker.UNAVAILABLE, String.valueOf(failure.getMessage()));
                    } else {
                        reply.fail(failure);
                    }
                });
    }

    private void requireConfigured(String name) {
        if (sources.status().stream().noneMatch(status -> status.name().equals(name))) {
            throw new ApiException(NOT_FOUND, "this node has no source named '" + name + "'");
        }
    }

    private Map<String, String> paused(String name, boolean paused) {
        requireConfigured(name);
        return Map.of(SourceKeys.PAUSED.named(name).name(), Boolean.toString(paused));
    }

    @Override
    public Future<List<HealthFinding>> findings() {
        return Future.future(done -> clusterRpc.query(SOURCES, new ReportRequest(null), result -> {
            NodeReports<SourceReport> all = NodeReports.of(
                    result, roster, Reports::sources, report -> report.summary().name());
            done.complete(all.byName().values().stream()
                    .map(each -> SourceViews.merge(each, all.nodes(), false))
                    .flatMap(each -> ComponentFindings.of(each).stream())
                    .toList());
        }));
    }
}
