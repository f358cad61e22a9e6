package io.covey.bucket.query;

import io.covey.bucket.command.DeclaredGroupsQuery;
import io.covey.bucket.command.GroupQueuesQuery;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.RankedQuery;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.eviction.SessionMaintenance;
import io.covey.bucket.group.GroupHome;
import io.covey.bucket.group.GroupInspector;
import io.covey.bucket.group.GroupTable;
import io.covey.bucket.group.Membership;
import io.covey.bucket.model.GroupSize;
import io.covey.bucket.retained.RetainedStore;
import io.covey.bucket.seen.LastConnections;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.session.SessionTable;
import io.covey.bucket.session.SubscriptionIndex;
import io.covey.protocol.topic.TopicFilters;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs an operator's listings on one bucket, each in one piece. Each counts its matches and keeps only the first ones.
 * A query that scans runs as one unbounded slice, so nodes send it to {@link SlicedSearch} instead.
 */
public final class RankedSearch {
    private final SessionTable sessions;
    private final SessionMaintenance maintenance;
    private final SubscriptionIndex index;
    private final GroupTable groups;
    private final RetainedStore retained;
    private final SlicedSearch scans;

    public RankedSearch(
            SessionTable sessions,
            SessionMaintenance maintenance,
            SubscriptionIndex index,
            GroupTable groups,
            RetainedStore retained,
            SlicedSearch sliced) {
        this.sessions = sessions;
        this.maintenance = maintenance;
        this.index = index;
        this.groups = groups;
        this.retained = retained;
        this.scans = sliced.unbounded();
    }

    public Result.Ranked run(MaintenanceCommand.Rank rank, long nowMillis) {
        RankedQuery<?> query = rank.query();
        if (query.scans()) {
            Result.RankedSlice all = scans.run(new MaintenanceCommand.RankSlice(rank, false, "", null), nowMillis);
            return new Result.Ranked(all.total(), all.first());
        }
        if (query instanceof RankedQuery.RetainedLevel level) {
            List<RankedQuery.Branch> branches = retained.level(level, rank.max());
            return new Result.Ranked(branches.size(), branches);
        }
        if (query instanceof GroupQueuesQuery wanted) {
            List<GroupQueuesQuery.Queue> queues = new GroupInspector(groups.current()).queues(wanted);
            return new Result.Ranked(queues.size(), queues);
        }
        if (query instanceof DeclaredGroupsQuery wanted) {
            List<DeclaredGroupsQuery.Item> items = groups.declarations().list(sessions.reserved());
            return new Result.Ranked(items.size(), wanted.merge(items, rank.max()));
        }
        if (query instanceof RankedQuery.Sessions wanted) {
            return rank(wanted, named(wanted.filter(), nowMillis), rank.max());
        }
        if (query instanceof RankedQuery.Selected wanted) {
            return rank(
                    wanted, maintenance.selected(wanted.selection(), nowMillis).map(scans::describe), rank.max());
        }
        RankedQuery.Groups wanted = (RankedQuery.Groups) query;
        return rank(
                wanted,
                groups.homes().stream()
                        .filter(group -> group.filter().contains(wanted.filterPart()))
                        .map(RankedSearch::summary),
                rank.max());
    }

    private static <T> Result.Ranked rank(RankedQuery<T> query, Stream<T> matches, int max) {
        Ranking<T> found = new Ranking<>(query.order(), max);
        matches.forEach(found::add);
        return new Result.Ranked(found.total(), found.first());
    }

    /** Returns the matching sessions among those that a filter names. */
    private Stream<Result.SessionSummary> named(SessionFilter filter, long nowMillis) {
        return filter.only().stream().flatMap(clientId -> Stream.ofNullable(named(clientId, filter, nowMillis)));
    }

    private Result.@Nullable SessionSummary named(String clientId, SessionFilter filter, long nowMillis) {
        SessionState session = sessions.store().peek(clientId);
        if (session != null) {
            return scans.matches(filter, session, nowMillis) ? scans.describe(session) : null;
        }
        LastConnections.Ended ended =
                filter.includesEnded() ? sessions.lastConnections().findEnded(clientId) : null;
        return ended == null ? null : SlicedSearch.describeIfMatching(filter, ended, nowMillis);
    }

    public Result list(MaintenanceCommand.ListSessions list, long nowMillis) {
        RankedQuery.Selected query = new RankedQuery.Selected(list.selection(), list.order());
        Result.Ranked found = run(new MaintenanceCommand.Rank(query, list.max()), nowMillis);
        return sessionList(found.total(), found.first());
    }

    /** Finds one page of sessions. The count includes at most one session beyond it, to signal that more follow. */
    public Result find(MaintenanceCommand.FindSessions find, long nowMillis) {
        RankedQuery.Sessions query = new RankedQuery.Sessions(find.filter(), RankedQuery.SessionKey.CLIENT_ID, false);
        if (query.scans()) {
            MaintenanceCommand.Rank rank = new MaintenanceCommand.Rank(query, find.max());
            Result.RankedSlice page =
                    scans.run(new MaintenanceCommand.RankSlice(rank, true, find.after(), null), nowMillis);
            return sessionList(page.total() + (page.more() ? 1 : 0), page.first());
        }
        Stream<Result.SessionSummary> later =
                named(find.filter(), nowMillis).filter(each -> each.clientId().compareTo(find.after()) > 0);
        Result.Ranked found = rank(query, later, find.max());
        return sessionList(Math.min(found.total(), find.max() + 1), found.first());
    }

    private static Result sessionList(int total, List<?> first) {
        return new Result.SessionList(
                total, first.stream().map(Result.SessionSummary.class::cast).toList());
    }

    /** Finds the persistent sessions that subscribe to a topic. Transient ones have no subscriptions in the bucket. */
    public Result find(MaintenanceCommand.FindSubscriptions search) {
        Ranking<Result.MatchingSubscription> found = Ranking.unsorted(search.max());
        int skipped = index.sample(search.topic(), search.max(), (clientId, subscription) -> {
            SessionState session = Objects.requireNonNull(sessions.store().peek(clientId));
            found.add(new Result.MatchingSubscription(
                    session.clientId(),
                    session.owner() != null,
                    subscription.filter(),
                    subscription.qos().value()));
        });

        for (GroupHome group : groups.homes()) {
            if (TopicFilters.matches(TopicFilters.plainFilter(group.filter()), search.topic())) {
                group.memberships().stream()
                        .filter(Membership::durable)
                        .forEach(member -> found.add(new Result.MatchingSubscription(
                                member.clientId(),
                                member.isConnected(),
                                group.filter(),
                                member.qos().value())));
            }
        }
        return new Result.SubscriptionList(found.total() + skipped, found.first());
    }

    private static RankedQuery.GroupSummary summary(GroupHome group) {
        List<Membership> members = group.memberships();
        GroupSize size = group.size();
        return new RankedQuery.GroupSummary(
                group.filter(),
                members.size(),
                (int) members.stream().filter(Membership::isConnected).count(),
                (int) Math.min(Integer.MAX_VALUE, size.messages()),
                size.bytes(),
                size.lent(),
                size.oldestAtMillis());
    }
}
