package io.covey.bucket.query;

import io.covey.bucket.command.DeclaredGroupsQuery;
import io.covey.bucket.command.DelayedQuery;
import io.covey.bucket.command.GroupQueuesQuery;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.RankedQuery;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.delayed.DelayedStore;
import io.covey.bucket.eviction.SessionMaintenance;
import io.covey.bucket.group.GroupHome;
import io.covey.bucket.group.GroupInspector;
import io.covey.bucket.group.GroupTable;
import io.covey.bucket.group.Membership;
import io.covey.bucket.model.GroupSize;
import io.covey.bucket.retained.RetainedStore;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionMatcher;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.session.SessionTable;
import io.covey.bucket.session.SubscriptionIndex;
import io.covey.protocol.Message;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * Runs an operator's listings on one bucket, each in one piece. Each counts its matches and keeps only the first ones.
 * From {@code FormatVersion.SLICED_QUERIES} on, nodes send the queries that scan to {@link SlicedSearch} instead.
 */
public final class RankedSearch {
    private final SessionTable sessions;
    private final SessionMaintenance maintenance;
    private final SubscriptionIndex index;
    private final GroupTable groups;
    private final RetainedStore retained;
    private final DelayedStore delayed;

    public RankedSearch(
            SessionTable sessions,
            SessionMaintenance maintenance,
            SubscriptionIndex index,
            GroupTable groups,
            RetainedStore retained,
            DelayedStore delayed) {
        this.delayed = delayed;
        this.sessions = sessions;
        this.maintenance = maintenance;
        this.index = index;
        this.groups = groups;
        this.retained = retained;
    }

    public Result run(MaintenanceCommand.Rank rank, long nowMillis) {
        RankedQuery<?> query = rank.query();
        if (query instanceof RankedQuery.RetainedLevel level) {
            List<RankedQuery.Branch> branches = retained.level(level, rank.max());
            return new Result.Ranked(branches.size(), branches);
        }
        if (query instanceof DelayedQuery wanted) {
            return delayed.list(wanted, rank.max());
        }
        if (query instanceof GroupQueuesQuery wanted) {
            List<GroupQueuesQuery.Queue> queues = new GroupInspector(groups.current()).queues(wanted);
            return new Result.Ranked(queues.size(), queues);
        }
        if (query instanceof DeclaredGroupsQuery wanted) {
            List<DeclaredGroupsQuery.Item> items = groups.declarations().list(sessions.reserved());
            return new Result.Ranked(items.size(), wanted.merge(items, rank.max()));
        }
        Ranking<?> found;
        if (query instanceof RankedQuery.Sessions wanted) {
            found = sessions(wanted, rank.max(), nowMillis);
        } else if (query instanceof RankedQuery.Selected wanted) {
            found = selected(wanted, rank.max(), nowMillis);
        } else if (query instanceof RankedQuery.Subscriptions wanted) {
            found = subscriptions(wanted, rank.max());
        } else if (query instanceof RankedQuery.Groups wanted) {
            found = groups(wanted, rank.max());
        } else {
            found = oldest((RankedQuery.OldestRetained) query, rank.max(), nowMillis);
        }
        return new Result.Ranked(found.total(), found.first());
    }

    public Result list(MaintenanceCommand.ListSessions list, long nowMillis) {
        Ranking<Result.SessionSummary> found =
                selected(new RankedQuery.Selected(list.selection(), list.order()), list.max(), nowMillis);
        return new Result.SessionList(found.total(), found.first());
    }

    private Ranking<Result.SessionSummary> selected(RankedQuery.Selected query, int max, long nowMillis) {
        Ranking<Result.SessionSummary> found = new Ranking<>(query.order(), max);
        maintenance.selected(query.selection(), nowMillis).forEach(session -> found.add(describe(session)));
        return found;
    }

