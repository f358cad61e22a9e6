package io.covey.management.tenants;

import io.covey.api.Missing;
import io.covey.api.TenantsApi;
import io.covey.broker.Node;
import io.covey.broker.query.QueryCallback;
import io.covey.broker.query.QueryPage;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.model.SessionKind;
import io.covey.management.http.Reply;
import io.covey.management.query.IdPattern;
import io.covey.management.query.RunningBroker;
import io.covey.protocol.topic.Namespace;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Moves one page of sessions into a tenant, concurrently. Its state is confined to the management event loop. */
final class AdoptionPage implements QueryCallback<Result.SessionSummary> {
    /** Each move holds up to 1 MiB of messages. */
    private static final int SESSIONS_MAX = 32;

    private static final int SEARCH_MILLIS_MAX = 5_000;

    private final Node node;
    private final Namespace tenant;
    private final IdPattern pattern;
    private final Reply<TenantsApi.SessionsAdopted> reply;
    private final Context own;
    private final Map<String, String> failed = new TreeMap<>();

    AdoptionPage(Node node, Namespace tenant, IdPattern pattern, Reply<TenantsApi.SessionsAdopted> reply) {
        this.pattern = pattern;
        this.node = node;
        this.tenant = tenant;
        this.reply = reply;
        this.own = reply.context().vertx().getOrCreateContext();
    }

    void begin(String after) {
        node.findClients(
                new SessionFilter(pattern.glob(), List.of(), SessionFilter.ConnectionState.ANY, false, false, 0),
                after,
                SESSIONS_MAX,
                SEARCH_MILLIS_MAX,
                this);
    }

    @Override
    public void found(QueryPage<Result.SessionSummary> page) {
        own.runOnContext(back -> {
            List<Future<Void>> moves = page.first().stream()
                    .map(Result.SessionSummary::clientId)
                    .filter(id -> !Namespace.isScoped(id) && SessionKind.of(id) == SessionKind.CLIENT)
                    .filter(pattern::matches)
                    .map(this::move)
                    .toList();
            Future.all(moves)
                    .onSuccess(all -> reply.send(new TenantsApi.SessionsAdopted(
                            moves.size() - failed.size(), failed, page.next(), Missing.ofPartitions(page.missing()))));
        });
    }

    private Future<Void> move(String clientId) {
        Promise<Void> done = Promise.promise();
        node.adoptSession(
                clientId,
                tenant,
                failure -> own.runOnContext(back -> {
                    if (!failure.isEmpty()) {
                        failed.put(clientId, failure);
                    }
                    done.complete();
                }));
        return done.future();
    }

    @Override
    public void unavailable(String reason) {
        own.runOnContext(back -> reply.error(RunningBroker.UNAVAILABLE, reason));
    }
}
