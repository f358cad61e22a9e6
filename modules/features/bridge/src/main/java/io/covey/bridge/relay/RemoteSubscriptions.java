package io.covey.bridge.relay;

import io.covey.bridge.runtime.BridgeContext;
import io.covey.bridge.runtime.BridgeLog;
import io.covey.bridge.runtime.RemoteLink;
import io.covey.bridge.settings.TopicRule;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.codec.PacketEncoder;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.protocol.packet.Unsubscribe;
import io.covey.protocol.topic.TopicFilters;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Subscribes at the remote broker for one connection, one request at a time. A filter that is rejected, ignored or
 * closes the connection is reported, and the other rules work. Owned by the event loop.
 */
public final class RemoteSubscriptions {
    /** The Retain Handling option that sends retained messages only for a new subscription, not on every reconnect. */
    public static final int RETAINED_IF_NEW = 1;

    /** The maximum attempts for a filter that the remote broker rejects with a transient error. */
    private static final int ATTEMPTS_MAX = 3;

    private static final long RETRY_MICROS = 1_000_000;
    private static final int SUBSCRIPTION_ID_MAX = 268_435_455;

    private final BridgeContext context;
    private final SubscriptionHistory history;
    private final RejectionTrial trial;
    private final RemoteLink link;
    private final AckWatchdog watchdog;
    private final boolean sessionPresent;
    private final Runnable done;
    private final Set<String> granted = new HashSet<>();
    private final Map<String, String> rejected = new LinkedHashMap<>();
    private final Map<String, Integer> attempts = new HashMap<>();
    /** The filters that were rejected at QoS 2, and are requested again at QoS 1. */
    private final Set<String> lowered = new HashSet<>();
    /** The subscriptions of the plan that are not granted yet, by filter. */
    private final Map<String, SubscriptionPlan.Planned> missing = new LinkedHashMap<>();
    /** Null before the first request, and after a rejection. */
    private @Nullable SubscriptionPlan plan;

    private List<SubscriptionPlan.Planned> outstanding = List.of();
    private QoS qosMax;
    private boolean qos2Ignored;
    private int packetId;

    /** @param done runs once, when every filter is granted or rejected */
    RemoteSubscriptions(
            BridgeContext context, RelayState state, RemoteLink link, boolean sessionPresent, Runnable done) {
        this.context = context;
        this.link = link;
        this.sessionPresent = sessionPresent;
        this.done = done;
        history = state.subscriptionHistory();
        trial = state.trial();
        watchdog = new AckWatchdog(link, context.ackTimeoutMillis());
        qosMax = history.lacksQos2 ? link.limits.qosMax().min(QoS.AT_LEAST_ONCE) : link.limits.qosMax();
    }

    /** Continues with the subscriptions that the remote session has; returns false if it may lack any. */
    boolean resume() {
        if (history.complete.isEmpty()) {
            return false;
        }
        granted.addAll(history.complete);
        done.run();
        return true;
    }

    void start() {
        history.complete = List.of();
        for (TopicRule rule : context.names.in()) {
            String filter = rule.remoteFilter();
            if (history.isSkipped(filter, context.loop.monotonicMillis())) {
                reject(filter, "the remote broker closes the connection");
            } else if (!link.limits.wildcardsAvailable() && TopicFilters.hasWildcard(filter)) {
                reject(filter, "the remote broker does not support wildcards");
            }
        }
        next();
    }

    private void next() {
        SubscriptionPlan current = plan != null ? plan : replan();
        if (missing.isEmpty()) {
            finish(current);
            return;
        }
        List<SubscriptionPlan.Planned> together = missing.values().stream()
                .filter(each -> !needsIdentifier(each)
                        && history.find(each.filter()) == null
                        && !attempts.containsKey(each.filter()))
                .limit(RemoteLink.FILTERS_PER_PACKET)
                .toList();
        SubscriptionPlan.Planned first = missing.values().iterator().next();
        if (!together.isEmpty()) {
            request(together);
        } else if (history.find(first.filter()) != null) {
            link.ping(() -> request(List.of(first))); // so a failure is attributable to this filter
        } else {
            request(List.of(first));
        }
    }

