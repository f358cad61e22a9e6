package io.covey.bucket.query;

import io.covey.bucket.command.DelayedQuery;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.RankedQuery;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.command.UserDataQuery;
import io.covey.bucket.deadletter.DeniedQueue;
import io.covey.bucket.delayed.DelayedStore;
import io.covey.bucket.eviction.SessionMaintenance;
import io.covey.bucket.group.Groups;
import io.covey.bucket.model.DelayedKey;
import io.covey.bucket.model.DelayedMessage;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.outbox.Outbox;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.retained.RetainedStore;
import io.covey.bucket.seen.LastConnections;
import io.covey.bucket.seen.MergedIterator;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionIndex;
import io.covey.bucket.session.SessionMatcher;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.session.SessionStore;
import io.covey.bucket.session.SessionTable;
import io.covey.protocol.Message;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.Subscription;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one slice of an operator's scan on a bucket, so that a query delays the partition's other commands by at most a
 * few milliseconds. Sessions are scanned by client id, retained messages by topic, and delayed messages by due time. An
 * item that exists during the whole scan is visited exactly once.
 */
public final class SlicedSearch {

    /** The number of sessions, subscriptions or messages after which a slice ends. */
    static final int STEPS_MAX = 4_096;

    /** The number of new sessions that a slice sorts into the index. */
    static final int SORTED_MAX = 2_048;

    private final SessionTable sessions;
    private final SessionMaintenance maintenance;
    private final RetainedStore retained;
    private final DelayedStore delayed;
    private final Outbox outbox;
    private final Groups groups;
    private final boolean bounded;

    public SlicedSearch(
            SessionTable sessions,
            SessionMaintenance maintenance,
            RetainedStore retained,
            DelayedStore delayed,
            Outbox outbox,
            Groups groups) {
        this(sessions, maintenance, retained, delayed, outbox, groups, true);
    }

    private SlicedSearch(
            SessionTable sessions,
            SessionMaintenance maintenance,
            RetainedStore retained,
            DelayedStore delayed,
            Outbox outbox,
            Groups groups,
            boolean bounded) {
        this.groups = groups;
        this.outbox = outbox;
        this.sessions = sessions;
        this.maintenance = maintenance;
        this.retained = retained;
        this.delayed = delayed;
        this.bounded = bounded;
    }

    /** Returns a search whose slices end only with the scan, or with a full page. */
    SlicedSearch unbounded() {
        return new SlicedSearch(sessions, maintenance, retained, delayed, outbox, groups, false);
    }

    /** Runs the slice, and returns its matches and the cursor of the next one. */
    public Result.RankedSlice run(MaintenanceCommand.RankSlice slice, long nowMillis) {
        RankedQuery<?> query = slice.rank().query();
        if (query instanceof RankedQuery.Sessions wanted) {
            return sessions(slice, wanted, nowMillis);
        }
        if (query instanceof RankedQuery.Selected wanted) {
            Scan<Result.SessionSummary> scan = new Scan<>(slice, wanted);
            SessionSelection selection = wanted.selection();
            DormantSessionFilter dormant =
                    new DormantSessionFilter(sessions.store(), selection, null, scan.found, nowMillis);
            return scanSessions(
                    scan,
                    selection.clientIds(),
                    entry -> false,
                    entry -> offer(
                            scan, dormant, entry, session -> maintenance.isSelected(selection, session, nowMillis)));
        }
        if (query instanceof RankedQuery.Subscriptions wanted) {
            Scan<Result.MatchingSubscription> scan = new Scan<>(slice, wanted);
            return scanSessions(scan, "*", entry -> false, entry -> 1 + addSubscriptions(wanted, entry, scan.found));
        }
        if (query instanceof RankedQuery.OldestRetained wanted) {
            Scan<RankedQuery.RetainedTopic> scan = new Scan<>(slice, wanted);
            return scan.run(
                    retained.after(slice.after()), value -> value.message().topic(), value -> false, value -> {
                        addIfOld(wanted, value.message(), nowMillis, scan.found);
                        return 1;
                    });
        }
        return query instanceof UserDataQuery wanted ? userData(slice, wanted) : delayed(slice, (DelayedQuery) query);
    }

