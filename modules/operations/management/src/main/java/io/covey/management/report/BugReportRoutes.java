package io.covey.management.report;

import io.covey.api.ClusterApi;
import io.covey.api.ClusterApi.BugReportIndex;
import io.covey.api.ClusterApi.ClusterStatus;
import io.covey.management.access.AccessGuard;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Responses;
import io.covey.management.http.Routes;
import io.covey.management.report.NodeFiles.Part;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.ExpectedNodes;
import io.covey.rpc.RpcMethod;
import io.covey.rpc.RpcMethod.Empty;
import io.covey.rpc.RpcResult;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The route that writes a bug report for the whole cluster. It always has this node's files, even if the node cannot
 * query the others. Confined to the management event loop.
 */
public final class BugReportRoutes implements Routes {
    private static final RpcMethod<Empty, Part> FILES = new RpcMethod<>("bug-report", Empty.class, Part.class);
    private static final int RPC_MILLIS = NodeFiles.TIMEOUT_MILLIS + 2_000;

    /** The timeout of a request runs on an event loop that may hang. */
    private static final int WAIT_MILLIS = RPC_MILLIS + 1_000;

    private static final String STATUS_FILE = "status.json";
    private static final int OK = 200;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.management.BugReportRoutes");

    private final Vertx vertx;
    private final ClusterRpc rpc;
    private final ExpectedNodes roster;
    private final NodeFiles files;
    private final Supplier<Future<ClusterStatus>> status;
    private boolean busy;

    public BugReportRoutes(
            Vertx vertx,
            ClusterRpc rpc,
            ExpectedNodes roster,
            NodeFiles files,
            Supplier<Future<ClusterStatus>> status) {
        this.vertx = vertx;
        this.rpc = rpc;
        this.roster = roster;
        this.files = files;
        this.status = status;
        rpc.on(
                FILES,
                (request, respond) -> own().onSuccess(respond::accept)
                        .onFailure(bug -> LOG.error("failed to collect the files of a bug report", bug)));
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router).on(ClusterApi.BUG_REPORT, reply -> write(reply.context()));
    }

    private Future<Part> own() {
        return Future.fromCompletionStage(files.collect(), vertx.getOrCreateContext());
    }

    private void write(RoutingContext context) {
        AccessGuard.requireSupport(context, "a bug report contains the logs of all nodes");

        if (busy) {
            throw new ApiException(
                    TOO_MANY_REQUESTS, "this node is already collecting a bug report; retry in a few seconds");
        }
        busy = true;
        Future<ClusterStatus> verdict =
                Future.succeededFuture().compose(start -> status.get()).timeout(WAIT_MILLIS, TimeUnit.MILLISECONDS);
        Future<RpcResult<Part>> all = Future.<RpcResult<Part>>future(
                        done -> rpc.ask(FILES, RpcMethod.EMPTY, RPC_MILLIS, done::complete))
                .timeout(WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .otherwise(new RpcResult<>(List.of(), List.of()))
                .compose(this::withOwn);
        Future.join(verdict, all)
                .transform(joined -> all)
                .compose(parts -> {
                    List<String> silent = Stream.concat(parts.silent().stream(), roster.down(parts).stream())
                            .sorted()
                            .toList();
                    return Future.fromCompletionStage(
                            CompletableFuture.supplyAsync(
                                    () -> archive(parts, silent, verdict.result()), NodeFiles::runOnNewThread),
                            vertx.getOrCreateContext());
                })
                .onComplete(ended -> busy = false)
                .onComplete(
                        archive -> {
                            context.response()
                                    .putHeader("content-disposition", "attachment; filename=covey-bug-report.zip");
                            Responses.send(context, OK, "application/zip", archive);
                        },
                        context::fail);
    }

    /** Adds this node's files if it has not responded to its own request. */
    private Future<RpcResult<Part>> withOwn(RpcResult<Part> parts) {
        String name = rpc.nodeName();
        if (parts.responses().stream().anyMatch(each -> each.node().equals(name))) {
            return Future.succeededFuture(parts);
        }
        return own().map(part -> new RpcResult<>(
                Stream.concat(
                                parts.responses().stream(),
                                Stream.of(new RpcResult.Response<>(roster.describe(name), part)))
                        .toList(),
                parts.silent().stream().filter(each -> !each.equals(name)).toList()));
    }

    private byte[] archive(RpcResult<Part> parts, List<String> silent, @Nullable ClusterStatus verdict) {
        List<RpcResult.Response<Part>> nodes = parts.responses().stream()
                .sorted(Comparator.comparing(RpcResult.Response::node))
                .toList();
        List<String> gaps = new ArrayList<>(verdict == null ? List.of(STATUS_FILE + ": unavailable") : List.of());
        nodes.forEach(each -> each.body().gaps().forEach(gap -> gaps.add(each.node() + "/" + gap)));
        BugReportIndex index = new BugReportIndex(
                Instant.now(),
                rpc.nodeName(),
                nodes.stream().map(RpcResult.Response::node).toList(),
                silent,
                gaps);
        ReportArchive archive = new ReportArchive();
        archive.add(ClusterApi.BUG_REPORT_INDEX, NodeFiles.json(index));
        if (verdict != null) {
            archive.add(STATUS_FILE, files.secrets().maskIn(NodeFiles.json(verdict)));
        }
        nodes.forEach(each -> archive.addNode(
                each.node(), Base64.getDecoder().decode(each.body().archive())));
        return archive.finish();
    }
}
