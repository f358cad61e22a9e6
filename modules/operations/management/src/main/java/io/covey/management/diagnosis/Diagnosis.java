package io.covey.management.diagnosis;

import io.covey.api.DiagnosisApi.EventDetails;
import io.covey.api.DiagnosisApi.Explanation;
import io.covey.api.DiagnosisApi.HistoryEvent;
import io.covey.broker.link.LiveConnection;
import io.covey.broker.operator.GroupReport;
import io.covey.broker.operator.SendState;
import io.covey.broker.operator.SessionReport;
import io.covey.broker.waiting.PublishWait;
import io.covey.bucket.command.GroupQueuesQuery;
import io.covey.bucket.model.DeliveryWait;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.model.seen.ConnectionEnd;
import io.covey.bucket.model.seen.ConnectionOrigin;
import io.covey.bucket.model.seen.LastConnection;
import io.covey.observability.ClientMessage;
import io.covey.observability.DisconnectCauses;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.Subscription;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Diagnoses from the collected facts why a client cannot connect, or receives messages late or not at all. */
final class Diagnosis {
    /** This many takeovers within a minute indicate a duplicate client id rather than a reconnecting client. */
    private static final int DUPLICATE_ID_TAKEOVERS = 4;

    private static final Duration LEAVES_WITHIN = Duration.ofSeconds(5);

    /** A publish that has waited for longer is a problem. */
    private static final Duration STALLED_AFTER = Duration.ofSeconds(2);

    private final ClientDiagnostics facts;
    private final LongFunction<String> time;
    private final String topic;
    private final Findings findings;

    /** @param time formats a cluster timestamp for display */
    Diagnosis(ClientDiagnostics facts, LongFunction<String> time) {
        this.facts = facts;
        this.time = time;
        this.findings = new Findings(facts);
        this.topic = Objects.requireNonNullElse(facts.topic, "");
    }

    /** Runs the diagnosis and returns the API response. */
    Explanation explain() {
        DropFindings.addTenantQuotas(facts, findings);
        DropFindings.addFullNodes(facts, findings);
        if (facts.waitingWill != null) {
            findings.add(Finding.WILL_AWAITS_USER, "willTopic", facts.waitingWill);
        }
        facts.publishWaits.forEach(this::addPublishWait);
        facts.fullReaders.forEach(reader -> add(Finding.RECEIPT_READER_FULL, "reader", reader));
        if (facts.blocked != null) {
            add(Finding.PUBLISH_BLOCKED, "blocked", facts.blocked);
        }
        if (facts.payload != null) {
            return explainPublisher();
        }
        DropFindings.addInvalidMessages(facts, findings);
        DropFindings.addCleanStart(facts, findings);
        addLastConnection();
        SessionReport session = facts.session;
        if (session == null) {
            explainMissingSession();
        } else {
            explainConnection(session);
            explainQueue(session);
            facts.groups.forEach(this::explainGroup);
            facts.unknownGroups.forEach(filter -> add(Finding.GROUP_UNKNOWN, "filter", filter));
            if (facts.topic != null && isSubscriptionsKnown(session)) {
                explainTopic(session);
            }
        }
        AclFindings.add(facts, findings);
        if (session != null) {
            explainHealthy(session);
        }
        if (facts.topic != null) {
            explainRetained();
            facts.validations.forEach(each -> add(
                    each.enforced() ? Finding.VALIDATION_ENFORCED : Finding.VALIDATION_REPORTING,
                    "validation",
                    each.validation()));
        }
        if (!facts.declaredGroups.isEmpty()) {
            add(Finding.DECLARED_GROUPS, "groups", String.join(", ", facts.declaredGroups));
        }
        if (!facts.sinks.isEmpty()) {
            add(Finding.SINKS, "sinks", String.join(", ", facts.sinks));
        }
        DropFindings.addRecentDrops(facts, findings);
        return findings.conclude();
    }

