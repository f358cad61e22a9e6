package io.covey.testkit.check;

import io.covey.bucket.model.SharedStrategy;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.TopicFilters;
import io.covey.testkit.check.History.InvariantViolated;
import io.covey.testkit.check.History.PublishKey;
import io.covey.testkit.check.History.Published;
import io.covey.testkit.scenario.Scenario;
import io.covey.testkit.time.EventQueue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Checks a Shared Subscription group [MQTT 5.0, 4.8.2]. A message acknowledged while the group had members must be
 * delivered to exactly one of them. A QoS 2 message that was sent to one session must not go to another, even after
 * that session has ended; a QoS 1 message may.
 *
 * <p>A sticky, hashed or one-member group must keep each publisher's order, per topic if it hashes by topic. That
 * applies to the first transmissions, to the first arrivals, and to all transmissions on one connection, so
 * redelivered messages must come first and in order.
 */
public final class SharedGroupChecker {
    /** The maximum time until other nodes detect a node's failure. */
    private static final long UNNOTICED_MICROS_MAX = 12_000_000;

    /** Allows for the interval of Ticks, and for the time that an acknowledgement takes to reach the bucket. */
    private static final long STALL_SLACK_MILLIS = 2_000;

    private final History history;
    private final String group;
    private final String filter;
    private final EventQueue events;
    private final SharedStrategy strategy;
    private final GroupOrder firstSent;
    private final GroupOrder firstReceived;
    private final Map<SimulatedSocket, GroupOrder> sentByConnection = new HashMap<>();
    private final Predicate<SimulatedSocket> isOver;
    private final Map<String, Boolean> matching = new HashMap<>();

    /** Whether a client's session never expires and never subscribes at QoS 0, by client id. */
    private final Map<String, Boolean> keeps = new HashMap<>();

    private final List<SubscriptionChecker> members = new ArrayList<>();
    private final Map<PublishKey, List<Sent>> sent = new HashMap<>();
    private final Map<PublishKey, List<Received>> received = new HashMap<>();
    private final Map<String, List<Long>> receiptMillis = new HashMap<>();
    private long lastProgressMicros;

    /** A PUBLISH that a node has sent to a member. */
    private record Sent(SimulatedSocket socket, QoS qos, boolean dup, long millis) {
        @Override
        public String toString() {
            return socket.clientId() + " at " + millis + " ms (host "
                    + socket.process().host() + ", QoS " + qos.value() + (dup ? ", DUP)" : ")");
        }
    }

    private record Received(SubscriptionChecker by, QoS qos) {}

    /** @param isOver whether a node may consider a connection closed, or other nodes may consider its node dead */
    SharedGroupChecker(
            EventQueue events,
            History history,
            String filter,
            SharedStrategy strategy,
            Predicate<SimulatedSocket> isOver) {
        this.events = events;
        this.history = history;
        this.group = filter;
        this.filter = TopicFilters.plainFilter(filter);
        this.strategy = strategy;
        this.firstSent = new GroupOrder(strategy);
        this.firstReceived = new GroupOrder(strategy);
        this.isOver = isOver;
    }

    /** Returns when a member last received a message that was new to the group. */
    public long lastProgressMicros() {
        return lastProgressMicros;
    }

    /** Returns how many distinct messages the members have received. */
    public int delivered() {
        return received.size();
    }

    /** Registers a future member. */
    void admit(String clientId, boolean keepsItsSession) {
        keeps.put(clientId, keepsItsSession);
    }

    boolean matches(String topic) {
        return matching.computeIfAbsent(topic, t -> TopicFilters.matches(filter, t));
    }

    /** Adds a session in which the client will subscribe. */
    void add(SubscriptionChecker member) {
        members.add(member);
    }