    /** Finds one page of sessions. The count includes at most one session beyond it, to signal that more follow. */
    public Result find(MaintenanceCommand.FindSessions find, long nowMillis) {
        Ranking<SessionState> found = new Ranking<>(Comparator.comparing(SessionState::clientId), find.max());
        for (SessionState session : candidates(find.filter())) {
            String clientId = session.clientId();
            SessionState last = found.last();
            boolean beyond = found.total() > find.max() && last != null && clientId.compareTo(last.clientId()) > 0;
            if (!beyond
                    && clientId.compareTo(find.after()) > 0
                    && SessionMatcher.matches(find.filter(), session, nowMillis)) {
                found.add(session);
            }
        }
        return new Result.SessionList(
                Math.min(found.total(), find.max() + 1),
                found.first().stream().map(RankedSearch::describe).toList());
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

    private Iterable<SessionState> candidates(SessionFilter filter) {
        if (filter.only().isEmpty()) {
            return () -> sessions.store().scan().iterator();
        }
        List<SessionState> named = new ArrayList<>();
        for (String clientId : filter.only()) {
            SessionState session = sessions.store().peek(clientId);
            if (session != null) {
                named.add(session);
            }
        }
        return named;
    }

    static Result.SessionSummary describe(SessionState session) {
        DurableState durable = session.durable();
        return new Result.SessionSummary(
                session.clientId(),
                session.owner() != null,
                session.disconnectedAtMillis(),
                session.expirySeconds(),
                durable == null ? 0 : durable.subscriptionCount(),
                durable == null ? 0 : durable.queue().messages(),
                durable == null ? 0 : durable.queue().bytes(),
                durable == null ? 0 : durable.queue().droppedByLimit());
    }

    private Ranking<?> sessions(RankedQuery.Sessions query, int max, long nowMillis) {
        Ranking<Result.SessionSummary> found = new Ranking<>(query.order(), max);
        for (SessionState session : candidates(query.filter())) {
            if (SessionMatcher.matches(query.filter(), session, nowMillis)) {
                found.add(describe(session));
            }
        }
        return found;
    }

    private Ranking<?> subscriptions(RankedQuery.Subscriptions query, int max) {
        Ranking<Result.MatchingSubscription> found = new Ranking<>(query.order(), max);
        sessions.store().scan().forEach(session -> addSubscriptions(query, session, found));
        return found;
    }

    /** Adds the subscriptions of a session that the query selects, and returns how many it has examined. */
    static int addSubscriptions(
            RankedQuery.Subscriptions query, SessionState session, Ranking<Result.MatchingSubscription> found) {
        DurableState durable = session.durable();
        if (durable == null || !session.clientId().contains(query.clientIdPart())) {
            return 0;
        }
        for (Subscription each : durable.subscriptions()) {
            if (query.includes(session.clientId(), each.filter())) {
                found.add(new Result.MatchingSubscription(
                        session.clientId(),
                        session.owner() != null,
                        each.filter(),
                        each.qos().value()));
            }
        }
        return durable.subscriptionCount();
    }

    private Ranking<?> groups(RankedQuery.Groups query, int max) {
        Ranking<RankedQuery.GroupSummary> found = new Ranking<>(query.order(), max);
        for (GroupHome group : groups.homes()) {
            if (group.filter().contains(query.filterPart())) {
                found.add(summary(group));
            }
        }
        return found;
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

    private Ranking<?> oldest(RankedQuery.OldestRetained query, int max, long nowMillis) {
        Ranking<RankedQuery.RetainedTopic> found = new Ranking<>(query.order(), max);
        retained.forEach(value -> addIfOld(query, value.message(), nowMillis, found));
        return found;
    }

    /**
     * Adds a retained message that the query selects. Reading a topic costs a cache miss, so messages that are too new
     * for the result are skipped first. The count is therefore only a lower bound.
     */
    static void addIfOld(
            RankedQuery.OldestRetained query,
            Message message,
            long nowMillis,
            Ranking<RankedQuery.RetainedTopic> found) {
        RankedQuery.RetainedTopic last = found.last();
        if (message.publishedAtMillis() <= (last == null ? query.untilMillis() : last.publishedAtMillis())
                && !message.isExpired(nowMillis)
                && TopicFilters.matches(query.filter(), message.topic())
                && message.topic().toLowerCase(Locale.ROOT).contains(query.topicPart())) {
            found.add(new RankedQuery.RetainedTopic(message.topic(), message.publishedAtMillis()));
        }
    }
}
