package io.covey.management.clients;

import io.covey.api.Missing;
import io.covey.broker.declared.DeclaredGroups;
import io.covey.bucket.command.DeclaredGroupsQuery;
import io.covey.bucket.command.GroupQueuesQuery;
import io.covey.bucket.command.RankedQuery;
import io.covey.bucket.command.RankedQuery.GroupSummary;
import io.covey.management.confirm.Counts;
import io.covey.management.confirm.Scan;
import io.covey.management.query.Rankings;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Counts the messages of the undeclared groups that lose all their members in one request, because a group's backlog
 * becomes dead letters when its last member leaves. Confined to the management event loop.
 */
final class GroupBacklogs {

    /** How many groups are examined, the longest backlogs first. */
    private static final int GROUPS_MAX = 1_000;

    private final Rankings rankings;
    private final Scan scan;
    private final Map<String, List<Backlog>> byMember = new HashMap<>();

    /** A request counts its selection and its removals separately. */
    private final Map<Counts, Map<Backlog, Set<String>>> departed = new HashMap<>();

    private record Backlog(String filter, int members, long messages) {}

    GroupBacklogs(Rankings rankings, Scan scan) {
        this.rankings = rankings;
        this.scan = scan;
    }

    /**
     * Reads the backlogs and their members. Partitions that do not respond are added to the scan.
     *
     * @param mayEnd excludes groups that the request cannot end, whose members are then not read
     */
    Future<?> read(Predicate<GroupSummary> mayEnd) {
        return rank(new RankedQuery.Groups(""), GROUPS_MAX).compose(groups -> {
            Set<String> filters = new HashSet<>();
            groups.stream()
                    .filter(group -> group.messages() + group.assigned() > 0 && mayEnd.test(group))
                    .forEach(group -> filters.add(group.filter()));
            if (filters.isEmpty()) {
                return Future.succeededFuture();
            }
            return rank(new DeclaredGroupsQuery(), DeclaredGroups.GROUPS_MAX).compose(declared -> {
                declared.stream()
                        .filter(group -> group.declaration() != null)
                        .forEach(group -> filters.remove(group.filter()));
                // One after the other, because each query goes to all partitions.
                Future<?> all = Future.succeededFuture();
                for (String filter : filters) {
                    all = all.compose(previous -> readMembers(filter));
                }
                return all.mapEmpty();
            });
        });
    }

    private <T> Future<List<T>> rank(RankedQuery<T> query, int max) {
        return Future.succeededFuture(max)
                .compose(limit -> rankings.rank(query, limit))
                .map(page -> {
                    scan.addMissing(Missing.ofPartitions(page.missing()));
                    return page.first();
                });
    }

    private Future<?> readMembers(String filter) {
        return rankings.group(new GroupQueuesQuery(filter, "")).map(report -> {
            scan.addMissing(Missing.ofPartitions(report.missing()));
            Backlog backlog = new Backlog(
                    filter,
                    report.members().size(),
                    report.size().messages() + report.size().lent());
            for (String member : report.members().keySet()) {
                byMember.computeIfAbsent(member, first -> new ArrayList<>()).add(backlog);
            }
            return backlog;
        });
    }

    /**
     * Records that a client leaves groups, and counts the backlog of each that has then lost all its members.
     *
     * @param leaves tests whether the client leaves the group with a filter
     */
    void leave(String clientId, Predicate<String> leaves, Counts counts) {
        for (Backlog backlog : byMember.getOrDefault(clientId, List.of())) {
            Set<String> gone = departed.computeIfAbsent(counts, first -> new HashMap<>())
                    .computeIfAbsent(backlog, first -> new HashSet<>());
            if (leaves.test(backlog.filter) && gone.add(clientId) && gone.size() == backlog.members) {
                counts.addQueue(backlog.filter, backlog.messages, 0);
            }
        }
    }
}