    private Result.RankedSlice userData(MaintenanceCommand.RankSlice slice, UserDataQuery query) {
        Scan<UserDataQuery.Item> scan = new Scan<>(slice, query);
        UserDataMatcher matcher = new UserDataMatcher(query, this);
        SessionStore store = sessions.store();
        return switch (query.kind()) {
            case SESSIONS ->
                scanSessions(
                        scan, "*", entry -> false, entry -> scan.offer(matcher.ofSession(store.peek(entry.slot()))));
            case DEAD_LETTERS ->
                scanSessions(
                        scan,
                        SessionKind.SINK_QUEUE.clientId(DeniedQueue.NAME_PREFIX),
                        entry -> false,
                        entry -> scan.offer(matcher.ofQueue(store.peek(entry.slot()))));
            case DELAYED ->
                scan.run(
                        delayedAfter(slice.after()),
                        entry -> entry.getKey().toCursor(),
                        entry -> false,
                        entry -> scan.offer(matcher.ofDelayed(entry.getKey(), entry.getValue())));
            case CLIENT_IDS ->
                scan.run(
                        sessions.reservedIds().ownersAfter(slice.after()),
                        Map.Entry::getKey,
                        entry -> false,
                        entry -> scan.offer(matcher.ofClientId(entry.getKey(), entry.getValue())));
            case GROUPS ->
                scan.run(
                        groups.owners()
                                .filter(each -> each.getKey().compareTo(slice.after()) > 0)
                                .map(each -> matcher.ofGroup(
                                        each.getKey(), each.getValue().getFirst()))
                                .filter(Objects::nonNull)
                                .distinct()
                                .sorted(query.order())
                                .iterator(),
                        UserDataQuery.Item::id,
                        item -> false,
                        scan::offer);
            case DUE ->
                scan.run(
                        outbox.entries()
                                .tailMap(slice.after().isEmpty() ? 0 : Long.parseLong(slice.after()), false)
                                .entrySet()
                                .iterator(),
                        entry -> entry.getKey().toString(),
                        entry -> false,
                        entry -> scan.offer(matcher.ofDue(entry.getKey(), entry.getValue())));
        };
    }

    private Result.RankedSlice sessions(
            MaintenanceCommand.RankSlice slice, RankedQuery.Sessions query, long nowMillis) {
        OptionalInt known = count(query.filter());
        if (known.isPresent() && known.getAsInt() == 0) {
            return new Result.RankedSlice(0, List.of(), false, slice.after());
        }
        Scan<Result.SessionSummary> scan = new Scan<>(slice, query);
        // The scan has the order of the result and need not count, so it ends at the first session that sorts too late.
        boolean endsEarly = known.isPresent()
                && !slice.paged()
                && query.key() == RankedQuery.SessionKey.CLIENT_ID
                && !query.descending();
        DormantSessionFilter dormant = DormantSessionFilter.of(sessions.store(), query.filter(), scan.found, nowMillis);
        if (query.filter().includesEnded()) {
            return withEnded(scan, query.filter(), dormant, nowMillis);
        }
        Result.RankedSlice found = scanSessions(
                scan,
                query.filter().clientIds(),
                entry -> endsEarly && follows(entry, scan.found.last()),
                entry -> offer(scan, dormant, entry, session -> matches(query.filter(), session, nowMillis)));
        return endsEarly
                ? new Result.RankedSlice(
                        found.more() ? 0 : known.getAsInt(), found.first(), found.more(), found.after())
                : found;
    }

    /** Returns whether a session meets all criteria of a filter. */
    boolean matches(SessionFilter filter, SessionState session, long nowMillis) {

        return SessionMatcher.matches(filter, session, nowMillis)
                && (filter.connection() == null
                        || filter.matchesConnection(
                                sessions.lastConnections().of(session), session.disconnectedAtMillis(), nowMillis));
    }

    /** Returns the summary of a client without a session if it meets all criteria of a filter, or else null. */
    static Result.@Nullable SessionSummary describeIfMatching(
            SessionFilter filter, LastConnections.Ended client, long nowMillis) {
        Result.SessionSummary summary = Result.SessionSummary.ended(client.clientId(), client.last());
        boolean matches = (filter.offlineMillisMin() == 0
                        || nowMillis - summary.disconnectedAtMillis() >= filter.offlineMillisMin())
                && new SessionSelection(filter.clientIds(), true, 0).matchesClientId(client.clientId())
                && filter.matchesConnection(client.last(), summary.disconnectedAtMillis(), nowMillis);
        return matches ? summary : null;
    }

