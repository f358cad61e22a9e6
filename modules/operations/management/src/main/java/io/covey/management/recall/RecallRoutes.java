package io.covey.management.recall;

import io.covey.api.Missing;
import io.covey.api.SessionsApi;
import io.covey.api.SessionsApi.RecallRequest;
import io.covey.api.SessionsApi.RecallResult;
import io.covey.api.SessionsApi.RecallTarget;
import io.covey.api.SessionsApi.RetainedMatches;
import io.covey.api.confirm.Effect;
import io.covey.broker.Node;
import io.covey.broker.operator.SessionCallback;
import io.covey.broker.operator.SessionReport;
import io.covey.broker.recall.RecallPort;
import io.covey.broker.recall.RecallProgress;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.recall.RecallCounts;
import io.covey.bucket.model.recall.RecallScope;
import io.covey.bucket.model.recall.RecallSelector;
import io.covey.bucket.recall.Recalls;
import io.covey.management.clients.SessionSelector;
import io.covey.management.confirm.Removal;
import io.covey.management.confirm.Scan;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.management.query.IdPattern;
import io.covey.management.query.RunningBroker;
import io.covey.management.query.TenantParameter;
import io.covey.observability.Meters;
import io.covey.observability.Metric;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The route that recalls queued and delayed messages. Confined to the management event loop. */
public final class RecallRoutes implements Routes {
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;
    private static final int TOO_MANY_REQUESTS = 429;

    /** Bounds a response. A confirmed recall ends its slice instead of omitting clients. */
    private static final int SENT_TO_MAX = 100_000;

    /** How often a running recall checks whether its caller has cancelled it. */
    private static final int STEP_MILLIS = 200;

    /** Each of the two rounds of a step can wait for a partition. */
    private static final long STEP_TIMEOUT_MILLIS = 3L * RecallPort.TIMEOUT_MILLIS;

    private final Vertx vertx;
    private final RunningBroker broker;
    private final Meters meters;

