package io.covey.management.preview;

import io.covey.admin.Administration;
import io.covey.api.ChangeStatus.NodeError;
import io.covey.api.ConfigurationApi;
import io.covey.api.ConfigurationApi.ChangeEffect;
import io.covey.api.ConfigurationApi.NodePreview;
import io.covey.api.ConfigurationApi.PreviewRequest;
import io.covey.api.ConfigurationApi.ProposedChange;
import io.covey.api.ConfigurationApi.Release;
import io.covey.api.Missing;
import io.covey.api.binding.OmitIfNull;
import io.covey.api.confirm.Effect;
import io.covey.api.confirm.StoredData;
import io.covey.auth.AccessPreview;
import io.covey.auth.AuthenticatorChain;
import io.covey.broker.Node;
import io.covey.bucket.model.FormatVersion;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.management.admin.RunningSettings;
import io.covey.management.confirm.Counts;
import io.covey.management.confirm.PreviewToken;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.ParameterCheck;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.management.query.RunningBroker;
import io.covey.management.retention.RetentionCheck;
import io.covey.management.retention.RetentionKeys;
import io.covey.management.retention.StoredFindings;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.ExpectedNodes;
import io.covey.rpc.RpcMethod;
import io.covey.rpc.RpcResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The route that previews a change. Each node examines its connected clients, and the receiving node also examines the queues. */
public final class PreviewRoutes implements Routes {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.management.PreviewRoutes");
    private static final RpcMethod<Request, Findings> PREVIEW =
            new RpcMethod<>("preview-change", Request.class, Findings.class);

    private final Vertx vertx;
    private final RunningBroker broker;
    private final ClusterRpc rpc;
    private final ExpectedNodes roster;
    private final Function<ProposedChange, Proposal> prepare;
    private final RetentionCheck retention;

    /** Marks this node's own broadcasts. Names are not guaranteed to be unique. */
    private final String origin = UUID.randomUUID().toString();

    private record Request(String origin, int seconds, ProposedChange change) {}

    /** @param preview null if the node would reject the change, or if it has sent the request */
    private record Findings(
            @OmitIfNull @Nullable NodePreview preview,
            Tally.Counts counts,
            List<String> notEvaluated,
            List<String> warnings,
            @OmitIfNull @Nullable String error,
            @OmitIfNull @Nullable Release release) {
        static Findings none(@Nullable String error) {
            return new Findings(null, new Tally().counts(), List.of(), List.of(), error, null);
        }
    }

    /**
     * What only the receiving node finds.
     *
     * @param changes the {@link RetentionKeys} that differ, with their new values
     */
    private record Stored(StoredFindings findings, Map<String, String> changes, String fingerprint) {}

    /**
     * A preview, with the numbers to which its token binds.
     *
     * @param fingerprint that of the {@link RetentionKeys} after the change, or null if this node would reject it
     */
    record Result(
            ChangeEffect effect, Counts counts, @Nullable String fingerprint) {}

