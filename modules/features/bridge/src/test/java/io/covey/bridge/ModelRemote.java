package io.covey.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bridge.runtime.BridgeEnvironment;
import io.covey.control.EventLoop;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Disconnect;
import io.covey.protocol.packet.PingReq;
import io.covey.protocol.packet.PingResp;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.protocol.packet.Unsubscribe;
import io.covey.protocol.topic.TopicFilters;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A remote broker with sessions and retained messages, whose misbehaviour a test chooses. */
public final class ModelRemote {
    /** A reaction to a PUBLISH: close the connection, as MQTT 3.1.1 brokers reject. */
    public static final Object CLOSE = "close";

    /** A reaction to a packet: no response. */
    public static final Object IGNORE = "ignore";

    /** A reaction to a PUBLISH: acknowledge and discard it, as Mosquitto does for its ACL in MQTT 3.1.1. */
    public static final Object DISCARD = "discard";

    public final Map<String, String> retained = new TreeMap<>();

    /** The messages that it has accepted from the bridge, in order. */
    public final List<Publish> accepted = new ArrayList<>();

    /** Every packet that it has received. */
    final List<ControlPacket> packets = new ArrayList<>();

    /** The PUBACKs and PUBRECs that have not reached the bridge, with their messages. */
    final Map<ControlPacket, Publish> responsesInFlight = new IdentityHashMap<>();

    public final List<Long> connectMillis = new ArrayList<>();

    /** Returns a {@link ReasonCode}, a {@link Disconnect} or one of the constants above. */
    public Function<Publish, Object> onPublish = packet -> ReasonCode.SUCCESS;

    /** Returns a {@link ReasonCode}, {@link #CLOSE} or {@link #IGNORE}. */
    public Function<SubscriptionRequest, Object> onSubscribe = request -> ReasonCode.granted(request.qos());

    /** Returns {@link ReasonCode#SUCCESS}, {@link #CLOSE} or {@link #IGNORE} for a PUBREL. */
    public Supplier<Object> onRelease = () -> ReasonCode.SUCCESS;

    /** Whether a client id gets messages of a topic. Like Mosquitto, the broker grants the subscription anyway. */
    public BiPredicate<String, String> mayRead = (clientId, topic) -> true;

    public UnaryOperator<String> clientIds = UnaryOperator.identity();
    public Properties connAck = Properties.EMPTY;
    public boolean reachable = true;
    public boolean knowsBridgeBit = true;
    public boolean storesRetained = true;
    public boolean retainedForWildcards = true;
    public boolean copyPerSubscription = true;
    public int window = 20;
    public int connAcksToLose;
    public int packetBytesMax = Integer.MAX_VALUE;
    public int filtersPerPacketMax = Integer.MAX_VALUE;
    public int subscriptionsMax = Integer.MAX_VALUE;
    long latencyMicros = 2_000;

    /** The bandwidth of each direction of a connection; 0 for unlimited. */
    public long bytesPerSecond;

    /** Returns after how many bytes a new connection is reset. */
    public LongSupplier bytesUntilReset = () -> Long.MAX_VALUE;

    /** Whether part of a packet counts as activity for the Keep Alive. */
    public boolean countsPartialPackets = true;

    public long carriedBytes;

    private final ManualLoop time;
    private final Map<String, Session> sessions = new LinkedHashMap<>();
    private final Map<ModelLink, Session> links = new LinkedHashMap<>();

    private record Filter(SubscriptionRequest request, long id) {}

    private static final class Session {
        final String clientId;
        final Map<String, Filter> filters = new LinkedHashMap<>();
        final ArrayDeque<Publish> queue = new ArrayDeque<>();
        final Map<Integer, ControlPacket> inFlight = new LinkedHashMap<>();
        final Set<Integer> unreleased = new HashSet<>();
        ModelLink link;
        boolean persistent;
        boolean bridgeBit;
        int packetId;

        Session(String clientId) {
            this.clientId = clientId;
        }
    }

    ModelRemote(ManualLoop time) {
        this.time = time;
    }

    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    public static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    public List<String> payloads() {
        return accepted.stream().map(each -> text(each.payload())).toList();
    }

    public <T> List<T> packets(Class<T> type) {
        return packets.stream().filter(type::isInstance).map(type::cast).toList();
    }

    // What a test does.

    BridgeEnvironment.Network network(EventLoop bridgeLoop) {
        return (address, greeting, input) -> bridgeLoop.schedule(2 * latencyMicros, () -> {
            if (reachable) {
                ModelLink link = new ModelLink(time, bridgeLoop, this, greeting.version(), input);
                links.put(link, null);
                input.connected(link);
            } else {
                input.lost("nobody listens there");
            }
        });
    }

