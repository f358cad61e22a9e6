package io.covey.management.clients;

import io.covey.api.Missing;
import io.covey.api.SessionsApi.BulkDeletion;
import io.covey.api.SessionsApi.SessionDeletion;
import io.covey.api.SessionsApi.SessionList;
import io.covey.api.confirm.Confirmation;
import io.covey.api.confirm.Effect;
import io.covey.bucket.command.Result.SessionSummary;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.command.SessionFilter.ConnectionState;
import io.covey.management.confirm.Counts;
import io.covey.management.confirm.Page;
import io.covey.management.confirm.Removal;
import io.covey.management.confirm.Selection;
import io.covey.management.http.ApiException;
import io.covey.management.http.Reply;
import io.covey.management.query.ClusterTime;
import io.covey.management.query.IdPattern;
import io.covey.management.query.Rankings;
import io.covey.management.query.RunningBroker;
import io.covey.observability.Health;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** The routes that delete offline sessions. Confined to the management event loop. */
final class SessionDeletions {

    private static final int LISTED = 50;

    private final RunningBroker broker;
    private final ClientActions actions;
    private final Rankings rankings;
    private final Health health;

    SessionDeletions(RunningBroker broker, ClientActions actions, Rankings rankings, Health health) {
        this.broker = broker;
        this.actions = actions;
        this.rankings = rankings;
        this.health = health;
    }

    void deleteMatching(BulkDeletion request, Reply<SessionList> reply) {
        if (request.match() == null && request.absentSeconds() == null) {
            throw new ApiException("match or offlineSeconds is required; match=* selects all sessions");
        }
        String match = Objects.requireNonNullElse(request.match(), "*");
        IdPattern pattern = IdPattern.of(request.match() == null ? "**" : match);
        long offlineMillis = TimeUnit.SECONDS.toMillis(Objects.requireNonNullElse(request.absentSeconds(), 0L));
        Removal removal = removal(
                reply,
                request.confirmation(),
                List.of("sessions", match, offlineMillis),
                "the offline sessions " + match);
        removal.allowNewMessages(request.withNewMessages());
        delete(removal, pattern, offlineMillis, reply);
    }

    /** Deletes one session. A {@code *} in the client id is matched literally. */
    void deleteOne(SessionDeletion request, Reply<SessionList> reply) {
        String clientId = request.clientId();
        Removal removal =
                removal(reply, request.confirmation(), List.of("session", clientId), "the offline session " + clientId);
        removal.allowNewMessages(request.withNewMessages());
        delete(removal, new IdPattern(List.of(clientId)), 0, reply);
    }

    private Removal removal(Reply<?> reply, Confirmation given, List<?> selection, String what) {
        return new Removal(
                reply, given, selection, "deletes " + what, ClusterTime.now(health), Effect.SESSIONS, Effect.MESSAGES);
    }

    private void delete(Removal removal, IdPattern pattern, long offlineMillis, Reply<SessionList> reply) {
        OfflineSessions sessions = new OfflineSessions(removal, pattern, offlineMillis);
        SessionSelector.requireUnambiguous(broker, removal, pattern)
                .compose(unambiguous -> sessions.groups.read(
                        group -> group.connected() == 0 && (group.members() == 1 || !pattern.isLiteral())))
                .compose(read -> removal.run(sessions, ""))
                .map(effect -> {
                    int count = (int) effect.count(Effect.SESSIONS);
                    Missing missing = removal.scan().missing();
                    return new SessionList(
                            removal.isDryRun() ? count : null,
                            removal.isDryRun() ? null : count,
                            missing.partitions(),
                            missing.partitionIds(),
                            SessionViews.of(sessions.first, ClusterTime.now(health), System.currentTimeMillis()),
                            effect);
                })
                .onComplete(reply::send, removal::fail);
    }

    /** The sessions that had been offline for long enough at the time of the preview, and have not connected since. */
    private final class OfflineSessions implements Selection<SessionSummary> {
        private final Removal removal;
        private final IdPattern pattern;
        private final SessionFilter filter;
        private final GroupBacklogs groups;
        private final List<SessionSummary> first = new ArrayList<>();

        OfflineSessions(Removal removal, IdPattern pattern, long offlineMillis) {
            this.removal = removal;
            this.pattern = pattern;
            this.groups = new GroupBacklogs(rankings, removal.scan());
            List<String> only = pattern.isLiteral() ? pattern.parts() : List.of();
            this.filter = new SessionFilter(pattern.glob(), only, ConnectionState.AWAY, false, false, offlineMillis);
        }

        @Override
        public Future<Page<SessionSummary>> read(String after) {
            return SessionSelector.read(broker, filter, after, Page.ITEMS_MAX).map(page -> page.filter(this::covers));
        }

        private boolean covers(SessionSummary session) {
            return pattern.matches(session.clientId())
                    && SessionSelector.isSelectable(session.clientId(), filter.clientIds())
                    && removal.asOfMillis() - session.disconnectedAtMillis() >= filter.offlineMillisMin();
        }

        @Override
        public void count(SessionSummary session, Counts counts) {
            counts.add(Effect.SESSIONS, 1);
            counts.addQueue(session.clientId(), session.queueMessages(), session.droppedByQueueLimit());
            groups.leave(session.clientId(), group -> true, counts);
            if (removal.isDryRun() && first.size() < LISTED) {
                first.add(session);
            }
        }

        @Override
        public Future<?> remove(List<SessionSummary> sessions, Counts removed) {
            long now = ClusterTime.now(health);
            return Future.join(sessions.stream()
                    .map(session -> actions.deleteOffline(
                                    new ClientActions.Target(
                                            session.clientId(),
                                            session.queueMessages(),
                                            now - session.disconnectedAtMillis(),
                                            session.droppedByQueueLimit(),
                                            false),
                                    removal)
                            .onSuccess(result -> {
                                removal.scan().addMissing(result.missing());
                                if (result.deleted()) {
                                    count(session, removed);
                                }
                            }))
                    .toList());
        }

        @Override
        public boolean mayGrow() {
            return !removal.allowsNewMessages();
        }

        @Override
        public boolean pauses() {
            return removal.isSliceOver();
        }
    }
}
