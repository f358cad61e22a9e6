package io.covey.testkit.check;

import io.covey.protocol.QoS;
import io.covey.protocol.topic.TopicFilters;
import io.covey.testkit.check.History.InvariantViolated;
import io.covey.testkit.check.History.PublishKey;
import io.covey.testkit.check.History.Published;
import io.covey.testkit.time.EventQueue;
import io.covey.testkit.time.SimulatedProcess;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the messages of one subscription in one client session. From SUBACK [routes active before SUBACK] until
 * UNSUBSCRIBE, no acknowledged message may be lost [durable before ack]. A QoS 2 message arrives once [exactly once].
 * Messages of one publisher and topic arrive in order [message ordering]. No new message arrives after UNSUBACK.
 * A message that the {@link TopicAcl} denies must not arrive, must not delay the others, and is owed once it is allowed.
 *
 * <p>A transient session may lose messages when its connection closes. Before that, neither a full queue nor
 * the failure of the publisher's node is an excuse [no silent gap].
 */
public final class SubscriptionChecker {
    /** The maximum time until a node resends a message lost between nodes, even if the receiving node was frozen. */
    private static final long REPEAT_MICROS_MAX = 6_000_000;

    /** The maximum time until a client notices that its node has closed the connection. */
    private static final long CLOSE_MICROS_MAX = 1_000;

    private final EventQueue events;
    private final History history;
    private final String client;
    private final String filter;
    private final QoS qos;
    private final boolean persistent;
    /** The checker of the Shared Subscription's group, which has different rules; null for an ordinary subscription. */
    private final @Nullable SharedGroupChecker groupChecker;

    private final Map<String, Boolean> matching = new HashMap<>();
    private final Map<PublishKey, Integer> copies = new HashMap<>();
    private final Map<String, Long> newest = new HashMap<>();
    private final List<Span> live = new ArrayList<>();
    private final List<Span> off = new ArrayList<>();
    private final List<SimulatedProcess> nodes = new ArrayList<>();
    private boolean ended;
    private long endedMicros = History.NEVER;
    /** The number of leading acknowledged messages that have arrived or do not match, and need not be checked again. */
    private int arrived;

    /** The interval between two packets. Its end is {@link History#NEVER} until the second packet is sent. */
    private static final class Span {
        final long fromMicros;
        long untilMicros = History.NEVER;
        /** The highest sequence number received in this interval, by publisher and topic. */
        final Map<String, Long> newest = new HashMap<>();

        Span(long fromMicros) {
            this.fromMicros = fromMicros;
        }
    }

    SubscriptionChecker(
            EventQueue events,
            History history,
            String client,
            String filter,
            QoS qos,
            boolean persistent,
            @Nullable SharedGroupChecker groupChecker) {
        this.events = events;
        this.history = history;
        this.client = client;
        this.filter = filter;
        this.qos = qos;
        this.persistent = persistent;
        this.groupChecker = groupChecker;
    }

    String client() {
        return client;
    }

    boolean persistent() {
        return persistent;
    }

    QoS qos() {
        return qos;
    }

    boolean matches(String topic) {
        return groupChecker == null
                ? matching.computeIfAbsent(topic, t -> TopicFilters.matches(filter, t))
                : groupChecker.matches(topic);
    }

    boolean isEnded() {
        return ended;
    }

    /** Returns whether SUBACK arrived before this time and UNSUBSCRIBE has not been sent. */
    boolean isLiveSince(long micros) {
        return !live.isEmpty() && last(live).untilMicros == History.NEVER && last(live).fromMicros <= micros;
    }

    boolean isLiveAt(long micros) {
        return micros < endedMicros
                && live.stream().anyMatch(span -> span.fromMicros <= micros && micros < span.untilMicros);
    }

    /** Returns the times at which the subscription has ended. */
    LongStream ends() {
        return live.stream()
                .mapToLong(span -> Math.min(span.untilMicros, endedMicros))
                .filter(micros -> micros != History.NEVER);
    }

    /** Records the node of a new connection. */
    public void connectedTo(SimulatedProcess node) {
        nodes.add(node);
    }

    /**
     * Returns until when the cluster certainly had this subscription, if it had it at the given time, and otherwise that
     * time. A transient session ends with its node, possibly long before its client notices.
     */
    long certainlyLiveUntil(long micros) {
        long sessionEnd = persistent ? endedMicros : Math.min(endedMicros, history.lastRanMicros(nodes.get(0)));
        return live.stream()
                .filter(span -> span.fromMicros <= micros)
                .mapToLong(span -> Math.min(span.untilMicros, sessionEnd))
                .map(end -> end == History.NEVER ? end : end - CLOSE_MICROS_MAX)
                .reduce(micros, Math::max);
    }

    /** Returns whether a node ended in this interval while it may have had the session's connection. */
    boolean lostItsNodeBetween(long fromMicros, long untilMicros) {
        return endedMicros >= fromMicros
                && nodes.stream()
                        .anyMatch(node -> history.endedBetween(node, fromMicros, untilMicros)
                                && history.lastRanMicros(node) - REPEAT_MICROS_MAX <= endedMicros);
    }

    /** Records a SUBSCRIBE. Messages published from now on may be delivered. */
    public void subscribing() {
        close(off);
    }

    /** Records a SUBACK. Messages published from now on must be delivered. */
    public void subscribed() {
        if (live.isEmpty() || last(live).untilMicros != History.NEVER) {
            live.add(new Span(events.nowMicros()));
        }
    }