    /** Makes the broker react so to every QoS 2 packet. A reason code applies to SUBSCRIBE; the others then close. */
    public void rejectQos2(Object reaction) {
        Object other = reaction instanceof ReasonCode ? CLOSE : reaction;
        Function<Publish, Object> before = onPublish;
        onPublish = packet -> packet.qos() == QoS.EXACTLY_ONCE ? other : before.apply(packet);
        onSubscribe = request -> request.qos() == QoS.EXACTLY_ONCE ? reaction : ReasonCode.granted(request.qos());
        onRelease = () -> other;
    }

    public int connections() {
        return links.size();
    }

    public void cut() {
        new ArrayList<>(links.keySet()).forEach(ModelLink::cut);
    }

    /** Makes all connections drop their packets without notifying either side. */
    public void silence() {
        links.keySet().forEach(link -> link.silent = true);
    }

    /** Lets a reset reach the bridge on the connections that were silent. */
    public void resetSilent() {
        for (ModelLink link : new ArrayList<>(links.keySet())) {
            if (link.silent) {
                link.silent = false;
                link.cut();
            }
        }
    }

    public void forgetSessions() {
        cut();
        sessions.clear();
    }

    public void restartEmpty() {
        forgetSessions();
        retained.clear();
    }

    /** Sends any packet to all clients. */
    public void inject(ControlPacket packet) {
        links.keySet().forEach(link -> link.toBridge(packet));
    }

    /** Publishes as another client; returns whether a session has got the message. */
    public boolean publish(String topic, String payload, int qos, boolean retain) {
        return route(null, new Publish(false, QoS.of(qos), retain, topic, 0, Properties.EMPTY, bytes(payload)));
    }

    // The protocol.

    void closed(ModelLink link) {
        Session session = links.remove(link);
        if (session != null && session.link == link) {
            session.link = null;
            if (!session.persistent) {
                sessions.remove(session.clientId, session);
            }
        }
    }

    static int size(ControlPacket packet) {
        return packet instanceof Publish publish ? 8 + publish.topic().length() + publish.payload().length : 4;
    }

