package io.covey.testkit.check;

import io.covey.bucket.model.SharedStrategy;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.Publish;
import io.covey.testkit.scenario.Scenario;
import io.covey.testkit.scenario.SimulationAddOn;
import io.covey.testkit.time.EventQueue;
import io.covey.testkit.time.SimulatedProcess;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Records what clients sent and received. {@link SubscriptionChecker} checks subscriptions, {@link WillChecker} wills,
 * {@link RetainedHistory} retained messages and {@link SingleOwnerChecker} connections.
 */
public final class History {
    /** The timestamp of an event that has not happened. */
    public static final long NEVER = Long.MAX_VALUE;

    private static final long EXPIRY_SLACK_SECONDS = 2;
    /** The maximum time that a PUBLISH waits in the socket of a frozen node. */
    private static final long UNREAD_SECONDS_MAX = 30;

    /** Thrown when an invariant is violated. The message names the invariant. */
    public static final class InvariantViolated extends AssertionError {
        public InvariantViolated(String message) {
            super(message);
        }
    }

    /** Identifies a publish by its publisher, its topic, and its sequence number for that publisher and topic. */
    public record PublishKey(String publisher, String topic, long number) {
        /** Returns a hash that is cheaper than the generated one, because key lookups are frequent. */
        @Override
        public int hashCode() {
            return (publisher.hashCode() * 31 + topic.hashCode()) * 31 + Long.hashCode(number);
        }

        public String payload() {
            return publisher + " " + topic + " " + number;
        }

        /** Returns the ordering key. Publishes with equal ordering keys must be delivered in order. */
        String orderingKey() {
            return publisher + " " + topic;
        }

        public static PublishKey parse(String payload) {
            int first = payload.indexOf(' ');
            int second = payload.indexOf(' ', first + 1);
            return new PublishKey(
                    payload.substring(0, first),
                    payload.substring(first + 1, second),
                    Long.parseLong(payload.substring(second + 1)));
        }
    }

    /** A publish and its outcome. */
    public static final class Published {
        final PublishKey key;
        /** The position among all publishes of the run. */
        final int index;

        final QoS qos;
        final boolean expires;
        /** Whether the publisher's protocol version lets the broker report a rejection. */
        final boolean reportsRejections;

        final long firstSentMicros;
        long lastSentMicros;
        public int transmissions;
        /** Whether a node may process this publish after those of the client's next connection. */
        boolean unordered;

        /** Whether any subscriber has received the message. */
        boolean arrived;

        long acknowledgedMicros = NEVER;

        private Published(
                PublishKey key, int index, QoS qos, boolean expires, boolean reportsRejections, long nowMicros) {
            this.key = key;
            this.index = index;
            this.qos = qos;
            this.expires = expires;
            this.reportsRejections = reportsRejections;
            this.firstSentMicros = nowMicros;
        }

        boolean isAcknowledged() {
            return acknowledgedMicros != NEVER;
        }

        @Override
        public String toString() {
            return "'" + key.payload() + "' (QoS " + qos.value() + (expires ? ", expires" : "") + ") published at "
                    + firstSentMicros / 1000 + " ms"
                    + (transmissions > 1 ? ", last resent at " + lastSentMicros / 1000 + " ms" : "")
                    + (isAcknowledged() ? ", acknowledged at " + acknowledgedMicros / 1000 + " ms" : "");
        }
    }

    private final EventQueue events;
    private final Map<PublishKey, Published> published = new LinkedHashMap<>();
    private final List<Published> acknowledged = new ArrayList<>();
    private final List<SubscriptionChecker> subscriptions = new ArrayList<>();
    private final Map<SimulatedProcess, Long> endedMicros = new LinkedHashMap<>();
    private final Map<SimulatedProcess, Long> endsMicros = new LinkedHashMap<>();
    private final Map<String, SharedGroupChecker> groupCheckers = new LinkedHashMap<>();
    private final Map<String, SharedGroupChecker> groupCheckerByClient = new HashMap<>();
    private final WillChecker wills;
    private final RetainedHistory retained;
    private final boolean overflows;
    private final boolean refuses;
    /** When each client lost its read right. */
    private final Map<String, Long> revoked = new HashMap<>();

    private final TopicAcl acl = new TopicAcl();

    private long deliveries;
    private long restoredMicros = -1;

    public History(EventQueue events, Scenario scenario) {
        this.events = events;

        this.refuses = scenario.rejectsPublishes();
        this.overflows = scenario.has(Scenario.Feature.SMALL_QUEUES);
        this.wills = new WillChecker(events, this);
        this.retained = new RetainedHistory(events);
    }