    public PreviewRoutes(
            Vertx vertx,
            RunningBroker broker,
            ClusterRpc rpc,
            ExpectedNodes roster,
            RunningSettings settings,
            Administration state,
            AuthenticatorChain chain,
            RetentionCheck retention) {
        this.vertx = vertx;
        this.broker = broker;
        this.rpc = rpc;
        this.roster = roster;
        this.retention = retention;
        this.prepare = change -> Proposal.of(change, settings, state, chain);
        rpc.on(PREVIEW, (request, answer) -> {
            if (request.origin().equals(origin)) {
                answer.accept(Findings.none(null));
            } else {
                examine(request, null).onSuccess(answer::accept);
            }
        });
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router).on(ConfigurationApi.PREVIEW, this::preview);
    }

    private void preview(PreviewRequest query, Reply<ChangeEffect> reply) {
        ParameterCheck.markDryRun(reply.context());
        ProposedChange change = query.change();
        if (change.equals(new ProposedChange(null, null, null, null, null))) {
            throw new ApiException("the body needs settings, reset, reload, role or user");
        }
        run(change, query.seconds()).map(Result::effect).onComplete(reply::send, reply::fail);
    }

    /** Examines the cluster for at most about this many seconds. Call it on the management event loop. */
    Future<Result> run(ProposedChange change, int seconds) {
        long startMillis = System.currentTimeMillis();
        AtomicReference<@Nullable Stored> stored = new AtomicReference<>();
        Request request = new Request(origin, seconds, change);
        Promise<RpcResult<Findings>> others = Promise.promise();
        boolean isLocal = "local".equals(change.reload());
        if (isLocal) {
            others.complete(new RpcResult<>(List.of(), List.of()));
        } else {
            rpc.ask(PREVIEW, request, 1_000 * seconds + ClusterRpc.TIMEOUT_MILLIS, others::complete);
        }
        return examine(request, stored)
                .compose(own -> others.future().map(answers -> {
                    List<RpcResult.Response<Findings>> all = new ArrayList<>(answers.responses());
                    all.add(0, new RpcResult.Response<>(roster.describe(rpc.nodeName()), own));
                    RpcResult<Findings> result = new RpcResult<>(all, answers.silent());
                    return merge(result, isLocal ? List.of() : roster.down(result), stored.get(), change, startMillis);
                }));
    }

    private static Result merge(
            RpcResult<Findings> result,
            List<String> down,
            @Nullable Stored stored,
            ProposedChange change,
            long startMillis) {
        Tally total = new Tally();
        List<NodePreview> nodes = new ArrayList<>();
        List<NodeError> failed = new ArrayList<>();
        Set<String> notEvaluated = new TreeSet<>();
        Set<String> warnings = new LinkedHashSet<>();
        for (RpcResult.Response<Findings> response : result.responses()) {
            Findings findings = response.body();
            total.add(findings.counts());
            notEvaluated.addAll(findings.notEvaluated());
            warnings.addAll(findings.warnings());
            if (findings.error() != null) {
                failed.add(new NodeError(response.node(), findings.error()));
            } else if (findings.preview() != null) {
                nodes.add(findings.preview());
            }
        }
        Tally.Counts counts = total.counts();
        boolean timedOut = !counts.complete() || !result.silent().isEmpty();
        Release release = result.responses().getFirst().body().release();
        List<StoredData> data = stored == null ? List.of() : stored.findings.stored();
        Counts bound = ChangeBinding.counts(counts, release, data, stored == null ? Map.of() : stored.changes);
        PreviewToken token = PreviewToken.of(ChangeBinding.selection(change), startMillis, bound);
        ChangeEffect effect = new ChangeEffect(
                counts.disconnected(),
                counts.denied(),
                counts.messages(),
                counts.queues(),
                counts.examples(),
                release,
                !timedOut && counts.unknownUsers() == 0,
                timedOut,
                counts.unknownUsers(),
                List.copyOf(notEvaluated),
                List.copyOf(warnings),
                nodes,
                failed,
                Missing.ofNodes(result.silent()).withNodes(down),
                data,
                stored != null && stored.findings.needsConfirmation(),
                stored == null ? null : new Effect(ChangeBinding.shown(bound), token.encode(), null));
        return new Result(effect, bound, stored == null ? null : stored.fingerprint);
    }

    /**
     * Returns a future that never fails.
     *
     * @param stored receives the effect on stored messages; null to examine only this node's connections
     */
    private Future<Findings> examine(Request request, @Nullable AtomicReference<@Nullable Stored> stored) {
        boolean withQueues = stored != null;
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(request.seconds());
        Context context = vertx.getOrCreateContext();
        return vertx.executeBlocking(() -> prepare.apply(request.change()))
                .compose(prepared -> {
                    var proposal = Objects.requireNonNull(prepared);
                    Tally tally = new Tally();
                    ReleaseScan release = withQueues ? releaseScan(context, proposal, deadlineNanos) : null;
                    return Future.join(
                                    release == null
                                            ? Future.succeededFuture()
                                            : release.run().otherwise(failure -> {
                                                tally.markIncomplete();
                                                return null;
                                            }),
                                    examineConnections(context, proposal, deadlineNanos, tally),
                                    stored == null
                                            ? Future.succeededFuture()
                                            : examineStored(context, proposal, request.seconds(), tally)
                                                    .onSuccess(stored::set),
                                    withQueues
                                            ? examineQueues(context, proposal, release, deadlineNanos, tally)
                                            : Future.succeededFuture())
                            .onComplete(done -> proposal.close())
                            .map(done -> new Findings(
                                    new NodePreview(
                                            rpc.nodeName(),
                                            proposal.changed(),
                                            proposal.after().restartRequired()),
                                    tally.counts(),
                                    proposal.notEvaluated(),
                                    proposal.warnings(),
                                    null,
                                    release == null ? null : release.found()));
                })
                .otherwise(failure -> {
                    if (!(failure instanceof ConfigurationException)) {
                        LOG.error("a preview failed with an internal error", failure);
                    }
                    return Findings.none(String.valueOf(failure.getMessage()));
                });
    }

    private Future<Stored> examineStored(Context context, Proposal proposal, int seconds, Tally tally) {
        Configuration after = proposal.after().applicable();
        return Future.fromCompletionStage(retention.run(proposal.before(), after, seconds), context)
                .map(found -> {
                    tally.add(found);
                    return new Stored(
                            found, RetentionKeys.changes(proposal.before(), after), RetentionKeys.fingerprint(after));
                });
    }

    private @Nullable ReleaseScan releaseScan(Context context, Proposal proposal, long deadlineNanos) {
        Node node = broker.serving();
        return node != null
                        && proposal.mayGrant()
                        && node.state().members().formatVersion() >= FormatVersion.READ_SCOPES
                ? new ReleaseScan(context, node, proposal.access(), deadlineNanos)
                : null;
    }

    private Future<?> examineConnections(Context context, Proposal proposal, long deadlineNanos, Tally tally) {
        AccessPreview access = proposal.access();
        Node node = broker.serving();
        if (!proposal.affectsClients() || node == null) {
            return Future.succeededFuture();
        }
        CompletableFuture<Boolean> visited = new CompletableFuture<>();
        node.visitClients(
                (clientId, credential, subscriptions) -> {
                    if (System.nanoTime() - deadlineNanos > 0) {
                        tally.markIncomplete();
                    } else {
                        tally.addClient(clientId, access.ofConnection(credential, subscriptions));
                    }
                },
                () -> visited.complete(true));
        return untilDeadline(context, visited, deadlineNanos, tally);
    }

    private Future<?> examineQueues(
            Context context, Proposal proposal, @Nullable ReleaseScan release, long deadlineNanos, Tally tally) {
        if (!proposal.mayDeny() && release == null) {
            return Future.succeededFuture();
        }
        Node node = broker.serving();
        if (node == null) {
            tally.markIncomplete();
            return Future.succeededFuture();
        }
        CompletableFuture<Boolean> scanned = new CompletableFuture<>();
        new QueueScan(context, node, proposal.mayDeny() ? proposal.access() : null, release, deadlineNanos, tally)
                .run()
                .onSuccess(done -> scanned.complete(true));
        return untilDeadline(context, scanned, deadlineNanos, tally);
    }

    /** A node that leaves the cluster during a scan never finishes it. */
    private static Future<?> untilDeadline(
            Context context, CompletableFuture<Boolean> scan, long deadlineNanos, Tally tally) {
        long nanos = deadlineNanos - System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
        return Future.fromCompletionStage(scan.completeOnTimeout(false, nanos, TimeUnit.NANOSECONDS), context)
                .onSuccess(finished -> {
                    if (!finished) {
                        tally.markIncomplete();
                    }
                });
    }
}