    private void addPublishWait(Clues.Wait wait) {
        // At a rate limit the backlog is in the socket, so the oldest message that the node has read is always young.
        boolean throttled =
                facts.topic == null && PublishWait.TENANT_RATE.name().equalsIgnoreCase(wait.reason());
        add(
                throttled || wait.ageMillis() > STALLED_AFTER.toMillis()
                        ? Finding.PUBLISH_STALLED
                        : Finding.PUBLISH_WAITS,
                "waitTopic",
                wait.topic(),
                "millis",
                Long.toString(wait.ageMillis()),
                "waitId",
                wait.reason(),
                "wait",
                wait.description(),
                "waitRemedy",
                wait.remedy(),
                "waitQuota",
                wait.quota());
    }

    private Explanation explainPublisher() {
        SessionReport session = facts.session;
        LiveConnection live = session == null ? null : session.live();
        if (live != null) {
            explainConnection(Objects.requireNonNull(session));
        } else {
            addRefusal();
        }
        PublisherFindings.add(facts, findings);
        AclFindings.add(facts, findings);
        DropFindings.addRecentDrops(facts, findings);
        return findings.conclude();
    }

    private void add(Finding finding, String... values) {
        findings.add(finding, values);
    }

    /**
     * Returns whether the subscriptions are known. Those of a transient session are available only from its
     * connection's node.
     */
    private static boolean isSubscriptionsKnown(SessionReport session) {
        return session.live() != null
                || session.session().owner() == null
                || !session.subscriptions().isEmpty();
    }

    /** Adds the finding that all is well if the client is connected and no other finding is a verdict. */
    private void explainHealthy(SessionReport session) {
        if (session.live() != null && !findings.hasVerdict()) {
            add(facts.topic == null ? Finding.FINE_CLIENT : Finding.FINE);
        }
    }

    // Findings about the connection.

    private @Nullable HistoryEvent newest(String... kinds) {
        List<String> wanted = List.of(kinds);
        return facts.events.stream()
                .filter(event -> wanted.contains(event.details().event()))
                .findFirst()
                .orElse(null);
    }

    private boolean addRefusal() {
        HistoryEvent newest = facts.events.isEmpty() ? null : facts.events.get(0);
        boolean refused = newest != null && newest.details().event().equals("refused");
        if (newest == null
                || !refused && !newest.details().event().equals("violation") && !isRevocation(newest.details())) {
            return false;
        }
        addRejection(refused ? Finding.REFUSED : Finding.BROKE_PROTOCOL, newest);
        return true;
    }

    /** Returns whether a node has closed the connection because of a ban, or another change of the client's access. */
    private static boolean isRevocation(EventDetails event) {
        return event.event().equals("disconnected") && event.reason().equals("not_authorized");
    }

    private void addRejection(Finding finding, HistoryEvent event) {
        String remedy = event.details().remedy();
        add(
                finding,
                "node",
                event.node(),
                "at",
                event.at().toString(),
                "times",
                String.valueOf(event.details().times()),
                "why",
                event.details().why(),
                "remedy",
                remedy.isEmpty() ? Findings.NO_REMEDY : remedy);
    }

    private void explainMissingSession() {
        if (!facts.sessionTrouble.isEmpty()) {
            add(Finding.SESSION_UNKNOWN, "why", facts.sessionTrouble);
        }
        HistoryEvent end = newest("disconnected", "takenOver", "connected");
        ConnectionEnd stored = facts.last == null ? null : facts.last.end();
        addTakeovers();
        if (!addRefusal() && facts.sessionTrouble.isEmpty()) {
            if (end != null && leftWithoutSubscription(end)) {
                addRefusedSubscription();
            } else if (stored != null) {
                add(Finding.SESSION_GONE, "at", time.apply(stored.disconnectedAtMillis()), "why", causeOf(stored));
            } else if (end != null) {
                add(
                        Finding.SESSION_GONE,
                        "at",
                        end.at().toString(),
                        "why",
                        end.details().event().equals("connected")
                                ? ClientMessage.UNKNOWN_CAUSE.cause()
                                : end.details().why());
            } else if (!facts.near.isEmpty()) {
                add(Finding.NEVER_SEEN_ALIKE, "near", facts.near);
            } else {
                add(Finding.NEVER_SEEN);
            }
        }
    }

