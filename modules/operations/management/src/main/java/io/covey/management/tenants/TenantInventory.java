package io.covey.management.tenants;

import io.covey.api.confirm.Effect;
import io.covey.broker.Node;
import io.covey.bucket.command.DeclaredGroupsQuery;
import io.covey.bucket.command.DelayedQuery;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.deadletter.DeniedQueue;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.tenant.SharedBacklog;
import io.covey.management.confirm.Counts;
import io.covey.management.confirm.Page;
import io.covey.management.confirm.Scan;
import io.covey.protocol.Message;
import io.covey.protocol.topic.Namespace;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Counts the data that the deletion of a tenant removes. Confined to the management event loop. */
record TenantInventory(Node node, Namespace tenant, Scan scan) {

    private static final int PAGE_MILLIS_MAX = 3_000;
    private static final int GROUPS_MAX = 1_000;

    Future<?> count(Counts counts) {
        List.of(Effect.SESSIONS, Effect.MESSAGES, Effect.RETAINED, Effect.DELAYED, Effect.DEAD_LETTERS)
                .forEach(kind -> counts.add(kind, 0));
        List<Future<?>> parts = new ArrayList<>();
        for (String prefix : tenant.prefixes()) {
            parts.add(countSessions(prefix + "*", session -> {
                counts.add(Effect.SESSIONS, 1);
                counts.add(Effect.MESSAGES, session.queueMessages());
            }));
            parts.add(scan.forEach(
                    after -> Page.<Message>read(
                            answer -> node.listRetained(prefix + "#", message -> true, after, Page.ITEMS_MAX, answer)),
                    message -> counts.add(Effect.RETAINED, 1)));
        }
        parts.add(countSessions(SessionKind.SINK_QUEUE.clientId("*"), queue -> {
            String group = GroupDeclaration.groupOfDeadLetters(queue.clientId());
            String owner = group == null ? SharedBacklog.tenantOfDeferred(queue.clientId()) : Namespace.tenantOf(group);
            if (owner.equals(tenant.tenant())) {
                counts.add(group == null ? Effect.MESSAGES : Effect.DEAD_LETTERS, queue.queueMessages());
            } else if (DeniedQueue.isOf(tenant, queue.clientId())) {
                counts.add(Effect.DEAD_LETTERS, queue.queueMessages());
            }
        }));
        parts.add(scan.forEach(
                after -> Page.<DelayedQuery.Item>read(answer -> node.delayed()
                        .list(
                                new DelayedQuery("", ""),
                                item -> tenant.owns(item.topic()),
                                after,
                                Page.ITEMS_MAX,
                                answer::found)),
                item -> counts.add(Effect.DELAYED, 1)));
        parts.add(scan.forEach(
                after -> Page.<DeclaredGroupsQuery.Item>read(
                        answer -> node.ranking().rank(new DeclaredGroupsQuery(), GROUPS_MAX, answer::found)),
                group -> counts.add(
                        Effect.MESSAGES,
                        Namespace.tenantOf(group.filter()).equals(tenant.tenant())
                                ? group.size().messages() + group.size().lent()
                                : 0)));
        parts.add(scan.forEach(
                after -> Page.<Long>read(answer -> node.tenantDeletion().countHistory(tenant.tenant(), answer::found)),
                messages -> {
                    if (messages > 0) {
                        counts.add(Effect.HISTORY, messages);
                    }
                }));
        return Future.all(parts);
    }

    private Future<?> countSessions(String pattern, Consumer<Result.SessionSummary> count) {
        SessionFilter filter =
                new SessionFilter(pattern, List.of(), SessionFilter.ConnectionState.ANY, false, false, 0);
        return scan.forEach(
                after -> Page.<Result.SessionSummary>read(
                        answer -> node.findClients(filter, after, Page.ITEMS_MAX, PAGE_MILLIS_MAX, answer)),
                count);
    }
}
