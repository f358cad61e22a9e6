package io.covey.management.clients;

import io.covey.api.SessionsApi;
import io.covey.api.SessionsApi.ImportedLine;
import io.covey.api.SessionsApi.SessionCreated;
import io.covey.api.SessionsApi.SessionCreation;
import io.covey.api.SessionsApi.SessionImportRequest;
import io.covey.api.SessionsApi.SessionTemplate;
import io.covey.api.SessionsApi.SessionsImported;
import io.covey.broker.Node;
import io.covey.broker.operator.PreparationOutcome;
import io.covey.broker.operator.PreparationOutcome.Kind;
import io.covey.broker.operator.PreparedSession;
import io.covey.management.audit.AuditLog;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Responses;
import io.covey.management.http.Routes;
import io.covey.management.query.RunningBroker;
import io.covey.management.query.TenantParameter;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/** The routes that create sessions before their clients' first connections. Confined to the management event loop. */
final class PreparationRoutes implements Routes {
    /** The maximum number of listed lines per outcome. */
    static final int LISTED_MAX = 1_000;

    private static final int LISTED_ID_CHARS_MAX = 256;
    private static final SessionTemplate NO_DEFAULTS = new SessionTemplate(null, null, null, null, null, null);
    private static final long KEEP_ALIVE_MILLIS = 2_000;
    private static final int BAD_REQUEST = 400;
    private static final int CONFLICT = 409;

    private final Vertx vertx;
    private final RunningBroker broker;
    private final BooleanSupplier bindsSessions;

    /** A node runs one import at a time, because each holds its whole file in memory. */
    private boolean importing;

    /** @param bindsSessions returns whether clients prove a user name, to which their sessions then belong */
    PreparationRoutes(Vertx vertx, RunningBroker broker, BooleanSupplier bindsSessions) {
        this.bindsSessions = bindsSessions;
        this.vertx = vertx;
        this.broker = broker;
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router).on(SessionsApi.CREATE, this::create).on(SessionsApi.IMPORT, this::importFile);
    }

    private void create(SessionCreation request, Reply<SessionCreated> reply) {
        PreparedSession session =
                SessionFile.session(request.clientId(), request.session(), bindsSessions.getAsBoolean());
        AuditLog.setWhat(reply.context(), "creates the session of " + session.clientId());
        prepare(broker.requireServing(), List.of(session), false).onSuccess(outcomes -> {
            PreparationOutcome outcome = outcomes.get(0);
            switch (outcome.kind()) {
                case CREATED, EXISTS ->
                    reply.send(new SessionCreated(session.clientId(), outcome.kind() == Kind.CREATED));
                case INVALID -> reply.error(BAD_REQUEST, outcome.reason());
                case DIFFERS, REJECTED -> reply.error(CONFLICT, outcome.reason());
                case UNCONFIRMED -> reply.error(RunningBroker.UNAVAILABLE, outcome.reason());
            }
        });
    }

    private Future<List<PreparationOutcome>> prepare(Node node, List<PreparedSession> sessions, boolean dryRun) {
        Context own = vertx.getOrCreateContext();
        Promise<List<PreparationOutcome>> done = Promise.promise();
        node.prepareSessions(sessions, dryRun, outcomes -> own.runOnContext(back -> done.complete(outcomes)));
        return done.future();
    }

    private void importFile(SessionImportRequest request, Reply<SessionsImported> reply) {
        SessionTemplate defaults = Objects.requireNonNullElse(request.body().defaults(), NO_DEFAULTS);
        TenantParameter.namespace(defaults.tenant()); // an invalid name fails the request, not each line
        Node node = broker.requireServing();
        if (importing) {
            throw new ApiException(CONFLICT, "this node is importing another file of sessions; retry later");
        }
        importing = true;
        vertx.executeBlocking(
                        () -> SessionFile.parse(request.body().file(), defaults, bindsSessions.getAsBoolean()), false)
                .compose(file -> run(node, file, request.dryRun(), reply))
                .andThen(finished -> importing = false)
                .onSuccess(result -> {
                    AuditLog.setWhat(
                            reply.context(),
                            "imports sessions, and creates " + (result.dryRun() ? 0 : result.created()));
                    reply.send(result);
                })
                .onFailure(reply::fail);
    }

    private Future<SessionsImported> run(Node node, SessionFile file, boolean dryRun, Reply<SessionsImported> reply) {
        Responses.keepAlive(reply.context(), KEEP_ALIVE_MILLIS);
        List<PreparedSession> sessions = file.lines.stream()
                .map(SessionFile.Line::session)
                .filter(Objects::nonNull)
                .toList();
        return prepare(node, sessions, dryRun).map(outcomes -> report(file, outcomes, dryRun));
    }

    /** Builds the response from the outcomes of the file's valid lines. */
    static SessionsImported report(SessionFile file, List<PreparationOutcome> outcomes, boolean dryRun) {
        Iterator<PreparationOutcome> next = outcomes.iterator();
        Map<String, Long> counts = new HashMap<>();
        List<ImportedLine> listed = new ArrayList<>();
        for (SessionFile.Line line : file.lines) {
            PreparationOutcome outcome =
                    line.session() == null ? new PreparationOutcome(Kind.INVALID, line.problem()) : next.next();
            String word = word(outcome.kind());
            if (counts.merge(word, 1L, Long::sum) <= LISTED_MAX && outcome.kind() != Kind.CREATED) {
                String id =
                        line.clientId().substring(0, Math.min(line.clientId().length(), LISTED_ID_CHARS_MAX));
                listed.add(new ImportedLine(line.number(), id, word, outcome.reason()));
            }
        }
        return new SessionsImported(
                counts.getOrDefault(word(Kind.CREATED), 0L),
                counts.getOrDefault(word(Kind.EXISTS), 0L),
                counts.getOrDefault(word(Kind.DIFFERS), 0L),
                counts.getOrDefault(word(Kind.REJECTED), 0L),
                counts.getOrDefault(word(Kind.UNCONFIRMED), 0L),
                listed,
                List.copyOf(file.warnings),
                dryRun);
    }

    private static String word(Kind kind) {
        return switch (kind) {
            case CREATED -> "created";
            case EXISTS -> "skipped";
            case DIFFERS -> "differing";
            case INVALID, REJECTED -> "rejected";
            case UNCONFIRMED -> "unconfirmed";
        };
    }
}
