package io.covey.management.clients;

import io.covey.api.SessionsApi.ConnectionView;
import io.covey.api.SessionsApi.QueueStatus;
import io.covey.api.SessionsApi.Sending;
import io.covey.api.SessionsApi.SessionEntry;
import io.covey.api.SessionsApi.SessionOwner;
import io.covey.api.SessionsApi.SessionView;
import io.covey.api.SessionsApi.Stuck;
import io.covey.api.SessionsApi.SubscriptionView;
import io.covey.broker.link.LiveConnection;
import io.covey.broker.operator.SessionReport;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.Result.SessionDescription;
import io.covey.bucket.model.seen.LastConnection;
import io.covey.management.query.ClusterTime;
import io.covey.protocol.ProtocolVersion;
import io.covey.routing.ShardAddress;
import io.covey.routing.Subscription;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Converts sessions to the records of the REST API. */
final class SessionViews {
    private static final long NEVER_SECONDS = 0xFFFF_FFFFL;

    private final long nowMillis;
    private final long wallMillis;

    private SessionViews(long nowMillis, long wallMillis) {
        this.nowMillis = nowMillis;
        this.wallMillis = wallMillis;
    }

    /**
     * Converts a session.
     *
     * @param nowMillis the current cluster time, the time base of the report's timestamps
     * @param wallMillis the current system time, to which the timestamps are converted
     */
    static SessionView of(SessionReport report, UnaryOperator<String> redactUserName, long nowMillis, long wallMillis) {
        return new SessionViews(nowMillis, wallMillis).of(report, redactUserName);
    }

    private SessionView of(SessionReport report, UnaryOperator<String> redactUserName) {
        SessionDescription session = report.session();
        LiveConnection live = report.live();
        ShardAddress owner = session.owner();
        String user = session.user();
        return new SessionView(
                session.clientId(),
                owner != null,
                session.prepared(),
                user == null ? null : redactUserName.apply(user),
                new Sending(lower(report.state()), report.reason()),
                session.epoch(),
                owner == null ? null : new SessionOwner(Long.toString(owner.node()), owner.shard()),
                expiry(session.expirySeconds()),
                session.expirySeconds() == NEVER_SECONDS,
                time(report.disconnectedAtMillis()),
                report.subscriptions().stream().map(SessionViews::subscription).toList(),
                queue(report),
                session.receivedUnreleased(),
                drops(report),
                live == null ? null : connection(live));
    }

    /** Converts a list of sessions. Timestamps are converted as in {@link #of(SessionReport, UnaryOperator, long, long)}. */
    static List<SessionEntry> of(List<Result.SessionSummary> lines, long nowMillis, long wallMillis) {
        return lines.stream()
                .map(new SessionViews(nowMillis, wallMillis)::entry)
                .toList();
    }

    private SessionEntry entry(Result.SessionSummary line) {
        return new SessionEntry(
                line.clientId(),
                line.connected(),
                time(LastConnection.disconnectedAtMillis(line.last(), line.disconnectedAtMillis())),
                expiry(line.expirySeconds()),
                line.subscriptions(),
                line.queueMessages(),
                line.queueBytes(),
                line.droppedByQueueLimit());
    }

    /** Returns a Session Expiry Interval, or null for a session that never expires. */
    static @Nullable Long expiry(long seconds) {
        return seconds == NEVER_SECONDS ? null : seconds;
    }

    private @Nullable Instant time(long millis) {
        return millis < 0 ? null : ClusterTime.toInstant(millis, nowMillis, wallMillis);
    }

    private static SubscriptionView subscription(Subscription subscription) {
        return new SubscriptionView(
                subscription.filter(),
                subscription.qos().value(),
                subscription.noLocal(),
                subscription.retainAsPublished(),
                subscription.retainHandling(),
                subscription.subscriptionId() == 0 ? null : subscription.subscriptionId());
    }

    private QueueStatus queue(SessionReport report) {
        SessionDescription session = report.session();
        long oldest = session.queue().oldestPublishedAtMillis();
        LiveConnection live = report.live();
        return new QueueStatus(
                session.queue().messages(),
                session.queue().bytes(),
                oldest < 0 ? null : Math.max(0, nowMillis - oldest) / 1_000.0,
                report.waiting(),
                live == null ? session.queue().inFlight() : live.view().inFlight(),
                session.queue().withheld() == 0
                        ? null
                        : Long.valueOf(session.queue().withheld()));
    }

    private static Map<String, Long> drops(SessionReport report) {
        Map<String, Long> drops = new LinkedHashMap<>();
        drops.put("queue_full", report.session().queue().droppedByLimit());
        drops.put("expired", report.session().queue().droppedByExpiry());
        LiveConnection live = report.live();
        if (live != null) {
            live.drops().forEach((reason, count) -> drops.merge(lower(reason), count, Long::sum));
        }
        return drops;
    }

    private ConnectionView connection(LiveConnection live) {
        return new ConnectionView(
                version(live.view().version()),
                live.listener(),
                live.remoteAddress(),
                time(live.view().connectedAtMillis()),
                time(live.sentAtMillis()),
                new Stuck(
                        live.stuck().now(),
                        live.stuck().times(),
                        time(live.stuck().lastAtMillis())),
                live.view().keepAliveSeconds(),
                live.view().receiveMaximum(),
                live.view().publishesPending(),
                live.view().writable());
    }

    static @Nullable String version(int level) {
        return Arrays.stream(ProtocolVersion.values())
                .filter(each -> each.level() == level)
                .findFirst()
                .map(SessionViews::version)
                .orElse(null);
    }

    /** Returns the protocol level of a version in the REST API, or 0 for the empty string. */
    static int level(String version) {
        return Arrays.stream(ProtocolVersion.values())
                .filter(each -> version(each).equals(version))
                .mapToInt(ProtocolVersion::level)
                .findFirst()
                .orElse(0);
    }

    static String version(ProtocolVersion version) {
        return switch (version) {
            case V3_1 -> "3.1";
            case V3_1_1 -> "3.1.1";
            case V5 -> "5.0";
        };
    }

    private static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