    void receive(ModelLink link, ControlPacket packet) {
        packets.add(packet);
        Session session = links.get(link);
        if (packet instanceof Connect connect) {
            connect(link, connect);
        } else if (packet instanceof Publish publish) {
            published(session, publish);
        } else if (packet instanceof Subscribe subscribe) {
            subscribe(session, subscribe);
        } else if (packet instanceof Unsubscribe unsubscribe) {
            unsubscribe.filters().forEach(session.filters::remove);
        } else if (packet instanceof PubRel release) {
            Object reaction = onRelease.get();
            if (reaction == CLOSE) {
                link.closeRemoteEnd();
            } else if (reaction != IGNORE) {
                session.unreleased.remove(release.packetId());
                link.toBridge(new PubComp(release.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
            }
        } else if (packet instanceof PubRec received) {
            assertThat(received.reason()).isEqualTo(ReasonCode.SUCCESS);
            PubRel release = new PubRel(received.packetId(), ReasonCode.SUCCESS, Properties.EMPTY);
            session.inFlight.replace(received.packetId(), release);
            link.toBridge(release);
        } else if (packet instanceof PubAck ack) {
            assertThat(ack.reason()).isEqualTo(ReasonCode.SUCCESS); // Azure Event Grid accepts no other
            completed(session, ack.packetId());
        } else if (packet instanceof PubComp complete) {
            completed(session, complete.packetId());
        } else if (packet instanceof PingReq) {
            link.toBridge(new PingResp());
        }
    }

    private void connect(ModelLink link, Connect connect) {
        connectMillis.add(time.monotonicMillis());
        if (connect.bridge() && !knowsBridgeBit) {
            link.closeRemoteEnd();
            return;
        }
        String clientId = clientIds.apply(connect.clientId());
        Session before = sessions.get(clientId);
        if (before != null && before.link != null) {
            if (before.link.version.isV5()) {
                before.link.toBridge(new Disconnect(ReasonCode.SESSION_TAKEN_OVER, Properties.EMPTY));
            }
            before.link.closeRemoteEnd();
        }
        boolean present = !connect.cleanStart() && sessions.containsKey(clientId);
        Session session = present ? before : new Session(clientId);
        sessions.put(clientId, session);
        links.put(link, session);
        session.link = link;
        session.bridgeBit = connect.bridge();
        session.persistent = link.version.isV5()
                ? connect.properties().number(Property.SESSION_EXPIRY_INTERVAL, 0) > 0
                : !connect.cleanStart();
        if (connAcksToLose > 0) {
            connAcksToLose--;
            link.cut();
            return;
        }
        link.toBridge(new ConnAck(present, ReasonCode.SUCCESS, link.version.isV5() ? connAck : Properties.EMPTY));
        session.inFlight
                .values()
                .forEach(
                        each -> link.toBridge(each instanceof Publish sent ? with(sent, true, sent.packetId()) : each));
        pump(session);
    }

    private void published(Session session, Publish packet) {
        ModelLink link = session.link;
        boolean known = packet.qos() == QoS.EXACTLY_ONCE && session.unreleased.contains(packet.packetId());
        Object reaction = known ? DISCARD : onPublish.apply(packet);
        if (reaction instanceof Disconnect disconnect) {
            link.toBridge(disconnect);
        }
        if (reaction == CLOSE || reaction instanceof Disconnect) {
            link.closeRemoteEnd();
            return;
        }
        if (reaction == ReasonCode.SUCCESS) {
            accepted.add(packet);
            if (packet.qos() == QoS.EXACTLY_ONCE) {
                session.unreleased.add(packet.packetId());
            }
            route(session, packet);
        }
        ReasonCode reason = reaction instanceof ReasonCode code ? code : ReasonCode.SUCCESS;
        if (reaction != IGNORE && packet.qos() != QoS.AT_MOST_ONCE) {
            ControlPacket response = packet.qos() == QoS.AT_LEAST_ONCE
                    ? new PubAck(packet.packetId(), reason, Properties.EMPTY)
                    : new PubRec(packet.packetId(), reason, Properties.EMPTY);
            responsesInFlight.put(response, packet);
            link.toBridge(response);
        }
    }

    private boolean route(Session from, Publish message) {
        if (message.retain() && message.payload().length == 0) {
            retained.remove(message.topic());
        } else if (message.retain() && storesRetained) {
            retained.put(message.topic(), text(message.payload()));
        }
        boolean routed = false;
        for (Session session : sessions.values()) {
            for (Filter filter : session.filters.values()) {
                SubscriptionRequest request = filter.request;
                if (TopicFilters.matches(request.filter(), message.topic())
                        && !(session == from && (request.noLocal() || session.bridgeBit))) {
                    routed |= deliver(
                            session,
                            filter,
                            message,
                            message.retain() && (request.retainAsPublished() || session.bridgeBit));
                    if (!copyPerSubscription) {
                        break;
                    }
                }
            }
        }
        return routed;
    }

    private void subscribe(Session session, Subscribe packet) {
        List<Object> reactions =
                packet.subscriptions().stream().map(onSubscribe).toList();
        if (reactions.contains(CLOSE)
                || reactions.size() > filtersPerPacketMax
                || session.filters.size() >= subscriptionsMax) {
            session.link.closeRemoteEnd();
            return;
        }
        if (reactions.contains(IGNORE)) {
            return;
        }
        List<ReasonCode> reasons =
                reactions.stream().map(ReasonCode.class::cast).toList();
        session.link.toBridge(new SubAck(packet.packetId(), Properties.EMPTY, reasons));
        for (int i = 0; i < reasons.size(); i++) {
            SubscriptionRequest request = packet.subscriptions().get(i);
            SubscriptionRequest granted = reasons.get(i).isError()
                    ? request
                    : new SubscriptionRequest(
                            request.filter(),
                            QoS.of(reasons.get(i).value()),
                            request.noLocal(),
                            request.retainAsPublished(),
                            request.retainHandling());
            Filter filter = new Filter(granted, packet.properties().number(Property.SUBSCRIPTION_IDENTIFIER, 0));
            if (!reasons.get(i).isError()
                    && (session.filters.put(request.filter(), filter) == null || request.retainHandling() == 0)
                    && (retainedForWildcards || !TopicFilters.hasWildcard(request.filter()))) {
                retained.forEach((topic, payload) -> {
                    if (TopicFilters.matches(request.filter(), topic)) {
                        deliver(
                                session,
                                filter,
                                new Publish(false, QoS.AT_LEAST_ONCE, true, topic, 0, Properties.EMPTY, bytes(payload)),
                                true);
                    }
                });
            }
        }
    }

    private boolean deliver(Session session, Filter filter, Publish message, boolean retain) {
        QoS qos = message.qos().min(filter.request.qos());
        if (!mayRead.test(session.clientId, message.topic()) || (qos == QoS.AT_MOST_ONCE && session.link == null)) {
            return false;
        }
        Properties properties = filter.id == 0
                ? Properties.EMPTY
                : Properties.builder()
                        .add(Property.SUBSCRIPTION_IDENTIFIER, filter.id)
                        .build();
        session.queue.add(new Publish(false, qos, retain, message.topic(), 0, properties, message.payload()));
        pump(session);
        return true;
    }

    private void completed(Session session, int packetId) {
        session.inFlight.remove(packetId);
        pump(session);
    }

    private void pump(Session session) {
        while (session.link != null && !session.queue.isEmpty() && session.inFlight.size() < window) {
            Publish next = session.queue.remove();
            if (next.qos() != QoS.AT_MOST_ONCE) {
                next = with(next, false, ++session.packetId);
                session.inFlight.put(next.packetId(), next);
            }
            session.link.toBridge(next);
        }
    }

    private static Publish with(Publish message, boolean dup, int packetId) {
        return new Publish(
                dup,
                message.qos(),
                message.retain(),
                message.topic(),
                packetId,
                message.properties(),
                message.payload());
    }
}
