package io.covey.management.integration;

import io.covey.api.GroupsApi.GroupPath;
import io.covey.api.GroupsApi.GroupRewound;
import io.covey.api.GroupsApi.HistoryView;
import io.covey.api.GroupsApi.RewindCancelled;
import io.covey.api.GroupsApi.RewindRequest;
import io.covey.api.GroupsApi.RewindView;
import io.covey.api.confirm.Effect;
import io.covey.broker.declared.DeclaredGroup;
import io.covey.broker.declared.GroupRewinds;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.rewind.HistoryRange;
import io.covey.bucket.rewind.HistoryStatus;
import io.covey.bucket.rewind.Rewind;
import io.covey.management.audit.AuditLog;
import io.covey.management.confirm.Removal;
import io.covey.management.http.ApiException;
import io.covey.management.http.Reply;
import io.covey.management.query.ClusterTime;
import io.covey.management.query.RunningBroker;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import io.vertx.core.Future;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Previews, starts and cancels the rewinds of declared groups. Confined to the management event loop. */
final class RewindRoutes {
    private static final int CONFLICT = 409;
    private static final int PRECONDITION_FAILED = 412;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final Pattern AGE = Pattern.compile("(\\d{1,9})([smhd])");

    private final RunningBroker broker;
    private final GroupDirectory groups;

    RewindRoutes(RunningBroker broker, GroupDirectory groups) {
        this.broker = broker;
        this.groups = groups;
    }

    /** Describes the history of a group, or returns null if it keeps none. */
    static @Nullable HistoryView view(DeclaredGroup group, long nowMillis) {
        if (group.declaration().history() == null) {
            return null;
        }
        HistoryStatus status = group.measured().history();
        Rewind last = status.rewind();
        String state = last.isCancellation() ? "cancelled" : status.isUnfinished() ? "running" : "complete";
        return new HistoryView(
                status.size().messages(),
                status.size().bytes(),
                ClusterTime.toInstantOrNull(status.size().oldestAtMillis(), nowMillis),
                last.equals(Rewind.NONE)
                        ? null
                        : new RewindView(
                                state,
                                ClusterTime.toInstant(last.id(), nowMillis),
                                Math.max(last.expected(), status.requeued()),
                                status.sent(),
                                status.skipped()));
    }

    void rewind(RewindRequest request, Reply<GroupRewound> reply) {
        String until = Objects.requireNonNullElse(request.until(), "");
        String filter = Objects.requireNonNullElse(request.filter(), "");
        Removal removal = new Removal(
                reply,
                request.confirmation(),
                List.of("rewind", request.name(), request.from(), until, filter),
                "rewinds the group " + request.name() + " from " + request.from()
                        + (until.isEmpty() ? "" : " until " + until)
                        + (filter.isEmpty() ? "" : " on " + filter),
                broker.clusterMillis(),
                Effect.MESSAGES);
        groups.find(request.name())
                .compose(group -> {
                    HistoryRange range = range(group, request.from(), until, filter, removal.asOfMillis());
                    boolean repeated = removal.isConfirmed()
                            && group.measured().history().rewind().id() == removal.asOfMillis();
                    if (!repeated) {
                        requireRewindable(group, removal);
                    }
                    return count(group, range, removal)
                            .compose(messages -> removal.isDryRun()
                                    ? Future.succeededFuture(messages)
                                    : start(group, new Rewind(removal.asOfMillis(), range, messages))
                                            .compose(started -> recount(group, started, removal)))
                            .map(messages -> {
                                removal.counts().add(Effect.MESSAGES, messages);
                                return response(group, range, repeated, removal);
                            });
                })
                .onComplete(reply::send, removal::fail);
    }

    private static void requireRewindable(DeclaredGroup group, Removal removal) {
        HistoryStatus status = group.measured().history();
        if (group.declaration().history() == null) {
            throw new ApiException(
                    CONFLICT,
                    "the group has no history; set groups." + group.name()
                            + ".history, such as 7d, to keep its messages from now on");
        }
        if (status.running()) {
            throw new ApiException(
                    CONFLICT,
                    "a rewind of the group is running, and has sent " + status.sent() + " of "
                            + status.rewind().expected() + " messages; let the members finish it, or cancel it");
        }
        if (removal.isConfirmed() && status.rewind().id() > removal.asOfMillis()) {
            throw new ApiException(
                    PRECONDITION_FAILED,
                    "the group has been rewound since the dry run; nothing was changed; repeat the dry run");
        }
    }

    /** @param asOfMillis the time to which ages refer, so that a confirmation starts where its preview did */
    private HistoryRange range(DeclaredGroup group, String from, String until, String filter, long asOfMillis) {
        long fromMillis = clusterMillis("from", from, asOfMillis);
        long untilMillis = until.isEmpty() ? HistoryRange.OPEN_END : clusterMillis("until", until, asOfMillis);
        if (fromMillis > broker.clusterMillis()) {
            throw new ApiException("from must not be in the future");
        }
        if (untilMillis < fromMillis) {
            throw new ApiException("until must not be before the start of the rewind");
        }
        if (filter.isEmpty()) {
            return new HistoryRange(fromMillis, untilMillis, "");
        }
        String own = TopicFilters.plainFilter(group.filter());
        if (!TopicFilters.isValidFilter(filter) || TopicFilters.isShared(filter)) {
            throw new ApiException("filter must be a Topic Filter without $share, such as jobs/resize/#");
        }
        String scoped = Namespace.containing(group.filter()).topic(filter);
        if (!TopicFilters.isValidFilter(scoped) || !TopicFilters.overlap(scoped, own)) {
            throw new ApiException("filter must match topics of the group, which collects " + Namespace.local(own));
        }
        return new HistoryRange(fromMillis, untilMillis, scoped);
    }