    /** Records an UNSUBSCRIBE. */
    public void unsubscribing() {
        close(live);
    }

    /** Records an UNSUBACK. Messages published from now on must not be delivered. */
    public void unsubscribed() {
        off.add(new Span(events.nowMicros()));
    }

    /** Records the end of the session. */
    public void end() {
        ended = true;
        endedMicros = Math.min(endedMicros, events.nowMicros());
    }

    private void close(List<Span> spans) {
        if (!spans.isEmpty() && last(spans).untilMicros == History.NEVER) {
            last(spans).untilMicros = events.nowMicros();
        }
    }

    private static Span last(List<Span> spans) {
        return spans.get(spans.size() - 1);
    }

    /** Checks a message that arrived at the QoS that follows from the subscription. */
    public void received(PublishKey key) {
        received(key, history.find(key).qos.min(qos));
    }

    /** Checks a message that arrived at the given QoS. */
    public void received(PublishKey key, QoS deliveryQos) {
        Published message = history.arrived(client, key);
        if (!matches(key.topic())) {
            throw new InvariantViolated(client + " has no subscription for " + key);
        }
        if (message.firstSentMicros > history.acl().deniedSinceMicros(client, key.topic())) {
            throw new InvariantViolated(client + " received a message that the ACL denies: " + key);
        }
        if (groupChecker != null) {
            checkStillOn(message);
            groupChecker.received(this, message, deliveryQos);
            return;
        }
        int before = copies.merge(key, 1, Integer::sum) - 1;
        if (history.wills().received(key, client)) {
            if (before > 0 && message.qos == QoS.EXACTLY_ONCE && qos == QoS.EXACTLY_ONCE) {
                throw new InvariantViolated("[exactly once] " + client + " received a will twice at QoS 2: " + key);
            }
            return;
        }
        checkNotOff(message);
        if (before > 0) {
            boolean once = message.qos == QoS.EXACTLY_ONCE && qos == QoS.EXACTLY_ONCE;
            if (message.qos == QoS.AT_MOST_ONCE || once && !history.mayBePublishedTwice(message)) {
                throw new InvariantViolated(
                        "[exactly once] " + client + " received twice at " + message.qos + ": " + key);
            }
            return;
        }
        boolean isLive = !live.isEmpty() && last(live).untilMicros == History.NEVER;
        boolean mayHavePassed = !isLive || message.firstSentMicros < last(live).fromMicros;
        boolean again = mayHavePassed && message.transmissions > 1 || history.mayHaveMetFullQueue(message);
        if (message.expires || message.unordered || again) {
            // Two kinds of message may arrive out of order: one that was first published before the subscription was
            // active and resent later, and an expiring one that an earlier connection skipped, which the next
            // connection cannot know.
            return;
        }
        if (isLive) {
            last(live).newest.merge(key.orderingKey(), key.number(), Math::max);
        }
        long highest = newest.merge(key.orderingKey(), key.number(), Math::max);
        if (highest > key.number()) {
            throw new InvariantViolated(
                    "[message ordering] " + client + " received " + key + " after number " + highest);
        }
    }

    /** Checks that the message was not published while the client was unsubscribed [MQTT-3.10.4-2]. */
    private void checkNotOff(Published message) {
        for (Span span : off) {
            // The message may have been in flight to the node of a transient session that has since resubscribed.
            long madeMicros = persistent ? message.acknowledgedMicros : History.NEVER;
            boolean published = message.firstSentMicros > span.fromMicros
                    && Math.min(madeMicros, events.nowMicros()) < span.untilMicros;
            if (published) {
                throw new InvariantViolated(client + " received after UNSUBACK: " + message.key);
            }
        }
    }

    /**
     * Checks that a group sends no new message to an unsubscribed member [MQTT-3.10.4-2]. A member that resubscribes
     * may receive older messages.
     */
    private void checkStillOn(Published message) {
        boolean isOff = !off.isEmpty() && last(off).untilMicros == History.NEVER;
        if (isOff && message.firstSentMicros > last(off).fromMicros) {
            throw new InvariantViolated(client + " received from its group after UNSUBACK: " + message.key);
        }
    }

    /**
     * Adds the messages that should have arrived but have not. {@code acknowledged} must be append-only between calls.
     */
    void missing(List<Published> acknowledged, List<Missing> missing) {
        if (live.isEmpty() || groupChecker != null) {
            return;
        }
        while (arrived < acknowledged.size() && !mayBeMissing(acknowledged.get(arrived))) {
            arrived++;
        }
        for (Published message : acknowledged.subList(arrived, acknowledged.size())) {
            if (mayBeMissing(message) && isOwed(message) && history.acl().allows(client, message.key.topic())) {
                missing.add(Missing.of(client, persistent, message.key));
            }
        }
    }

    private boolean mayBeMissing(Published message) {
        return matches(message.key.topic()) && !copies.containsKey(message.key);
    }

    private boolean isOwed(Published message) {
        if (message.expires) {
            return false;
        }
        for (Span span : live) {
            if (message.firstSentMicros >= span.fromMicros && isOwed(message, span)) {
                return true;
            }
        }
        return false;
    }

    private boolean isOwed(Published message, Span span) {
        if (persistent && !ended && message.acknowledgedMicros <= span.untilMicros) {
            return true;
        }
        boolean open = span.untilMicros == History.NEVER && !ended;
        boolean overtaken = message.key.number() < span.newest.getOrDefault(message.key.orderingKey(), 0L)
                && !history.mayHaveMetFullQueue(message);
        return open || overtaken;
    }
}