    private SubscriptionPlan replan() {
        SubscriptionPlan next = SubscriptionPlan.of(context.names.in(), rejected.keySet());
        plan = next;
        missing.clear();
        next.subscriptions().stream()
                .filter(each -> !granted.contains(each.filter()))
                .forEach(each -> missing.put(each.filter(), each));
        return next;
    }

    private boolean needsIdentifier(SubscriptionPlan.Planned subscription) {
        return subscription.overlaps() && link.limits.subscriptionIdsAvailable();
    }

    private QoS requestedQos(SubscriptionPlan.Planned subscription) {
        Suspect suspect = history.find(subscription.filter());
        boolean isLowered = lowered.contains(subscription.filter()) || (suspect != null && suspect.lowered);
        return subscription.qos().min(qosMax).min(isLowered ? QoS.AT_LEAST_ONCE : QoS.EXACTLY_ONCE);
    }

    /** Returns whether QoS 2 may be why the request fails. Only MQTT 5.0 lets a broker announce its maximum. */
    private boolean mayLower(SubscriptionPlan.Planned subscription) {
        return !link.limits.isV5() && requestedQos(subscription) == QoS.EXACTLY_ONCE;
    }

    private void request(List<SubscriptionPlan.Planned> subscriptions) {
        SubscriptionPlan.Planned first = subscriptions.get(0);
        Properties properties = needsIdentifier(first)
                ? Properties.builder()
                        // Derived from the filter, so that identifiers in queued messages stay valid when the rules
                        // change.
                        .add(
                                Property.SUBSCRIPTION_IDENTIFIER,
                                1 + Math.floorMod(first.filter().hashCode(), SUBSCRIPTION_ID_MAX))
                        .build()
                : Properties.EMPTY;
        // Sets Retain As Published and No Local [MQTT 5.0, 3.8.3.1].
        Subscribe packet = new Subscribe(
                ++packetId,
                properties,
                subscriptions.stream()
                        .map(each ->
                                new SubscriptionRequest(each.filter(), requestedQos(each), true, true, RETAINED_IF_NEW))
                        .toList());
        Runnable send = () -> {
            outstanding = subscriptions;
            link.output.send(packet);
        };
        Suspect suspect = history.find(first.filter());
        if (suspect == null) {
            send.run();
        } else {
            ByteWriter encoded = new ByteWriter(64);
            PacketEncoder.encode(packet, link.limits.version(), encoded);
            trial.send(link, suspect, new RejectionTrial.Packet(encoded.size(), 0, send));
        }
    }

    /** Handles a SUBACK; returns false if it has the wrong number of reason codes [MQTT-3.8.4-6]. */
    boolean acknowledged(SubAck response) {
        if (outstanding.isEmpty() || response.packetId() != packetId) {
            return true;
        }
        if (response.reasons().size() != outstanding.size()) {
            return false;
        }
        trial.responded();
        long pauseMicros = context.requestPauseMicros();
        boolean hasQos2 = history.hasGrantedQos2() || response.reasons().contains(ReasonCode.GRANTED_QOS_2);
        for (int i = 0; i < outstanding.size(); i++) {
            String filter = outstanding.get(i).filter();
            ReasonCode reason = response.reasons().get(i);
            Suspect suspect = history.find(filter);
            boolean mayLower = !hasQos2 && mayLower(outstanding.get(i));
            history.responded(filter, reason);
            if (!reason.isError()) {
                if (qos2Ignored || (suspect != null && suspect.lowered)) {
                    history.lacksQos2 = true;
                    qosMax = qosMax.min(QoS.AT_LEAST_ONCE);
                }
                grant(outstanding.get(i), QoS.of(reason.value()));
            } else if (mayLower) {
                lowered.add(filter);
            } else if (isTransient(reason) && attempts.merge(filter, 1, Integer::sum) < ATTEMPTS_MAX) {
                pauseMicros = RETRY_MICROS;
            } else {
                history.rejected();
                reject(filter, BridgeLog.code(reason));
            }
        }
        outstanding = List.of();
        link.after(pauseMicros, this::next);
        return true;
    }

