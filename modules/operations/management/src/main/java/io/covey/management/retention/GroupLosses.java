package io.covey.management.retention;

import io.covey.api.confirm.Effect;
import io.covey.api.confirm.StoredData;
import io.covey.broker.declared.DeclaredGroups;
import io.covey.broker.declared.GroupRewinds;
import io.covey.bucket.command.DeclaredGroupsQuery;
import io.covey.bucket.command.RankedQuery;
import io.covey.bucket.command.RankedQuery.GroupSummary;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.GroupSize;
import io.covey.bucket.rewind.HistoryRange;
import io.covey.config.Key;
import io.covey.config.SharedSubscriptionKeys.Declared;
import io.covey.config.StorageKeys;
import io.covey.management.query.Rankings;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Counts what a change deletes from the backlogs and histories of groups. It compares the new settings with the stored
 * declarations, which may come from another node's file. Confined to the management event loop.
 */
final class GroupLosses {
    private final SettingsChange change;
    private final Rankings rankings;
    private final TenantLosses tenants;
    private final StoredFindings findings;
    private final BucketLimits before;
    private final BucketLimits after;
    private final Map<String, GroupDeclaration> configured;
    private final long startMillis;

    GroupLosses(SettingsChange change, Rankings rankings, TenantLosses tenants) {
        this.change = change;
        this.rankings = rankings;
        this.tenants = tenants;
        this.findings = change.findings();
        this.before = change.environment().limits(change.before());
        this.after = change.environment().limits(change.after());
        this.configured = change.environment().groups(change.after());
        this.startMillis = change.nowMillis();
    }

    Future<?> count() {
        if (!change.changes("groups.")
                && !change.changes("mqtt.queue.")
                && !change.trimsExpendable()
                && !tenants.mayEvict()) {
            return Future.succeededFuture();
        }
        return rank(new DeclaredGroupsQuery()).compose(items -> {
            Set<String> declared = new HashSet<>();
            List<Future<?>> histories = new ArrayList<>();
            for (DeclaredGroupsQuery.Item item : items) {
                GroupDeclaration stored = item.declaration();
                if (stored != null) {
                    declared.add(item.filter());
                    GroupDeclaration next = changed(item.filter());
                    countBacklog(item.filter(), stored, next == null ? stored : next, item.size());
                    histories.add(countHistory(item, stored, next));
                }
            }
            return Future.all(histories)
                    .compose(_ -> rank(new RankedQuery.Groups("")))
                    .onSuccess(longest -> longest.stream()
                            .filter(group -> !declared.contains(group.filter()))
                            .forEach(this::countUndeclared));
        });
    }

    private <T> Future<List<T>> rank(RankedQuery<T> query) {
        return rankings.rank(query, DeclaredGroups.GROUPS_MAX).map(page -> {
            if (!page.missing().isEmpty()) {
                findings.markIncomplete();
            }
            return page.first();
        });
    }

    /** Returns a group's new declaration, or null if the change leaves the stored one as it is. */
    private @Nullable GroupDeclaration changed(String filter) {
        GroupDeclaration next = configured.get(filter);
        return next != null && change.changes(subjectOf(next) + ".") ? next : null;
    }

    private static String subjectOf(GroupDeclaration group) {
        return Declared.SECTION + "." + group.name();
    }

    private void countUndeclared(GroupSummary group) {
        GroupSize size = new GroupSize(group.messages(), group.bytes(), group.assigned(), group.oldestAtMillis());
        countBacklog(group.filter(), null, changed(group.filter()), size);
    }

    private void countBacklog(
            String filter, @Nullable GroupDeclaration stored, @Nullable GroupDeclaration next, GroupSize size) {
        tenants.add(filter, size.messages(), size.bytes());
        BucketLimits from = stored == null ? before : stored.applyTo(before);
        long lost =
                SettingsChange.excess(from, next == null ? after : next.applyTo(after), size.messages(), size.bytes());
        if (next != null && lost > 0) {
            preserve(Declared.OVERFLOW, next, "refuse");
        }
        long ageBefore = stored == null ? 0 : stored.limits().secondsMax();
        if (next != null
                && SettingsChange.isLower(ageBefore, next.limits().secondsMax())
                && isOlder(size, next.limits().secondsMax())) {
            lost = size.messages();
            preserve(Declared.MAX_AGE, next, ageBefore);
        }
        findings.add(
                next == null ? filter : subjectOf(next),
                Effect.MESSAGES,
                change.evictsQueues() ? size.messages() : lost,
                StoredData.DELETED);
    }

    private Future<?> countHistory(
            DeclaredGroupsQuery.Item item, GroupDeclaration stored, @Nullable GroupDeclaration next) {
        GroupDeclaration.History old = stored.history();
        GroupSize size = item.history().size();
        if (change.trimsExpendable()) {
            findings.add(StorageKeys.MAX_SIZE.name(), Effect.HISTORY, size.messages(), StoredData.DELETED);
            return Future.succeededFuture();
        }
        if (old == null || next == null || size.messages() == 0) {
            return Future.succeededFuture();
        }
        GroupDeclaration.History wanted = next.history();
        if (wanted == null && !deletesHistory(next)) {
            return Future.succeededFuture();
        }
        long seconds = wanted == null ? 0 : wanted.seconds();
        long bytes = wanted == null ? 0 : wanted.bytesMax();
        boolean tooOld = wanted == null || (seconds < old.seconds() && isOlder(size, seconds));
        boolean tooLarge = bytes < old.bytesMax() && size.bytes() > bytes;
        if (tooOld) {
            preserve(Declared.HISTORY, next, old.seconds());
        }
        if (tooLarge && change.after().get(Declared.HISTORY_BYTES.named(next.name())) < old.bytesMax()) {
            preserve(Declared.HISTORY_BYTES, next, old.bytesMax());
        }
        Future<Long> lost = tooOld && !tooLarge
                ? countOlder(item.filter(), size, seconds)
                : Future.succeededFuture(tooLarge ? size.messages() : 0L);
        return lost.onSuccess(count -> findings.add(subjectOf(next), Effect.HISTORY, count, StoredData.DELETED));
    }

    /** Returns whether a declaration without a history deletes the stored one. A file that never had one does not. */
    private boolean deletesHistory(GroupDeclaration next) {
        String key = Declared.HISTORY.named(next.name()).name();
        return change.after().isSet(key)
                || (change.before().keys().contains(key) && change.before().number(key) > 0);
    }

    /** Subtracts the newer messages, which are usually fewer. Those that no member has got yet count as older. */
    private Future<Long> countOlder(String filter, GroupSize size, long seconds) {
        HistoryRange kept = new HistoryRange(startMillis - 1_000 * seconds, startMillis, "");
        return SettingsChange.<GroupRewinds.Count>await(result -> change.node()
                        .declaredGroups()
                        .rewinds()
                        .count(filter, kept, change::isOverdue, result::complete))
                .map(count -> count.outcome() == GroupRewinds.Outcome.DONE
                        ? Math.max(1, size.messages() - count.messages())
                        : size.messages());
    }

    private boolean isOlder(GroupSize size, long seconds) {
        return size.oldestAtMillis() >= 0 && startMillis - size.oldestAtMillis() >= 1_000 * seconds;
    }

    private void preserve(Key<?> key, GroupDeclaration group, Object value) {
        findings.preserveWith(key.named(group.name()).name(), value);
    }
}