    /**
     * Returns whether a full queue may have rejected the first transmission, so that a resend arrives after later
     * messages.
     */
    boolean mayHaveMetFullQueue(Published message) {
        return overflows && message.transmissions > 1;
    }

    /**
     * Returns whether the cluster may treat a resent publish as a new one. That is allowed at QoS 1, and when the
     * broker rejected the publish and released its Packet Identifier but the client missed the rejection.
     */
    boolean mayBePublishedTwice(Published message) {
        boolean mayHaveBeenRefused = refuses && message.reportsRejections;
        return message.transmissions > 1 && (message.qos == QoS.AT_LEAST_ONCE || mayHaveBeenRefused);
    }

    public WillChecker wills() {
        return wills;
    }

    public RetainedHistory retained() {
        return retained;
    }

    /** Records that a client sent or resent a PUBLISH. */
    public void sent(PublishKey key, QoS qos, boolean expires, boolean reportsRejections) {
        Published message = published.computeIfAbsent(
                key, k -> new Published(k, published.size(), qos, expires, reportsRejections, events.nowMicros()));
        message.lastSentMicros = events.nowMicros();
        message.transmissions++;
    }

    /**
     * Marks a publish as unordered, because it was pipelined behind a CONNECT that the client abandoned without a
     * response.
     */
    public void markUnordered(PublishKey key) {
        find(key).unordered = true;
    }

    /** Records a PUBACK or the first PUBREC. */
    public void acknowledged(PublishKey key) {
        Published message = published.get(key);
        if (message == null) {
            throw new InvariantViolated("acknowledgement for a message that was never published: " + key);
        }
        if (!message.isAcknowledged()) {
            message.acknowledgedMicros = events.nowMicros();

            acknowledged.add(message);
        }
    }

    /**
     * Records the end of a node's incarnation, which includes being frozen for longer than the lease.
     *
     * @param atMicros when the incarnation last ran
     */
    public void ended(SimulatedProcess incarnation, long atMicros) {
        if (endedMicros.putIfAbsent(incarnation, atMicros) == null) {
            endsMicros.put(incarnation, events.nowMicros());
        }
    }

    /** Returns whether the incarnation ended no later than the given duration after the given time. */
    boolean endedSoonAfter(SimulatedProcess incarnation, long sinceMicros, long withinMicros) {
        Long ended = endedMicros.get(incarnation);
        return ended != null && ended <= sinceMicros + withinMicros;
    }

    /** Returns whether any incarnation ended in this interval. A frozen incarnation ends when it resumes. */
    boolean anyEndedBetween(long fromMicros, long untilMicros) {
        return endsMicros.keySet().stream().anyMatch(incarnation -> endedBetween(incarnation, fromMicros, untilMicros));
    }

    boolean endedBetween(SimulatedProcess incarnation, long fromMicros, long untilMicros) {
        Long end = endsMicros.get(incarnation);
        return end != null && end >= fromMicros && end <= untilMicros;
    }

    /** Returns when an incarnation last ran, or {@link #NEVER} if it has not ended. */
    long lastRanMicros(SimulatedProcess incarnation) {
        return endedMicros.getOrDefault(incarnation, NEVER);
    }

    /** Records that the cluster is restored from a backup file that is taken now. */
    public void restored() {
        restoredMicros = events.nowMicros();
    }

    /** Returns the time of the latest restore, or -1. */
    public long restoredMicros() {
        return restoredMicros;
    }

    /**
     * Starts checking a Shared Subscription group.
     *
     * @param isOver whether a node may consider a connection closed, or other nodes may consider its node dead
     */
    public SharedGroupChecker group(String filter, SharedStrategy strategy, Predicate<SimulatedSocket> isOver) {
        return groupCheckers.computeIfAbsent(filter, f -> new SharedGroupChecker(events, this, f, strategy, isOver));
    }

    /** Grants or revokes a client's right to receive messages. */
    public void setMayRead(String client, boolean allowed) {
        if (allowed) {
            revoked.remove(client);
        } else {
            revoked.putIfAbsent(client, events.nowMicros());
        }
    }

    /** Returns the changing ACL of the ordinary subscribers. */
    public TopicAcl acl() {
        return acl;
    }

    public boolean mayRead(String client) {
        return !revoked.containsKey(client);
    }

    boolean couldRead(String client, Published message) {
        return message.firstSentMicros < revoked.getOrDefault(client, NEVER);
    }

    /**
     * Registers a client whose only subscription will be to this group.
     *
     * @param keepsItsSession whether the client's session never expires and never subscribes at QoS 0
     */
    public void share(String client, SharedGroupChecker groupChecker, boolean keepsItsSession) {
        groupChecker.admit(client, keepsItsSession);
        groupCheckerByClient.put(client, groupChecker);
    }

