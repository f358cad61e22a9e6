package io.covey.connection.subscribe;

import io.covey.connection.settings.ConnectionParameters;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.settings.TextLength;
import io.covey.connection.spi.ConnectionEffects;
import io.covey.connection.spi.ConnectionEvent;
import io.covey.connection.spi.Permissions;
import io.covey.connection.transport.ClientOutput;
import io.covey.connection.transport.ReadingGate;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.protocol.packet.UnsubAck;
import io.covey.protocol.packet.Unsubscribe;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Handles one client's SUBSCRIBE and UNSUBSCRIBE packets: rejects invalid or unauthorized filters, passes the rest to
 * the broker, and merges both outcomes into the acknowledgement.
 */
public final class SubscriptionRequests {
    /** The number of pending requests at which reading pauses. */
    static final int PENDING_MAX = 64;

    /** The total number of filters in pending requests at which reading pauses. One packet is always accepted. */
    static final int PENDING_FILTERS_MAX = 1_024;

    private static final @Nullable String[] NOTHING_COUNTED = {};

    /** The Packet Identifier of an automatic subscription, which has no packet. */
    private static final int NO_PACKET = 0;

    private static final String CLIENT_ID = "%c";

    /** The Retain Handling value that sends retained messages only for a new subscription. */
    private static final int RETAINED_IF_NEW = 1;

    /**
     * A pending request. Its arrays are indexed by filter position.
     *
     * @param reasons the reason codes, with null for filters that await the broker's result
     * @param counted the filters newly counted against the subscription limit; empty if there is no limit
     * @param operator receives the outcome instead of the client, or null
     */
    private record PendingRequest(
            int packetId,
            boolean subscribe,
            @Nullable ReasonCode[] reasons,
            @Nullable String[] counted,
            @Nullable Consumer<ReasonCode> operator) {
        PendingRequest(int packetId, boolean subscribe, @Nullable ReasonCode[] reasons, @Nullable String[] counted) {
            this(packetId, subscribe, reasons, counted, null);
        }
    }

    private final ConnectionEffects effects;
    private final SessionSettings settings;
    private final ConnectionParameters parameters;
    private final ClientOutput output;
    private final ReadingGate gate;
    private final List<PendingRequest> pending = new ArrayList<>(0);
    private Permissions permissions;
    private int pendingFilters;

    /**
     * The last id given to an operator's request. These ids are negative, so they cannot collide with Packet
     * Identifiers.
     */
    private int lastOfOperator = NO_PACKET;

    /** The session's filters, tracked only if a subscription limit is configured. */
    private final Set<String> filters;

    public SubscriptionRequests(
            ConnectionEffects effects,
            SessionSettings settings,
            ConnectionParameters parameters,
            ClientOutput output,
            ReadingGate gate,
            List<Subscription> present,
            Permissions permissions) {
        this.permissions = permissions;
        this.effects = effects;
        this.settings = settings;
        this.parameters = parameters;
        this.output = output;
        this.gate = gate;
        this.filters = settings.subscriptionsMax() > 0 ? new HashSet<>() : Collections.emptySet();
        if (settings.subscriptionsMax() > 0) {
            present.forEach(subscription -> filters.add(subscription.filter()));
        }
    }

    /** Replaces the permissions that authorize new subscriptions. Existing subscriptions are kept. */
    public void setPermissions(Permissions granted) {
        permissions = granted;
    }

    /**
     * Adds the configured automatic subscriptions. The client gets no SUBACK.
     *
     * @param present the session's existing subscriptions
     */
    public void subscribeAutomatically(List<Subscription> present) {
        List<Subscription> wanted = new ArrayList<>(0);
        for (String template : settings.automaticFilters()) {
            String filter = template.replace(CLIENT_ID, parameters.localId());
            boolean widened = template.contains(CLIENT_ID) && TopicFilters.hasWildcard(parameters.localId());
            boolean known = present.stream().anyMatch(each -> each.filter().equals(scoped(filter)));
            if (!widened && !known && isValid(filter)) {
                wanted.add(new Subscription(scoped(filter), QoS.EXACTLY_ONCE, false, false, RETAINED_IF_NEW, 0));
            }
        }
        if (!wanted.isEmpty()) {
            add(new PendingRequest(NO_PACKET, true, new ReasonCode[wanted.size()], NOTHING_COUNTED));
            effects.subscribe(NO_PACKET, wanted);
        }
    }

    /** Returns whether a pending request uses the Packet Identifier. */
    public boolean uses(int packetId) {
        for (int i = 0; i < pending.size(); i++) {
            if (pending.get(i).packetId == packetId) {
                return true;
            }
        }
        return false;
    }