    private void addTakeovers() {
        HistoryEvent taken = newest("takenOver");
        if (taken != null && facts.takeovers > 0) {
            add(
                    facts.takeovers >= DUPLICATE_ID_TAKEOVERS ? Finding.TAKEN_OVER : Finding.TAKEN_OVER_ONCE,
                    "times",
                    String.valueOf(taken.details().times()),
                    "at",
                    taken.at().toString(),
                    "address",
                    taken.details().address());
        }
    }

    private void explainConnection(SessionReport session) {
        addTakeovers();
        LiveConnection live = session.live();
        if (isDisconnectedBridge(live)) {
            add(Finding.BRIDGE_DOWN, "waiting", Integer.toString(session.waiting()));
        } else if (live != null) {
            HistoryEvent connected = newest("connected");
            add(Finding.CONNECTED, "node", connected == null ? "?" : connected.node(), "address", live.remoteAddress());
            if (live.view().publishesPending() > 0) {
                add(
                        Finding.PUBLISHES_PENDING,
                        "pending",
                        Integer.toString(live.view().publishesPending()));
            }
        } else if (session.session().owner() != null) {
            add(session.state() == SendState.CONNECTION_UNKNOWN ? Finding.NODE_SILENT : Finding.CONNECTING);
        } else {
            addRefusal();
            addOffline(session.session().prepared() && facts.last == null ? Finding.PREPARED : Finding.AWAY, "");
        }
    }

    /** A bridge keeps its local session open, but takes messages only while it is connected to its remote broker. */
    private boolean isDisconnectedBridge(@Nullable LiveConnection live) {
        return live != null && !live.view().writable() && SessionKind.of(facts.client) == SessionKind.BRIDGE;
    }

    private void addNotReading(@Nullable LiveConnection live, String waiting) {
        if (!isDisconnectedBridge(live)) {
            add(Finding.NOT_READING, "waiting", waiting);
        }
    }

    private void addOffline(Finding finding, String filter) {
        SessionReport session = Objects.requireNonNull(facts.session, "only with a session");
        HistoryEvent end = newest("disconnected", "takenOver", "violation");
        ConnectionEnd stored = facts.last == null ? null : facts.last.end();
        add(
                finding,
                "at",
                time.apply(session.disconnectedAtMillis()),
                "why",
                stored != null
                        ? causeOf(stored)
                        : end == null
                                ? ClientMessage.UNKNOWN_CAUSE.cause()
                                : end.details().why(),
                "waiting",
                Integer.toString(session.waiting()),
                "filter",
                filter);
    }

    /** Explains a recorded disconnect. A node's history has more detail, unless it has only earlier connections. */
    private String causeOf(ConnectionEnd stored) {
        HistoryEvent end = newest("disconnected", "takenOver", "violation");
        ConnectionOrigin origin = Objects.requireNonNull(facts.last).origin();
        return end != null && end.details().address().equals(origin.address())
                ? end.details().why()
                : DisconnectCauses.of(stored.reason());
    }

    private void addLastConnection() {
        LastConnection last = facts.last;
        if (last == null || last.end() == null) {
            return;
        }
        ConnectionOrigin origin = last.origin();
        add(
                Finding.LAST_CONNECTION,
                "at",
                time.apply(last.end().seenAtMillis()),
                "node",
                origin.node(),
                "address",
                origin.address(),
                "connectedAt",
                time.apply(origin.connectedAtMillis()));
        if (!facts.lastUser.isEmpty()) {
            add(Finding.LAST_USER, "user", facts.lastUser);
        }
        ConnectionOrigin.Certificate certificate = origin.certificate();
        if (certificate != null) {
            add(
                    Finding.LAST_CERTIFICATE,
                    "serial",
                    certificate.serial(),
                    "expires",
                    Instant.ofEpochSecond(certificate.expiresEpochSeconds()).toString());
        }
    }

    // Findings about queued and dropped messages.