    /** Checks a message that a node sends or resends to a member. */
    void sent(SimulatedSocket socket, PublishKey key, QoS qos, boolean dup) {
        Published message = history.find(key);
        List<Sent> all = sent.computeIfAbsent(key, k -> new ArrayList<>(1));
        all.add(new Sent(socket, qos, dup, events.nowMillis()));
        for (Sent earlier : all) {
            if (!earlier.socket.clientId().equals(socket.clientId()) && !mayRedeliver(message, earlier)) {
                throw new InvariantViolated(
                        "[one member per message] " + this + " sent to two members: " + describe(message));
            }
        }
        // A QoS 2 message is authorized before its transfer into the session, and then has to be sent [MQTT-4.8.2-4].
        boolean bound = qos == QoS.EXACTLY_ONCE && history.couldRead(socket.clientId(), message);
        if (!dup && !bound && !history.mayRead(socket.clientId())) {
            throw new InvariantViolated("[authorization] " + socket.clientId() + " may not read " + describe(message));
        }
        if (all.size() == 1) {
            checkOrder(firstSent, message, "first sent");
        }
        if (!history.mayBePublishedTwice(message)) {
            checkOrder(
                    sentByConnection.computeIfAbsent(socket, s -> new GroupOrder(strategy)),
                    message,
                    "sent on one connection");
        }
    }

    /** Returns whether a message already sent to one member may be redelivered to another. */
    private boolean mayRedeliver(Published message, Sent earlier) {
        return history.mayBePublishedTwice(message)
                || (earlier.qos == QoS.AT_LEAST_ONCE && isOver.test(earlier.socket)); // [MQTT-4.8.2-5]
    }

    private void checkOrder(GroupOrder order, Published message, String event) {
        boolean ordered = strategy.isOrdered() || keeps.size() == 1;
        if (message.qos == QoS.AT_MOST_ONCE || !ordered) {
            return;
        }
        Published later = order.add(message);
        if (later != null
                && !isLateRetry(message, later)
                && !isLeftFromEarlierGroup(message)
                && !wasHeldByStalledMember(message, later)) {
            throw new InvariantViolated("[message ordering] " + this + " " + event + "\n  " + describe(message)
                    + "\nafter\n  " + describe(later));
        }
    }

    /** Returns whether the member that got a message received nothing for the stall timeout before it was overtaken. */
    private boolean wasHeldByStalledMember(Published message, Published later) {
        long until = transmissions(later).get(0).millis();
        long from = until - Scenario.STALL_TIMEOUT_MILLIS + STALL_SLACK_MILLIS;
        return from >= 0
                && transmissions(message).stream()
                        .anyMatch(one -> receiptMillis.getOrDefault(one.socket.clientId(), List.of()).stream()
                                .noneMatch(millis -> millis > from && millis < until - STALL_SLACK_MILLIS));
    }

    /** Returns whether the group has ended since a message, which only a former member can then still receive. */
    private boolean isLeftFromEarlierGroup(Published message) {
        return members.stream()
                .flatMapToLong(SubscriptionChecker::ends)
                .anyMatch(micros -> micros >= message.firstSentMicros
                        && members.stream().noneMatch(member -> member.isLiveAt(micros)));
    }

    /** Returns whether a message was retried after the later one, and its first copy need not have been delivered. */
    private boolean isLateRetry(Published message, Published later) {
        if (message.expires && transmissions(message).stream().anyMatch(Sent::dup)) {
            return true; // a resumed session cannot know that its previous connection skipped the message as expired
        }
        boolean resentAfter = message.transmissions > 1 && message.lastSentMicros >= later.firstSentMicros;
        return resentAfter
                && (history.mayHaveMetFullQueue(message) || !isOwed(message) || mayHaveLostAllMembers(message));
    }