    private static boolean isTransient(ReasonCode reason) {
        return reason == ReasonCode.QUOTA_EXCEEDED || reason == ReasonCode.PACKET_IDENTIFIER_IN_USE;
    }

    private void grant(SubscriptionPlan.Planned subscription, QoS qos) {
        granted.add(subscription.filter());
        missing.remove(subscription.filter());
        boolean needsQos2 = subscription.qos().min(link.limits.qosMax()) == QoS.EXACTLY_ONCE;
        history.granted(subscription.filter(), needsQos2 && qos != QoS.EXACTLY_ONCE);
        if (qos.value()
                < subscription.qos().min(context.settings.limits().qosMax()).value()) {
            context.log.warn(
                    "bridge was granted a lower QoS than its rule asks for",
                    1,
                    () -> "filter=" + subscription.filter() + " requested="
                            + subscription.qos().value() + " granted=" + qos.value() + "; set " + context.key("max-qos")
                            + " to the remote broker's limit");
        }
    }

    private void reject(String filter, String reason) {
        plan = null;
        if (rejected.put(filter, reason) == null) {
            context.log.warn(
                    "bridge cannot subscribe at the remote broker",
                    BridgeLog.MESSAGE_LINES,
                    () -> "filter=" + filter + " reason=" + reason
                            + "; the other rules work, and a later connection retries this one");
        }
    }

    /** Handles a missing SUBACK; returns false if the connection should be closed for it. */
    boolean tick(long nowMillis) {
        if (!watchdog.check(outstanding.isEmpty() ? null : packetId, nowMillis)) {
            return true;
        }
        boolean qos2 = outstanding.stream().anyMatch(each -> requestedQos(each) == QoS.EXACTLY_ONCE);
        if (!qos2 || history.hasGrantedQos2()) {
            return false;
        }
        trial.responded();
        qos2Ignored = true;
        qosMax = QoS.AT_LEAST_ONCE; // AWS IoT Core ignores a SUBSCRIBE with QoS 2
        outstanding = List.of();
        next();
        return true;
    }

    private void finish(SubscriptionPlan plan) {
        if (!link.limits.subscriptionIdsAvailable()) {
            List<String> overlapping = plan.subscriptions().stream()
                    .filter(SubscriptionPlan.Planned::overlaps)
                    .map(SubscriptionPlan.Planned::filter)
                    .toList();
            if (!overlapping.isEmpty()) {
                context.log.warn(
                        "bridge rules overlap, and the remote broker has no Subscription Identifiers",
                        1,
                        () -> "filters=" + overlapping + "; a message that matches several may arrive once for each;"
                                + " add a rule that covers them all");
            }
        }
        // An earlier configuration may have subscribed to a filter that is covered now.
        unsubscribe(plan.covered().stream()
                .filter(filter -> sessionPresent || granted.contains(filter))
                .toList());
    }

    private void unsubscribe(List<String> filters) {
        if (filters.isEmpty()) {
            history.complete = rejected.isEmpty() ? granted() : List.of();
            done.run();
            return;
        }
        int count = Math.min(filters.size(), RemoteLink.FILTERS_PER_PACKET);
        link.output.send(new Unsubscribe(++packetId, Properties.EMPTY, filters.subList(0, count)));
        link.ping(() ->
                link.after(context.requestPauseMicros(), () -> unsubscribe(filters.subList(count, filters.size()))));
    }

    /** Notes that the outstanding request may have caused the end of the connection. */
    void failed(Rejections.DisconnectCause blame) {
        if (blame != Rejections.DisconnectCause.NOT_A_MESSAGE) {
            outstanding.forEach(each -> history.failed(each.filter(), mayLower(each), context.loop.monotonicMillis()));
        }
    }

    /** Returns the filters that the remote broker has granted. */
    List<String> granted() {
        return List.copyOf(granted);
    }

    Set<String> rejected() {
        return rejected.keySet();
    }
}