    public boolean isGroupMember(String client) {
        return groupCheckerByClient.containsKey(client);
    }

    /** Starts checking a new session in which the client will subscribe to this filter. */
    public SubscriptionChecker listen(String client, String filter, QoS qos, boolean persistent) {
        SharedGroupChecker groupChecker = groupCheckerByClient.get(client);
        SubscriptionChecker subscription =
                new SubscriptionChecker(events, this, client, filter, qos, persistent, groupChecker);
        subscriptions.add(subscription);
        if (groupChecker != null) {
            groupChecker.add(subscription);
        }
        return subscription;
    }

    /** Checks a PUBLISH that a node sends to a client. */
    public void sentToClient(SimulatedSocket socket, Publish publish) {
        checkExpiry(publish);
        SharedGroupChecker groupChecker = groupCheckerByClient.get(socket.clientId());
        if (groupChecker != null) {
            PublishKey key = PublishKey.parse(new String(publish.payload(), StandardCharsets.UTF_8));
            groupChecker.sent(socket, key, publish.qos(), publish.dup());
        }
    }

    /** Checks that the Message Expiry Interval is reduced by the time that the message has waited [MQTT-3.3.2-6]. */
    private void checkExpiry(Publish publish) {
        long left = publish.properties().number(Property.MESSAGE_EXPIRY_INTERVAL, -1);
        if (left < 0 || publish.payload().length == 0) {
            return;
        }
        Published message = find(PublishKey.parse(new String(publish.payload(), StandardCharsets.UTF_8)));
        if (message.expires) {
            return; // SimulatedSocket checks messages that expire soon
        }
        long gone = Scenario.LASTING_SECONDS - left;
        long least = (events.nowMicros() - message.lastSentMicros) / 1_000_000 - UNREAD_SECONDS_MAX;
        long most = (events.nowMicros() - message.firstSentMicros) / 1_000_000 + EXPIRY_SLACK_SECONDS;
        if (gone < least || gone > most) {
            throw new InvariantViolated("[MQTT-3.3.2-6]: " + message.key + " has " + left + " s left, " + least + " to "
                    + most + " s after it was published");
        }
    }

    public Published find(PublishKey key) {
        Published message = published.get(key);
        if (message == null) {
            throw new InvariantViolated("message was never published: " + key);
        }
        return message;
    }

    List<SubscriptionChecker> subscriptions() {
        return subscriptions;
    }

    /** Looks up a publish that a client has received, and fails if it was never sent. */
    Published arrived(String client, PublishKey key) {
        deliveries++;
        Published message = published.get(key);
        if (message == null) {
            throw new InvariantViolated(client + " received a message that was never published: " + key);
        }
        message.arrived = true;
        return message;
    }

    /** Returns the acknowledged messages that a client or group should have received by now but has not. */
    public List<Missing> missing() {
        List<Missing> missing = new ArrayList<>();
        for (SubscriptionChecker subscription : subscriptions) {
            if (!subscription.isEnded()) {
                subscription.missing(acknowledged, missing);
            }
        }
        groupCheckers.values().forEach(groupChecker -> missing.addAll(groupChecker.missing()));
        wills.missing(missing);
        return missing;
    }

    /**
     * Runs the checks that need the complete history, at the end of a run.
     *
     * @param dropped whether full queues explain the missing messages
     */
    public void verify(Predicate<List<Missing>> dropped) {
        List<Missing> missing = new ArrayList<>();
        subscriptions.forEach(subscription -> subscription.missing(acknowledged, missing));
        groupCheckers.values().forEach(groupChecker -> missing.addAll(groupChecker.missing()));
        if (!missing.isEmpty() && !dropped.test(missing)) {
            throw new InvariantViolated("[durable before ack, routes active before SUBACK] " + missing.size()
                    + " lost, such as " + missing.subList(0, Math.min(3, missing.size())));
        }
        wills.verify();
    }

    /** Describes all publishes and wills for an add-on. */
    public List<SimulationAddOn.Sent> describe() {
        return published.values().stream().map(this::describe).toList();
    }

    private SimulationAddOn.Sent describe(Published message) {
        PublishKey key = message.key;
        boolean will = wills.isWill(key);
        return new SimulationAddOn.Sent(
                key.payload(),
                key.publisher(),
                key.topic(),
                key.number(),
                will ? message.arrived : message.isAcknowledged(),
                !mayBePublishedTwice(message),
                !will && !message.unordered && !mayHaveMetFullQueue(message),
                message.firstSentMicros <= restoredMicros);
    }

    List<Published> acknowledgedMessages() {
        return acknowledged;
    }

    public int acknowledgedCount() {
        return acknowledged.size();
    }

    public long deliveries() {
        return deliveries;
    }
}
