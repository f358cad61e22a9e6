package io.covey.management.migration;

import io.covey.api.migration.MigrationApi;
import io.covey.api.migration.MigrationApi.Migrated;
import io.covey.api.migration.MigrationApi.MigrationItem;
import io.covey.api.migration.MigrationApi.MigrationOutcome;
import io.covey.api.migration.MigrationApi.MigrationRequest;
import io.covey.broker.Node;
import io.covey.broker.migration.ImportBatch;
import io.covey.broker.migration.ImportBatch.Outcome;
import io.covey.management.audit.AuditLog;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.management.query.RunningBroker;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** The route {@code /api/v1/migration}. Confined to the management event loop. */
public final class MigrationRoutes implements Routes {

    private final Vertx vertx;
    private final RunningBroker broker;
    private final UnaryOperator<String> owners;
    private final BooleanSupplier bindsSessions;

    /**
     * @param owners returns the owner for a session of a user name
     * @param bindsSessions returns whether clients prove a user name, to which their sessions then belong
     */
    public MigrationRoutes(
            Vertx vertx, RunningBroker broker, UnaryOperator<String> owners, BooleanSupplier bindsSessions) {
        this.bindsSessions = bindsSessions;
        this.owners = owners;
        this.vertx = vertx;
        this.broker = broker;
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router).on(MigrationApi.IMPORT, this::importItems);
    }

    private void importItems(MigrationRequest request, Reply<Migrated> reply) {
        Node node = broker.requireServing();
        List<MigrationItem> items = request.body().items();
        check(items);
        MigrationItems converter =
                new MigrationItems(broker.operatorLoop().clusterMillis(), owners, bindsSessions.getAsBoolean());
        ImportBatch batch = new ImportBatch(
                UUID.nameUUIDFromBytes(request.body().importId().getBytes(StandardCharsets.UTF_8)),
                items.stream()
                        .map(item -> new ImportBatch.Numbered(item.number(), converter.convert(item)))
                        .toList(),
                request.dryRun());
        AuditLog.setWhat(
                reply.context(),
                (request.dryRun() ? "checks" : "imports") + " the items "
                        + items.getFirst().number() + " to " + items.getLast().number() + " of the migration "
                        + batch.importId());
        run(node, batch)
                .map(outcomes -> new Migrated(
                        outcomes.stream().map(MigrationRoutes::view).toList()))
                .onComplete(reply::send, reply::fail);
    }

    private static boolean isPublish(MigrationItem item) {
        return item.kind().equals("publish");
    }

    private static void check(List<MigrationItem> items) {
        if (items.isEmpty() || items.size() > MigrationApi.ITEMS_MAX) {
            throw new ApiException("items must have 1 to " + MigrationApi.ITEMS_MAX + " elements");
        }
        if (IntStream.range(1, items.size())
                .anyMatch(i -> items.get(i).number() <= items.get(i - 1).number())) {
            throw new ApiException("the numbers of the items must increase");
        }
        // It must follow the routes of the sessions before it.
        if (items.size() > 1 && items.stream().anyMatch(MigrationRoutes::isPublish)) {
            throw new ApiException("an item of the kind publish must be the only one of its request");
        }
    }

    private Future<List<Outcome>> run(Node node, ImportBatch batch) {
        Context own = vertx.getOrCreateContext();
        Promise<List<Outcome>> done = Promise.promise();
        node.importItems(batch, outcomes -> own.runOnContext(back -> done.complete(outcomes)));
        return done.future();
    }

    private static MigrationOutcome view(Outcome outcome) {
        return new MigrationOutcome(
                outcome.status().name().toLowerCase(Locale.ROOT),
                outcome.reason().isEmpty() ? null : outcome.reason());
    }
}
