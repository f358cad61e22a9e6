package io.covey.management.messages;

import io.covey.api.SubscriptionsApi.Subscriber;
import io.covey.bucket.model.SessionKind;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The receivers whose outcomes count for a waiting publish. Client ids omit their tenant, as they do in receipts. */
final class ExpectedReceivers {
    /** The most subscriptions that are examined. */
    static final int SUBSCRIPTIONS_MAX = 256;

    private static final int LISTED_MAX = 5;

    private final Set<String> sessions = new TreeSet<>();
    private final Set<String> groups = new TreeSet<>();
    private final Set<String> clients = new TreeSet<>();
    private final Set<String> failed = new HashSet<>();
    private boolean named;
    private boolean truncated;

    private ExpectedReceivers() {}

    /** Expects only the client that the caller has named. */
    static ExpectedReceivers named(String clientId) {
        ExpectedReceivers expected = new ExpectedReceivers();
        expected.sessions.add(clientId);
        expected.clients.add(Namespace.local(clientId));
        expected.named = true;
        return expected;
    }

    /** Expects the sessions and groups that subscribe to a topic, except the live streams of operators. A bridge counts only if there is no other receiver, since it cannot acknowledge for a device. */
    static ExpectedReceivers of(String topic, List<Subscriber> subscribers, Collection<String> declaredGroups) {
        ExpectedReceivers expected = new ExpectedReceivers();
        expected.truncated = subscribers.size() >= SUBSCRIPTIONS_MAX;
        for (Subscriber each : subscribers) {
            if (!OperatorClient.matches(each.clientId()) && !isBridge(each.clientId())) {
                expected.clients.add(Namespace.local(each.clientId()));
                if (each.share() == null) {
                    expected.sessions.add(each.clientId());
                } else {
                    expected.groups.add(each.filter());
                }
            }
        }
        declaredGroups.stream()
                .filter(filter -> TopicFilters.matches(TopicFilters.plainFilter(filter), topic))
                .forEach(expected.groups::add);
        if (expected.count() == 0) {
            subscribers.stream()
                    .map(Subscriber::clientId)
                    .filter(ExpectedReceivers::isBridge)
                    .forEach(expected.sessions::add);
            expected.clients.addAll(expected.sessions);
        }
        return expected;
    }

    private static boolean isBridge(@Nullable String clientId) {
        return clientId != null && SessionKind.of(clientId) == SessionKind.BRIDGE;
    }

    /** Returns whether this receiver is a bridge that the caller has not asked for. */
    boolean onlyForwards(@Nullable String clientId) {
        return !named && isBridge(clientId);
    }

    /** Returns the number of sessions and groups, each of which has its own outcome. */
    int count() {
        return truncated ? Integer.MAX_VALUE : sessions.size() + groups.size();
    }

    /** Returns the clients that may get the message, including the members of groups, in a fixed order. */
    List<String> clients() {
        return List.copyOf(clients);
    }

    /** Returns the full client ids of the sessions. */
    List<String> sessions() {
        return List.copyOf(sessions);
    }

    /** Returns whether a response that belongs to the request counts if it comes from this client. */
    boolean mayRespond(String clientId) {
        return !named || clients.contains(clientId);
    }

    /** Returns whether the outcome of this client or group counts. */
    boolean includes(@Nullable String clientId, @Nullable String group) {
        return count() == 0 || (group != null && !groups.isEmpty()) || (clientId != null && clients.contains(clientId));
    }

    /** Records that a receiver will not respond. Returns whether that is true of all. */
    boolean allHaveFailed(@Nullable String clientId, @Nullable String group) {
        failed.add(group == null ? String.valueOf(clientId) : group);
        return failed.size() >= count();
    }

    @Override
    public String toString() {
        return Stream.concat(sessions.stream(), groups.stream())
                .limit(LISTED_MAX)
                .collect(Collectors.joining(", ", "", count() > LISTED_MAX ? " and others" : ""));
    }
}