    private long clusterMillis(String field, String text, long asOfMillis) {
        Matcher age = AGE.matcher(text.strip());
        if (age.matches()) {
            TimeUnit unit = switch (age.group(2)) {
                case "d" -> TimeUnit.DAYS;
                case "h" -> TimeUnit.HOURS;
                case "m" -> TimeUnit.MINUTES;
                default -> TimeUnit.SECONDS;
            };
            return asOfMillis - unit.toMillis(Long.parseLong(age.group(1)));
        }
        try {
            return ClusterTime.fromInstant(Instant.parse(text.strip()), broker.clusterMillis());
        } catch (DateTimeParseException notATime) {
            throw new ApiException(
                    field + " must be an age such as 90s, 15m, 1h or 7d, or a time such as 2030-01-31T12:00:00Z");
        }
    }

    private Future<Long> count(DeclaredGroup group, HistoryRange range, Removal removal) {
        if (removal.isConfirmed()) {
            return Future.succeededFuture(removal.previewed(Effect.MESSAGES));
        }
        removal.keepAlive();
        return groups.<GroupRewinds.Count>call(
                        done -> groups.port().rewinds().count(group.filter(), range, removal.scan()::isCancelled, done))
                .map(count -> switch (count.outcome()) {
                    case DONE -> count.messages();
                    case REJECTED ->
                        throw new ApiException(
                                TOO_MANY_REQUESTS, "too many dry runs are counting this history; retry later");
                    case UNAVAILABLE ->
                        throw new ApiException(
                                RunningBroker.UNAVAILABLE,
                                "a partition of the group is unavailable; nothing was changed; retry");
                });
    }

    /** Counts again, because the rewind also includes what the group has delivered since the first count. */
    private Future<Long> recount(DeclaredGroup group, Rewind started, Removal removal) {
        if (broker.requireServing().state().members().formatVersion() < FormatVersion.COUNTED_REWINDS) {
            return Future.succeededFuture(started.expected());
        }
        if (removal.isConfirmed()) {
            removal.keepAlive();
        }
        return groups.<GroupRewinds.Count>call(done -> groups.port()
                        .rewinds()
                        .countStarted(group.filter(), started, removal.scan()::isCancelled, done))
                .map(count -> {
                    if (count.outcome() != GroupRewinds.Outcome.DONE) {
                        throw new ApiException(
                                RunningBroker.UNAVAILABLE,
                                "the rewind has started, but its messages could not be counted; the group shows its progress");
                    }
                    return count.messages();
                });
    }

    private Future<Rewind> start(DeclaredGroup group, Rewind rewind) {
        return groups.<GroupRewinds.Outcome>call(done -> groups.port().rewinds().start(group.filter(), rewind, done))
                .map(outcome -> switch (outcome) {
                    case DONE -> rewind;
                    case REJECTED ->
                        throw new ApiException(
                                CONFLICT, "another request has just changed the group; nothing was changed; retry");
                    case UNAVAILABLE ->
                        throw new ApiException(
                                RunningBroker.UNAVAILABLE,
                                "the group's partition did not respond, and may still carry out the request; check the group before you retry");
                });
    }

    private GroupRewound response(DeclaredGroup group, HistoryRange range, boolean repeated, Removal removal) {
        long nowMillis = broker.operatorLoop().clusterMillis();
        HistoryStatus status = group.measured().history();
        return new GroupRewound(
                ClusterTime.toInstant(range.fromMillis(), nowMillis),
                range.untilMillis() == HistoryRange.OPEN_END
                        ? null
                        : ClusterTime.toInstant(range.untilMillis(), nowMillis),
                ClusterTime.toInstantOrNull(status.size().oldestAtMillis(), nowMillis),
                Math.max(0, group.measured().size().messages() - status.unsent()),
                group.measured().connected(),
                repeated,
                removal.finish());
    }

    void cancel(GroupPath path, Reply<RewindCancelled> reply) {
        AuditLog.setWhat(reply.context(), "cancels the rewind of the group " + path.name());
        groups.find(path.name())
                .compose(group -> {
                    HistoryStatus status = group.measured().history();
                    if (!status.isUnfinished()) {
                        throw new ApiException(CONFLICT, "no rewind of the group is running");
                    }
                    long id = Math.max(broker.clusterMillis(), status.rewind().id() + 1);
                    return start(group, new Rewind(id, HistoryRange.EMPTY, 0)).map(new RewindCancelled(status.sent()));
                })
                .onComplete(reply::send, reply::fail);
    }
}