    private void explainQueue(SessionReport session) {
        String waiting = Integer.toString(session.waiting());
        LiveConnection live = session.live();
        String inFlight = live == null ? "0" : Integer.toString(live.view().inFlight());
        switch (session.state()) {
            case STUCK, WAITING -> addWait(session.waitsFor(), waiting);
            case NOT_WRITABLE -> addNotReading(live, waiting);
            case WINDOW_FULL -> add(Finding.WINDOW_FULL, "waiting", waiting, "inFlight", inFlight);
            case SENDING -> add(Finding.SENDING, "waiting", waiting);
            default -> {
                if (live != null && !live.view().writable()) {
                    addNotReading(live, waiting);
                } else if (live != null && live.view().inFlight() > 0) {
                    add(Finding.UNACKNOWLEDGED, "inFlight", inFlight);
                }
            }
        }
        long full = session.session().queue().droppedByLimit() + drops(live, DropReason.QUEUE_FULL);
        long expired = session.session().queue().droppedByExpiry() + drops(live, DropReason.EXPIRED);
        int withheld = session.session().queue().withheld();
        if (withheld > 0 && (facts.topic == null || facts.receiveForbidden != null)) {
            add(
                    Finding.WITHHELD,
                    "waiting",
                    Integer.toString(withheld),
                    "queue",
                    SessionKind.withheldFrom(facts.client));
        }
        addDrops(Finding.QUEUE_FULL, full);
        addDrops(Finding.EXPIRED, expired);
        addDrops(Finding.TOO_LARGE, drops(live, DropReason.TOO_LARGE));
        if (facts.topic == null) { // with a topic, the ACL is checked for it
            addDrops(Finding.DENIED, drops(live, DropReason.NOT_AUTHORIZED));
        }
        addDrops(Finding.SLOW_READER, drops(live, DropReason.SLOW_READER));
        if (facts.topic == null) {
            addRefusedSubscription();
        }
        if (facts.topic == null && live != null && session.subscriptions().isEmpty()) {
            add(Finding.NOT_SUBSCRIBED);
        }
    }

    private void addWait(@Nullable DeliveryWait wait, String waiting) {
        if (wait == null) {
            add(Finding.STUCK, "waiting", waiting);
        } else {
            add(Finding.WAITING, "cause", wait.description());
        }
    }

    private static long drops(@Nullable LiveConnection live, DropReason reason) {
        return live == null ? 0 : live.drops().getOrDefault(reason, 0L);
    }

    private void addDrops(Finding finding, long count) {
        if (count > 0) {
            add(finding, "dropped", Long.toString(count));
        }
    }

    // Findings about the topic.

    private void explainTopic(SessionReport session) {
        if (session.live() == null) {
            findings.addOfflineAcl();
        }
        List<Subscription> matching = session.subscriptions().stream()
                .filter(each -> TopicFilters.matches(TopicFilters.plainFilter(each.filter()), topic))
                .toList();
        if (matching.isEmpty()) {
            explainMismatch(session.subscriptions());
            return;
        }
        for (Subscription each : matching) {
            add(
                    Finding.SUBSCRIBED,
                    "filter",
                    each.filter(),
                    "qos",
                    Integer.toString(each.qos().value()));
        }
        if (session.live() != null || facts.checkedAs != null) {
            if (facts.receiveForbidden != null
                    && matching.stream().allMatch(each -> facts.groups.containsKey(each.filter()))) {
                add(
                        Finding.GROUP_FORBIDDEN,
                        "rule",
                        Findings.rule(facts.receiveForbidden),
                        "filter",
                        matching.get(0).filter());
            } else if (facts.receiveForbidden != null) {
                add(Finding.RECEIVE_FORBIDDEN, "rule", Findings.rule(facts.receiveForbidden));
            } else {
                add(Finding.MAY_RECEIVE);
            }
        }
        if (session.session().owner() == null && matching.stream().allMatch(each -> each.qos() == QoS.AT_MOST_ONCE)) {
            addOffline(Finding.QOS0_AWAY, matching.get(0).filter());
        }
        if (matching.stream().allMatch(each -> TopicFilters.isShared(each.filter()))) {
            explainShared(matching.get(0).filter());
        }
        GroupFindings.addDeclared(facts.declaredGroups, matching, findings);
        // A bridge always sets No Local, to prevent loops.
        if (SessionKind.of(facts.client) != SessionKind.BRIDGE
                && matching.stream().allMatch(Subscription::noLocal)) {
            add(Finding.NO_LOCAL, "filter", matching.get(0).filter());
        }
        explainPublishes();
    }