    /**
     * Handles a SUBSCRIBE.
     *
     * @param usedByPublish tests whether a publish uses a Packet Identifier
     */
    public void subscribe(Subscribe packet, IntPredicate usedByPublish) {
        List<SubscriptionRequest> requests = packet.subscriptions();
        @Nullable ReasonCode[] reasons = new ReasonCode[requests.size()];
        List<Subscription> wanted = new ArrayList<>(requests.size());
        @Nullable String[] counted = settings.subscriptionsMax() > 0 ? new String[reasons.length] : NOTHING_COUNTED;
        if (isInUse(packet.packetId(), usedByPublish)) {
            Arrays.fill(reasons, ReasonCode.PACKET_IDENTIFIER_IN_USE);
        } else {
            int subscriptionId = (int) packet.properties().number(Property.SUBSCRIPTION_IDENTIFIER, 0);
            for (int i = 0; i < reasons.length; i++) {
                SubscriptionRequest request = requests.get(i);
                reasons[i] = refusal(request);
                if (reasons[i] == null) {
                    Subscription subscription = subscription(request, subscriptionId);
                    if (settings.subscriptionsMax() > 0 && filters.add(subscription.filter())) {
                        counted[i] = subscription.filter();
                    }
                    wanted.add(subscription);
                } else {
                    effects.reportNotSubscribed(reasons[i], request.filter());
                }
            }
        }
        PendingRequest request = new PendingRequest(packet.packetId(), true, reasons, counted);
        if (wanted.isEmpty()) {
            answer(request);
            return;
        }
        add(request);
        effects.subscribe(packet.packetId(), wanted);
    }

    private boolean isInUse(int packetId, IntPredicate usedByPublish) {
        return parameters.isV5() && (uses(packetId) || usedByPublish.test(packetId)); // [MQTT-2.2.1-3]
    }

    /** Returns the reason for rejecting a filter without involving the broker, or null. */
    private @Nullable ReasonCode refusal(SubscriptionRequest request) {
        String filter = request.filter();
        if (!isValid(filter)) {
            return ReasonCode.TOPIC_FILTER_INVALID;
        }
        boolean shared = TopicFilters.isShared(filter);
        if (!permissions.maySubscribe(TopicFilters.plainFilter(filter), request.qos(), shared)
                || (shared && !permissions.mayJoin(scoped(filter), request.qos()))) {
            return ReasonCode.NOT_AUTHORIZED;
        }
        boolean full = settings.subscriptionsMax() > 0 && filters.size() >= settings.subscriptionsMax();
        return full && !filters.contains(scoped(filter)) ? ReasonCode.QUOTA_EXCEEDED : null;
    }

    /** Returns the filter under which the broker knows one that the client has sent. */
    private String scoped(String filter) {
        return permissions.namespace().topic(filter);
    }

    private boolean isValid(String filter) {
        return !TextLength.exceeds(filter, settings.packets().topicBytesMax())
                // [MQTT-4.7.1-1] [MQTT-4.7.1-2] [MQTT-4.7.3-1] [MQTT-4.8.2-1] [MQTT-4.8.2-2]
                && TopicFilters.isValid(filter)
                && TopicFilters.levels(TopicFilters.plainFilter(filter))
                        <= settings.packets().topicLevelsMax();
    }

    /**
     * Builds the subscription for a request. MQTT 3 bridges get No Local and Retain As Published; configured clients
     * get Retain As Published or separate copies.
     */
    private Subscription subscription(SubscriptionRequest request, int subscriptionId) {
        boolean bridge = parameters.bridge() && !parameters.isV5();
        return new Subscription(
                scoped(request.filter()),
                request.qos(),
                request.noLocal() || bridge && !TopicFilters.isShared(request.filter()),
                request.retainAsPublished()
                        || bridge
                        || settings.retainAsPublished().match(parameters.localId()),
                request.retainHandling(),
                subscriptionId,
                // An MQTT 3 client could not tell the copies apart. A Shared Subscription has its own copy anyway.
                parameters.isV5()
                        && settings.copyPerSubscription().match(parameters.localId())
                        && !TopicFilters.isShared(request.filter()),
                parameters.persistent()
                        && settings.extensions().queuesQos0()
                        && !TopicFilters.isShared(request.filter()));
    }

    /** Handles an UNSUBSCRIBE. */
    public void unsubscribe(Unsubscribe packet, IntPredicate usedByPublish) {
        List<String> asked = packet.filters();
        @Nullable ReasonCode[] reasons = new ReasonCode[asked.size()];
        List<String> wanted = new ArrayList<>(asked.size());
        if (isInUse(packet.packetId(), usedByPublish)) {
            Arrays.fill(reasons, ReasonCode.PACKET_IDENTIFIER_IN_USE);
        } else {
            for (int i = 0; i < reasons.length; i++) {
                String filter = asked.get(i);
                if (!TopicFilters.isValid(filter)) {
                    reasons[i] = ReasonCode.TOPIC_FILTER_INVALID;
                } else {
                    wanted.add(scoped(filter));
                    if (settings.subscriptionsMax() > 0) {
                        filters.remove(scoped(filter));
                    }
                }
            }
        }
        PendingRequest request = new PendingRequest(packet.packetId(), false, reasons, NOTHING_COUNTED);
        if (wanted.isEmpty()) {
            answer(request);
            return;
        }
        add(request);
        effects.unsubscribe(packet.packetId(), wanted);
    }