    /** Returns whether the cluster may have removed every member that a message had, such as those on a frozen node. */
    private boolean mayHaveLostAllMembers(Published message) {
        return members.stream()
                .filter(member -> !member.isEnded() && member.isLiveSince(message.firstSentMicros))
                .allMatch(member -> {
                    List<SimulatedSocket> sockets = sentByConnection.keySet().stream()
                            .filter(socket -> socket.clientId().equals(member.client()))
                            .toList();
                    return !keeps(member)
                            && !sockets.isEmpty()
                            && sockets.stream().allMatch(isOver);
                });
    }

    /** Checks a message that a member received, either for the first time or as a QoS 1 duplicate. */
    void received(SubscriptionChecker by, Published message, QoS qos) {
        List<Received> before = received.computeIfAbsent(message.key, k -> new ArrayList<>(1));
        for (Received earlier : before) {
            // A client cannot know whether a session that may have expired is still the earlier one.
            boolean sameClient =
                    earlier.by == by || (!by.persistent() && earlier.by.client().equals(by.client()));
            if (sameClient && earlier.qos != QoS.AT_LEAST_ONCE && !history.mayBePublishedTwice(message)) {
                throw new InvariantViolated(
                        "[exactly once] " + by.client() + " received twice from " + this + ": " + describe(message));
            }
        }
        if (before.isEmpty()) {
            lastProgressMicros = events.nowMicros();
            if (qos != QoS.AT_MOST_ONCE) { // without an acknowledgement, the group cannot wait for the arrival
                checkOrder(firstReceived, message, "first delivered");
            }
        }
        before.add(new Received(by, qos));
        receiptMillis.computeIfAbsent(by.client(), client -> new ArrayList<>()).add(events.nowMillis());
    }

    /** Returns the acknowledged messages that should have reached a member but have not. */
    public List<Missing> missing() {
        return history.acknowledgedMessages().stream()
                .filter(message ->
                        matches(message.key.topic()) && !received.containsKey(message.key) && isOwed(message))
                .map(message -> Missing.ofGroup(group, describe(message)))
                .toList();
    }

    private List<Sent> transmissions(Published message) {
        return sent.getOrDefault(message.key, List.of());
    }

    private String describe(Published message) {
        return message + ", sent to " + transmissions(message);
    }

    @Override
    public String toString() {
        return group + " (" + strategy + ")";
    }

    private boolean isOwed(Published message) {
        if (message.expires || mayBeLost(message)) {
            return false;
        }
        if (members.stream()
                .anyMatch(each -> keeps(each) && !each.isEnded() && each.isLiveSince(message.firstSentMicros))) {
            return true;
        }
        return hasHadMembersSince(message.firstSentMicros);
    }

    /** Returns whether the group has had a member for QoS 1 at every moment, so that it cannot have ended. */
    private boolean hasHadMembersSince(long micros) {
        long until = members.stream()
                .filter(member -> member.qos() != QoS.AT_MOST_ONCE)
                .mapToLong(member -> member.certainlyLiveUntil(micros))
                .reduce(micros, Math::max);
        return until == History.NEVER || (until > micros && hasHadMembersSince(until));
    }

    private boolean keeps(SubscriptionChecker member) {
        return keeps.getOrDefault(member.client(), false);
    }

    /**
     * Returns whether the message may have been lost with a session: a node sent it to that session at QoS 0 or 2, or
     * may have before it died.
     */
    private boolean mayBeLost(Published message) {
        for (Sent one : transmissions(message)) {
            if (one.qos != QoS.AT_LEAST_ONCE && !keeps.getOrDefault(one.socket.clientId(), false)) {
                return true;
            }
        }
        for (SubscriptionChecker member : members) {
            boolean staysWithNode = message.qos.min(member.qos()) != QoS.AT_LEAST_ONCE && !keeps(member);
            if (staysWithNode && lostItsNodeMeanwhile(member, message)) {
                return true;
            }
        }
        return false;
    }

    private boolean lostItsNodeMeanwhile(SubscriptionChecker member, Published message) {
        return member.lostItsNodeBetween(message.firstSentMicros - UNNOTICED_MICROS_MAX, History.NEVER);
    }
}