    /** Reports the evidence of publishes. A queued message usually outlives the route cache's entry for its topic. */
    private void explainPublishes() {
        if (facts.published) {
            add(Finding.PUBLISHED);
        } else if (!facts.publishedAlike.isEmpty()) {
            add(Finding.PUBLISHED_ALIKE, "near", String.join(", ", facts.publishedAlike));
        } else if (facts.sent > 0) {
            add(Finding.RECEIVING, "sent", Long.toString(facts.sent));
        } else {
            add(Finding.NOT_PUBLISHED);
        }
    }

    private void explainMismatch(List<Subscription> subscriptions) {
        if (facts.subscribeForbidden != null) {
            add(Finding.SUBSCRIBE_FORBIDDEN, "rule", Findings.rule(facts.subscribeForbidden));
        }
        addRefusedSubscription();
        if (subscriptions.isEmpty()) {
            add(Finding.NOT_SUBSCRIBED);
            return;
        }
        List<String> filters = subscriptions.stream()
                .map(each -> TopicFilters.plainFilter(each.filter()))
                .toList();
        FilterMismatch nearest = FilterMismatch.of(filters, topic);
        add(nearest.finding(), "filter", nearest.filter());
    }

    /** Returns whether the client disconnected right after a rejected subscription, as mosquitto_sub does. */
    private boolean leftWithoutSubscription(HistoryEvent end) {
        HistoryEvent refused = refusedSubscription();
        return refused != null && refused.at().plus(LEAVES_WITHIN).isAfter(end.at());
    }

    private void addRefusedSubscription() {
        HistoryEvent refused = refusedSubscription();
        if (refused != null) {
            addRejection(Finding.SUBSCRIPTION_REFUSED, refused);
        }
    }

    /** Returns the latest subscription rejection since the client last connected, unless a retry has succeeded. */
    private @Nullable HistoryEvent refusedSubscription() {
        HistoryEvent newest = newest("connected", "subscriptionRefused");
        if (newest == null || !newest.details().event().equals("subscriptionRefused")) {
            return null;
        }
        String rejected = newest.details().messageValues().get("filter");
        boolean isGranted = facts.session != null
                && facts.session.subscriptions().stream()
                        .flatMap(each -> Stream.of(each.filter(), Namespace.local(each.filter())))
                        .anyMatch(filter -> ("'" + filter + "'").equals(rejected));
        return isGranted ? null : newest;
    }

    private void explainGroup(String filter, GroupReport group) {
        GroupQueuesQuery.Home home = Objects.requireNonNull(group.home());
        GroupQueuesQuery.Member member = group.members().get(facts.client);
        if (member == null) {
            return; // it is joining, or has just left
        }
        for (Finding finding : GroupFindings.of(group, home, member, facts.topic != null)) {
            add(
                    finding,
                    "filter",
                    filter,
                    "owner",
                    home.keyOwner(),
                    "held",
                    Integer.toString(member.held()),
                    "waiting",
                    Long.toString(group.size().messages() - group.setAside()),
                    "setAside",
                    Long.toString(group.setAside()));
        }
    }

    private void explainShared(String filter) {
        long others = facts.receivers.stream()
                .filter(each -> filter.equals(each.filter()))
                .filter(each -> !facts.client.equals(each.clientId()))
                .count();
        if (others > 0) {
            add(Finding.SHARED, "filter", filter, "others", Long.toString(others));
        }
    }

    private void explainRetained() {
        if (facts.retained != null) {
            add(Finding.RETAINED, "at", time.apply(facts.retained.publishedAtMillis()));
        } else if (facts.retainedKnown) {
            add(Finding.NOT_RETAINED);
        }
    }
}
