package io.covey.management.retention;

import io.covey.api.confirm.Effect;
import io.covey.api.confirm.StoredData;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.Result.SessionSummary;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.SessionKind;
import io.covey.config.BridgeKeys;
import io.covey.config.Configuration;
import io.covey.config.MqttKeys;
import io.covey.config.StorageKeys;
import io.covey.management.confirm.Page;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Optional;

/** Counts what a change deletes from the queues of sessions and bridges. Confined to the management event loop. */
final class SessionLosses {
    private static final int PAGE_MILLIS = 2_000;
    private static final SessionFilter QUEUED =
            new SessionFilter("*", List.of(), SessionFilter.ConnectionState.ANY, true, false, 0);

    private final SettingsChange change;
    private final TenantLosses tenants;
    private final StoredFindings findings;
    private final BucketLimits before;
    private final BucketLimits after;
    private final long expirySeconds;
    private final boolean lowersExpiry;
    private final boolean trimsWithheld;
    private final boolean evicts;
    private final Promise<Void> done = Promise.promise();

    SessionLosses(SettingsChange change, TenantLosses tenants) {
        this.change = change;
        this.tenants = tenants;
        this.findings = change.findings();
        this.before = change.environment().limits(change.before());
        this.after = change.environment().limits(change.after());
        this.expirySeconds = change.after().get(MqttKeys.SESSION_EXPIRY_MAX).toSeconds();
        this.lowersExpiry =
                expirySeconds < change.before().get(MqttKeys.SESSION_EXPIRY_MAX).toSeconds();
        this.trimsWithheld = change.trimsExpendable();
        this.evicts = change.evictsQueues();
    }

    Future<?> count() {
        boolean lowersBridge = change.after().names("bridges").stream().anyMatch(this::lowersBridge);
        if (SettingsChange.isLower(before, after)
                || lowersBridge
                || lowersExpiry
                || trimsWithheld
                || tenants.mayEvict()) {
            read("");
        } else {
            done.complete();
        }
        return done.future();
    }

    /** Continues in a callback, because a chain of composed futures would grow with the number of pages. */
    private void read(String cursor) {
        Page.<SessionSummary>read(
                        answer -> change.node().findClients(QUEUED, cursor, Page.ITEMS_MAX, PAGE_MILLIS, answer))
                .compose(page -> Future.all(
                                page.items().stream().map(this::count).toList())
                        .map(page))
                .onComplete(
                        page -> {
                            String next = page.next();
                            if (page.missing().partitions() > 0 || (next != null && change.isOverdue())) {
                                findings.markIncomplete();
                            }
                            if (next == null || change.isOverdue()) {
                                done.complete();
                            } else {
                                read(next);
                            }
                        },
                        done::fail);
    }

    private Future<?> count(SessionSummary session) {
        String clientId = session.clientId();
        SessionKind kind = SessionKind.of(clientId);
        int messages = session.queueMessages();
        if (!kind.isEvictable()) {
            return Future.succeededFuture();
        }
        if (lowersExpiry && kind != SessionKind.WITHHELD && expires(session)) {
            findings.add(MqttKeys.SESSION_EXPIRY_MAX.name(), Effect.MESSAGES, messages, StoredData.DELETED);
        } else if (evicts || (trimsWithheld && kind == SessionKind.WITHHELD)) {
            findings.add(StorageKeys.MAX_SIZE.name(), Effect.MESSAGES, messages, StoredData.DELETED);
        } else if (kind == SessionKind.BRIDGE) {
            return countBridge(kind.nameOf(clientId), session);
        } else {
            tenants.add(clientId, messages, session.queueBytes());
            countExcess(session, before, after);
        }
        return Future.succeededFuture();
    }

    private boolean expires(SessionSummary session) {
        return !session.connected()
                && session.expirySeconds() > expirySeconds
                && change.nowMillis() - session.disconnectedAtMillis() >= 1_000 * expirySeconds;
    }

    private void countExcess(SessionSummary session, BucketLimits from, BucketLimits to) {
        long excess = SettingsChange.excess(from, to, session.queueMessages(), session.queueBytes());
        if (excess > 0) {
            findings.addLongQueue(session.clientId(), excess);
        }
    }

    private boolean lowersBridge(String name) {
        QueueLimits from = limitsOf(name, change.before());
        QueueLimits to = limitsOf(name, change.after());
        return SettingsChange.isLower(from.secondsMax(), to.secondsMax())
                || SettingsChange.isLower(apply(from, before), apply(to, after));
    }

    private Future<?> countBridge(String name, SessionSummary session) {
        QueueLimits from = limitsOf(name, change.before());
        // The queue of a removed bridge keeps its limits.
        QueueLimits to = change.after().names("bridges").contains(name) ? limitsOf(name, change.after()) : from;
        countExcess(session, apply(from, before), apply(to, after));
        if (!SettingsChange.isLower(from.secondsMax(), to.secondsMax())) {
            return Future.succeededFuture();
        }
        String clientId = session.clientId();
        return SettingsChange.<Optional<Result>>await(result -> change.node()
                        .command(
                                clientId,
                                new Command.DescribeSession(clientId),
                                found -> result.complete(Optional.ofNullable(found))))
                .onSuccess(result -> {
                    if (!(result.orElse(null) instanceof Result.SessionDescribed described)) {
                        findings.markIncomplete();
                    } else if (described.session() != null
                            && change.nowMillis() - described.session().queue().oldestPublishedAtMillis()
                                    >= 1_000 * to.secondsMax()) {
                        findings.add("bridges." + name, Effect.MESSAGES, session.queueMessages(), StoredData.DELETED);
                    }
                });
    }

    private static QueueLimits limitsOf(String bridge, Configuration configuration) {
        return configuration.names("bridges").contains(bridge)
                ? new QueueLimits(
                        configuration.get(BridgeKeys.QUEUE_MESSAGES.named(bridge)),
                        configuration.get(BridgeKeys.QUEUE_BYTES.named(bridge)),
                        configuration.get(BridgeKeys.QUEUE_EXPIRY.named(bridge)).toSeconds())
                : QueueLimits.BUCKET_DEFAULTS;
    }

    private static BucketLimits apply(QueueLimits own, BucketLimits bucket) {
        return bucket.withQueues(own.messagesMax(bucket), own.bytesMax(bucket), bucket.queueOverflow());
    }
}
