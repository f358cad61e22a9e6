package io.covey.management.diagnosis;

import io.covey.api.DiagnosisApi.EventDetails;
import io.covey.api.DiagnosisApi.HistoryEvent;
import io.covey.broker.Node;
import io.covey.broker.operator.TopicDiagnostics;
import io.covey.observability.ClientHistory;
import io.covey.observability.ClientHistory.Denials;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reports what the ACL has denied to a client's current connection, and as whom it sees that client. */
final class AclFindings {
    /** A rule on the QoS or the RETAIN flag can deny a publish although its topic is allowed, so a denial counts this long. */
    private static final long RECENT_MILLIS = 60_000;

    private static final Set<Finding> DENIALS = Set.of(
            Finding.PUBLISH_FORBIDDEN,
            Finding.PUBLISH_DENIED,
            Finding.SUBSCRIBE_FORBIDDEN,
            Finding.RECEIVE_FORBIDDEN,
            Finding.GROUP_FORBIDDEN);

    private AclFindings() {}

    /** Finds the denials of a client that is connected to this node, without an old one that the ACL no longer makes. */
    static void find(
            @Nullable Node node, int shards, ClientHistory history, String client, Consumer<@Nullable Denials> done) {
        Denials denials = history.denials(client);
        String topic = denials == null ? null : denials.publishTopic();
        if (denials == null || topic == null || node == null || denials.publishAgeMillis() < RECENT_MILLIS) {
            done.accept(denials);
            return;
        }
        List<TopicDiagnostics> results = new CopyOnWriteArrayList<>();
        AtomicInteger pending = new AtomicInteger(shards);
        node.diagnoseTopic(client, topic, result -> {
            results.add(result);
            if (pending.decrementAndGet() == 0) {
                boolean persists = results.stream().anyMatch(each -> each.publishForbidden() != null);
                done.accept(persists ? denials : new Denials(null, "", 0, denials.subscribeRule()));
            }
        });
    }

    /** Adds the findings. Call it after all others about the ACL. */
    static void add(ClientDiagnostics facts, Findings findings) {
        Denials denials = facts.denials;
        if (denials != null && denials.publishTopic() != null && facts.payload == null && facts.topic == null) {
            findings.add(
                    Finding.PUBLISH_DENIED,
                    "deniedTopic",
                    denials.publishTopic(),
                    "seconds",
                    Long.toString(denials.publishAgeMillis() / 1_000),
                    "rule",
                    Findings.rule(denials.publishRule()));
        }
        EventDetails refused = newest(facts, "subscriptionRefused");
        boolean isSubscriptionDenied = findings.has(Finding.SUBSCRIPTION_REFUSED)
                && refused != null
                && refused.reason().equals("not_authorized");
        if (isSubscriptionDenied && denials != null && denials.subscribeRule() != null) {
            findings.add(Finding.DECIDING_RULE, "rule", Findings.rule(denials.subscribeRule()));
        }
        EventDetails connected = newest(facts, "connected");
        if ((isSubscriptionDenied || DENIALS.stream().anyMatch(findings::has))
                && connected != null
                && connected.authMethod().isEmpty()
                && !connected.claimedUser().isEmpty()) {
            findings.add(Finding.UNKNOWN_USER, "user", connected.claimedUser());
        }
    }

    private static @Nullable EventDetails newest(ClientDiagnostics facts, String kind) {
        return facts.events.stream()
                .map(HistoryEvent::details)
                .filter(event -> event.event().equals(kind))
                .findFirst()
                .orElse(null);
    }
}