    /** Changes one subscription on behalf of an operator, bypassing the client's permissions and subscription limit. */
    public void change(SubscriptionChange change, Consumer<ReasonCode> done) {
        SubscriptionRequest wanted = change.localTo(parameters.clientId()).request();
        String filter = scoped(wanted.filter());
        if (!isValid(wanted.filter())) {
            done.accept(ReasonCode.TOPIC_FILTER_INVALID);
            return;
        }
        int number = --lastOfOperator;
        @Nullable ReasonCode[] reasons = new ReasonCode[1];
        if (change.removes()) {
            if (settings.subscriptionsMax() > 0) {
                filters.remove(filter);
            }
            add(new PendingRequest(number, false, reasons, NOTHING_COUNTED, done));
            effects.unsubscribe(number, List.of(filter));
        } else {
            boolean counts = settings.subscriptionsMax() > 0 && filters.add(filter);
            @Nullable String[] counted = counts ? new String[] {filter} : NOTHING_COUNTED;
            add(new PendingRequest(number, true, reasons, counted, done));
            effects.subscribe(number, List.of(subscription(wanted, 0)));
        }
    }

    private void add(PendingRequest request) {
        pending.add(request);
        pendingFilters += request.reasons.length;
        if (pending.size() >= PENDING_MAX || pendingFilters >= PENDING_FILTERS_MAX) {
            gate.hold(ReadingGate.REQUESTS);
        }
    }

    /** Completes a pending request with the broker's results, and sends its acknowledgement. */
    public void answered(int packetId, boolean subscribe, List<ReasonCode> outcomes) {
        PendingRequest request = take(packetId, subscribe);
        int awaited = 0;
        for (ReasonCode reason : request.reasons) {
            awaited += reason == null ? 1 : 0;
        }
        if (awaited != outcomes.size()) {
            throw new IllegalArgumentException("expected " + awaited + " reason codes, got " + outcomes.size());
        }
        int next = 0;
        for (int i = 0; i < request.reasons.length; i++) {
            if (request.reasons[i] == null) {
                request.reasons[i] = outcomes.get(next);
                if (outcomes.get(next) == ReasonCode.QUOTA_EXCEEDED) {
                    effects.report(ConnectionEvent.SUBSCRIPTION_REFUSED, ReasonCode.QUOTA_EXCEEDED);
                }
                if (request.counted.length > 0 && outcomes.get(next).isError()) {
                    filters.remove(request.counted[i]);
                }
                next++;
            }
        }
        pendingFilters -= request.reasons.length;
        if (pending.size() <= PENDING_MAX / 2 && pendingFilters <= PENDING_FILTERS_MAX / 2) {
            gate.release(ReadingGate.REQUESTS);
        }
        answer(request);
    }

    private PendingRequest take(int packetId, boolean subscribe) {
        for (int i = 0; i < pending.size(); i++) {
            PendingRequest request = pending.get(i);
            if (request.packetId == packetId && request.subscribe == subscribe) {
                return pending.remove(i);
            }
        }
        throw new IllegalArgumentException("no pending request has the Packet Identifier " + packetId);
    }

    // [MQTT-2.2.1-6] [MQTT-3.8.4-1] [MQTT-3.8.4-5] [MQTT-3.8.4-7] [MQTT-3.10.4-4..6] [MQTT311-3.10.4-4]
    private void answer(PendingRequest request) {
        List<ReasonCode> reasons = new ArrayList<>(request.reasons.length);
        for (ReasonCode reason : request.reasons) {
            reasons.add(reason == null ? ReasonCode.UNSPECIFIED_ERROR : reason);
        }
        if (request.operator != null) {
            request.operator.accept(reasons.get(0));
        }
        if (request.packetId <= NO_PACKET) {
            return;
        }
        ControlPacket packet = request.subscribe
                ? new SubAck(request.packetId, Properties.EMPTY, reasons) // [MQTT-3.8.4-2] [MQTT-3.8.4-6]
                : new UnsubAck(request.packetId, Properties.EMPTY, parameters.isV5() ? reasons : List.of());
        output.sendAck(packet, reasons.size()); // [MQTT-3.9.3-1] [MQTT-3.11.3-1]
    }
}