    /** A client in a scan, which has either a session or only a last connection. */
    private record Client(
            String clientId, SessionIndex.@Nullable Entry session, LastConnections.@Nullable Ended ended) {}

    /** Scans the sessions together with the clients whose sessions have ended. */
    private Result.RankedSlice withEnded(
            Scan<Result.SessionSummary> scan, SessionFilter filter, DormantSessionFilter dormant, long nowMillis) {
        return scanClients(
                scan,
                filter.clientIds(),
                start -> new MergedIterator<>(
                        map(sessions.byClientId().from(start), entry -> new Client(entry.clientId(), entry, null)),
                        map(
                                sessions.lastConnections().endedFrom(start),
                                ended -> new Client(ended.clientId(), null, ended)),
                        Client::clientId),
                Client::clientId,
                client -> false,
                client -> {
                    if (client.session != null) {
                        return offer(scan, dormant, client.session, session -> matches(filter, session, nowMillis));
                    }
                    Stream.ofNullable(describeIfMatching(filter, Objects.requireNonNull(client.ended), nowMillis))
                            .forEach(scan.found::add);
                    return 1;
                });
    }

    private static <E> Iterator<Client> map(Iterator<E> source, Function<E, Client> convert) {
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return source.hasNext();
            }

            @Override
            public Client next() {
                return convert.apply(source.next());
            }
        };
    }

    private static boolean follows(SessionIndex.Entry session, Result.@Nullable SessionSummary last) {
        return last != null && session.clientId().compareTo(last.clientId()) > 0;
    }

    /** Returns the number of sessions that match a filter, if the table's counters give it. */
    private OptionalInt count(SessionFilter filter) {
        if (!filter.clientIds().equals("*")
                || filter.queued()
                || filter.dropped()
                || filter.offlineMillisMin() > 0
                || filter.connection() != null) {
            return OptionalInt.empty();
        }
        int all = sessions.counted() - sessions.selfTests();
        int connected = sessions.connections().clients() - sessions.selfTests();
        for (SessionState session : sessions.reserved()) { // a client may have had such an id before it was reserved
            all -= session.isSinkQueue() ? 1 : 0;
            connected += !session.isSinkQueue() && session.owner() != null ? 1 : 0;
        }
        return OptionalInt.of(
                switch (filter.presence()) {
                    case ANY -> all;
                    case CONNECTED -> connected;
                    case AWAY -> all - connected;
                });
    }

    private int offer(
            Scan<Result.SessionSummary> scan,
            DormantSessionFilter dormant,
            SessionIndex.Entry entry,
            Predicate<SessionState> matches) {
        if (!dormant.handlesUndecoded(entry)) {
            SessionState session = sessions.store().peek(entry.slot());
            if (matches.test(session)) {
                scan.found.add(describe(session));
            }
        }
        return 1;
    }

    /** Scans only the sessions whose client ids start like the pattern. Sorts new sessions into the index first. */
    private Result.RankedSlice scanSessions(
            Scan<?> scan, String pattern, Predicate<SessionIndex.Entry> ends, ToIntFunction<SessionIndex.Entry> visit) {
        return scanClients(scan, pattern, sessions.byClientId()::from, SessionIndex.Entry::clientId, ends, visit);
    }

    /** @param from iterates the clients from a client id on */
    private <E> Result.RankedSlice scanClients(
            Scan<?> scan,
            String pattern,
            Function<String, Iterator<E>> from,
            Function<E, String> idOf,
            Predicate<E> ends,
            ToIntFunction<E> visit) {
        String after = scan.slice.after();
        if (!sessions.byClientId().sort(bounded ? SORTED_MAX : Integer.MAX_VALUE)) {
            return new Result.RankedSlice(0, List.of(), true, after);
        }
        int star = pattern.indexOf('*');
        String prefix = star < 0 ? pattern : pattern.substring(0, star);
        String start = prefix.compareTo(after) > 0 ? prefix : after + '\0'; // the smallest string after the cursor
        return scan.run(
                from.apply(start), idOf, client -> !idOf.apply(client).startsWith(prefix) || ends.test(client), visit);
    }

    private Iterator<Map.Entry<DelayedKey, DelayedMessage>> delayedAfter(String cursor) {
        Map<DelayedKey, DelayedMessage> rest =
                cursor.isEmpty() ? delayed.messages() : delayed.messages().tailMap(DelayedKey.ofCursor(cursor), false);
        return rest.entrySet().iterator();
    }

    private Result.RankedSlice delayed(MaintenanceCommand.RankSlice slice, DelayedQuery query) {
        Scan<DelayedQuery.Item> scan = new Scan<>(slice, query);
        return scan.run(delayedAfter(slice.after()), entry -> entry.getKey().toCursor(), entry -> false, entry -> {
            if (query.includes(entry.getValue())) {
                scan.found.add(DelayedQuery.Item.of(entry.getKey(), entry.getValue()));
            }
            return 1;
        });
    }

    /** Summarizes a session. Its queue includes its withheld messages. */
    Result.SessionSummary describe(SessionState session) {
        DurableState durable = session.durable();
        DeliveryQueue store = durable == null ? null : sessions.withheld().peek(durable);
        return new Result.SessionSummary(
                session.clientId(),
                session.owner() != null,
                session.disconnectedAtMillis(),
                session.expirySeconds(),
                durable == null ? 0 : durable.subscriptionCount(),
                (durable == null ? 0 : durable.queue().messages()) + (store == null ? 0 : store.messages()),
                (durable == null ? 0 : durable.queue().bytes()) + (store == null ? 0 : store.bytes()),
                durable == null ? 0 : durable.queue().droppedByLimit(),
                session.isPrepared() ? Result.SessionSummary.Trait.PREPARED : Result.SessionSummary.Trait.NONE,
                sessions.lastConnections().of(session));
    }

    /** Adds the subscriptions of a session that the query selects, and returns how many it has examined. */
    private int addSubscriptions(
            RankedQuery.Subscriptions query, SessionIndex.Entry entry, Ranking<Result.MatchingSubscription> found) {
        if (!entry.clientId().contains(query.clientIdPart())) {
            return 0;
        }
        SessionStore store = sessions.store();
        SessionState session = store.isDormant(entry.slot()) ? null : store.peek(entry.slot());
        DurableState durable = session == null ? null : session.durable();
        List<Subscription> all = session == null
                ? store.subscriptionsAt(entry.slot())
                : durable == null ? List.of() : durable.subscriptions();
        for (Subscription each : all) {
            if (query.includes(entry.clientId(), each.filter())) {
                found.add(new Result.MatchingSubscription(
                        entry.clientId(),
                        session != null && session.owner() != null,
                        each.filter(),
                        each.qos().value()));
            }
        }
        return all.size();
    }

    /**
     * Adds a retained message that the query selects. Reading a topic costs a cache miss, so messages that are too new
     * for the result are skipped first. The count is therefore only a lower bound.
     */
    private static void addIfOld(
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

    /** The matches of one slice. */
    private final class Scan<T> {
        private final MaintenanceCommand.RankSlice slice;
        private final Ranking<T> found;

        Scan(MaintenanceCommand.RankSlice slice, RankedQuery<T> query) {
            int max = slice.rank().max();
            Object bound = slice.bound();
            this.slice = slice;
            this.found = slice.paged()
                    ? Ranking.unsorted(max)
                    : new Ranking<>(
                            query.order(),
                            max,
                            bound == null ? null : query.itemType().cast(bound));
        }

        /** Adds a match unless it is null, and returns one step. */
        int offer(@Nullable T match) {
            if (match != null) {
                found.add(match);
            }
            return 1;
        }

        /**
         * Visits elements until the slice is complete.
         *
         * @param ends whether neither this element nor a later one is needed
         * @param visit adds the element's matches, and returns the number of steps that this took
         */
        <E> Result.RankedSlice run(
                Iterator<E> elements, Function<E, String> cursorOf, Predicate<E> ends, ToIntFunction<E> visit) {
            int max = slice.rank().max();
            E last = null;
            int steps = 0;
            while (elements.hasNext()) {
                E element = elements.next();
                if (ends.test(element)) {
                    break;
                }
                if (bounded && steps >= STEPS_MAX) {
                    return result(found.total(), true, last, cursorOf);
                }
                steps += visit.applyAsInt(element);
                if (slice.paged() && found.total() > max) { // the match belongs to the next page
                    return result(max, true, last, cursorOf);
                }
                last = element;
            }
            return result(found.total(), false, last, cursorOf);
        }

        private <E> Result.RankedSlice result(int total, boolean more, @Nullable E last, Function<E, String> cursorOf) {
            return new Result.RankedSlice(
                    total, found.first(), more, last == null ? slice.after() : cursorOf.apply(last));
        }
    }
}