    /** @param vertx provides the management event loop */
    public RecallRoutes(Vertx vertx, RunningBroker broker, Meters meters) {
        this.vertx = vertx;
        this.broker = broker;
        this.meters = meters;
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router).on(SessionsApi.RECALL, this::recall);
    }

    private void recall(RecallRequest request, Reply<RecallResult> reply) {
        RecallTarget target = request.target();
        validate(target);
        Namespace namespace = TenantParameter.namespace(target.tenant());
        Node node = broker.requireServing();
        RecallScope scope = scope(request, node.state().members().formatVersion());
        Removal removal = new Removal(
                reply,
                request.confirmation(),
                List.of(request.withSent() ? "recall with sent" : "recall", target),
                describe(target) + (request.withSent() ? ", including the sent ones" : ""),
                broker.clusterMillis(),
                Effect.MESSAGES,
                Effect.DELAYED);
        removal.allowNewMessages(request.withNewMessages());
        String given = target.clientId() == null ? target.match() : target.clientId();
        String clients = given == null ? null : TenantParameter.clientId(namespace, given);
        IdPattern pattern = clients == null
                ? null
                : target.match() == null ? new IdPattern(List.of(clients)) : IdPattern.of(clients);
        Namespace ofMessages = clients == null ? namespace : Namespace.containing(clients);
        RecallSelector messages = new RecallSelector(
                Objects.requireNonNullElse(target.id(), ""),
                target.filter() == null ? "" : scoped(ofMessages, target),
                clients == null ? Objects.requireNonNullElse(target.tenant(), "") : Namespace.tenantOf(clients),
                removal.isDryRun() || removal.sparesNewMessages() ? removal.asOfMillis() : Long.MAX_VALUE);
        RecallProgress start = startOf(removal);
        Run run = new Run(
                node.recalls(),
                new RecallPort.Request(messages, selection(pattern), removal.isDryRun(), scope),
                removal,
                reply);
        removal.keepAlive();
        Future<?> checked = pattern == null || removal.resumesAfter() != null
                ? Future.succeededFuture()
                : target.match() == null
                        ? requireSession(node, Objects.requireNonNull(clients))
                        : SessionSelector.requireUnambiguous(broker, removal, pattern);
        checked.onComplete(valid -> run.step(start), removal::fail);
    }

    private static RecallScope scope(RecallRequest request, int format) {
        if (format >= FormatVersion.RECALL_RULES) {
            return request.withSent() ? RecallScope.WITH_SENT : RecallScope.UNSENT;
        }
        if (request.withSent()) {
            throw new ApiException(
                    CONFLICT, "withSent needs format version " + FormatVersion.RECALL_RULES + "; complete the upgrade");
        }
        return RecallScope.SWEPT;
    }

    /** Fails with status 404 if the client has no session. */
    private Future<?> requireSession(Node node, String clientId) {
        Context own = vertx.getOrCreateContext();
        Promise<Void> checked = Promise.promise();
        node.describe(clientId, new SessionCallback() {
            @Override
            public void found(SessionReport report) {
                own.runOnContext(back -> checked.complete());
            }

            @Override
            public void unknown() {
                own.runOnContext(back -> checked.fail(new ApiException(
                        NOT_FOUND, "the client '" + clientId + "' has no session; nothing was recalled")));
            }

            @Override
            public void unavailable(String reason) {
                own.runOnContext(back -> checked.complete()); // unlike this query, the recall waits for a failover
            }
        });
        return checked.future();
    }

    /** Without the parameter tenant, a filter that names tenants itself is taken as it is. */
    private static String scoped(Namespace namespace, RecallTarget target) {
        String filter = Objects.requireNonNull(target.filter());
        return target.tenant() == null && Namespace.isScoped(filter)
                ? filter
                : TenantParameter.topic(namespace, filter);
    }

    private static void validate(RecallTarget target) {
        if (target.id() == null && target.filter() == null) {
            throw new ApiException("the parameter id or filter is required");
        }
        if (target.clientId() != null && target.match() != null) {
            throw new ApiException("clientId and match cannot be combined");
        }
        String filter = target.filter();
        if (filter != null && (!TopicFilters.isValidFilter(filter) || TopicFilters.isShared(filter))) {
            throw new ApiException(
                    "filter must be a Topic Filter such as firmware/+ or commands/#, without $share, not '" + filter
                            + "'");
        }
    }

    private static SessionSelection selection(@Nullable IdPattern pattern) {
        if (pattern == null) {
            return SessionSelection.ALL;
        }
        String text = pattern.isLiteral()
                ? pattern.glob()
                : pattern.parts().stream()
                        .map(part -> part.replace('*', MaintenanceCommand.Recall.ASTERISK))
                        .collect(Collectors.joining("*"));
        return new SessionSelection(text, !pattern.isLiteral(), SessionSelection.ALSO_CONNECTED);
    }

    private static RecallProgress startOf(Removal removal) {
        String cursor = removal.resumesAfter();
        RecallProgress start = cursor == null
                ? RecallProgress.start(ThreadLocalRandom.current().nextLong())
                : RecallProgress.parse(cursor);
        if (start == null) {
            throw new ApiException("confirm must be effect.confirm or effect.next of this request");
        }
        return start;
    }

    private static String describe(RecallTarget target) {
        return "recalls the messages"
                + (target.id() == null ? "" : " with the id " + target.id())
                + (target.filter() == null ? "" : " to " + target.filter())
                + (target.clientId() == null ? "" : " for " + target.clientId())
                + (target.match() == null ? "" : " for " + target.match())
                + (target.tenant() == null ? "" : " of the tenant " + target.tenant());
    }

    /** One request. */
    private final class Run {
        private final RecallPort port;
        private final RecallPort.Request request;
        private final Removal removal;
        private final Reply<RecallResult> reply;
        private RecallCounts counts = RecallCounts.NONE;
        private final Set<String> sentTo = new TreeSet<>();
        private boolean omitsClients;

        Run(RecallPort port, RecallPort.Request request, Removal removal, Reply<RecallResult> reply) {
            this.port = port;
            this.request = request;
            this.removal = removal;
            this.reply = reply;
        }

        void step(RecallProgress from) {
            Context own = vertx.getOrCreateContext();
            Promise<RecallPort.Outcome> result = Promise.promise();
            port.run(request, from, STEP_MILLIS, outcome -> own.runOnContext(back -> result.complete(outcome)));
            result.future()
                    .timeout(STEP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                    .onComplete(
                            this::proceed,
                            timeout -> removal.fail(new ApiException(
                                    RunningBroker.UNAVAILABLE, "this node has stopped serving; repeat the recall")));
        }

        private void proceed(RecallPort.Outcome outcome) {
            counts = counts.plus(outcome.counts());
            for (String clientId : outcome.sentTo()) {
                if (sentTo.size() < SENT_TO_MAX || removal.isConfirmed()) {
                    sentTo.add(clientId);
                } else {
                    omitsClients |= !sentTo.contains(clientId);
                }
            }
            removal.counts().add(Effect.MESSAGES, outcome.counts().queued());
            removal.counts().add(Effect.DELAYED, outcome.counts().delayed());
            removal.scan()
                    .addMissing(Missing.ofPartitions(
                            outcome.progress().failed().stream().sorted().toList()));
            if (outcome.rejected()) {
                meters.counter(Metric.MANAGEMENT_REFUSED, "recalls").increment();
                removal.finish();
                removal.fail(new ApiException(
                        TOO_MANY_REQUESTS,
                        "a partition has " + Recalls.JOBS_MAX + " unfinished recalls; repeat this one later"));
            } else if (outcome.complete()) {
                new RetainedSearch(broker, request.messages())
                        .run(new Scan(reply.context()))
                        .onComplete(this::respond, removal::fail);
            } else if (removal.scan().isCancelled()
                    || removal.isSliceOver()
                    || (removal.isConfirmed() && sentTo.size() >= SENT_TO_MAX)) {
                removal.leaveRest(outcome.progress().text());
                respond(null);
            } else {
                step(outcome.progress());
            }
        }

        private void respond(@Nullable RetainedMatches retained) {
            reply.send(new RecallResult(
                    removal.isDryRun() ? 0 : counts.queued() + counts.delayed(),
                    counts.sent(),
                    List.copyOf(sentTo),
                    !omitsClients && (request.scope() != RecallScope.SWEPT || counts.sent() == 0),
                    counts.newer(),
                    counts.delayedKept(),
                    counts.skipped(),
                    retained,
                    removal.scan().missing(),
                    removal.finish()));
        }
    }
}
