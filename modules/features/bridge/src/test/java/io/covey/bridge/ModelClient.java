package io.covey.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.spi.ClientConnection;
import io.covey.broker.spi.ClientInput;
import io.covey.protocol.Delivery;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A client of the {@link ModelCluster} with a persistent session. It receives at QoS 2 exactly once. */
public final class ModelClient implements ClientConnection {
    /** Payloads that the cluster has acknowledged, in order. */
    final List<String> acknowledged = new ArrayList<>();

    /** Payloads received, in order. */
    public final List<String> received = new ArrayList<>();

    private final ModelCluster cluster;
    private final String clientId;
    private final Map<Integer, String> inFlight = new HashMap<>();
    private final Set<Integer> unreleased = new HashSet<>();
    private ClientInput input;
    private int packetId;

    ModelClient(ModelCluster cluster, String clientId) {
        this.cluster = cluster;
        this.clientId = clientId;
        connect();
    }

    void connect() {
        Properties properties = Properties.builder()
                .add(Property.SESSION_EXPIRY_INTERVAL, 0xFFFF_FFFFL)
                .build();
        input = cluster.node().connect(0, this);
        reply(new Connect(ProtocolVersion.V5, false, false, 0, properties, clientId, null, null, null));
    }

    boolean isIdle() {
        return inFlight.isEmpty();
    }

    public void subscribe(String filter) {
        reply(new Subscribe(
                ++packetId,
                Properties.EMPTY,
                List.of(new SubscriptionRequest(filter, QoS.EXACTLY_ONCE, true, false, 2))));
    }

    public void publish(String topic, String payload, int qos, boolean retain) {
        publish(topic, payload, qos, retain, Properties.EMPTY);
    }

    void publish(String topic, String payload, int qos, boolean retain, Properties properties) {
        if (qos > 0) {
            inFlight.put(++packetId, payload);
        }
        reply(new Publish(
                false, QoS.of(qos), retain, topic, qos == 0 ? 0 : packetId, properties, ModelRemote.bytes(payload)));
    }

    private void reply(ControlPacket packet) {
        cluster.loop().submit(() -> input.packet(packet));
    }

    @Override
    public void send(ControlPacket packet) {
        if (packet instanceof PubAck ack) {
            completed(ack.packetId(), ack.reason());
        } else if (packet instanceof PubRec rec) {
            assertThat(rec.reason().isError()).isFalse();
            reply(new PubRel(rec.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
        } else if (packet instanceof PubComp comp) {
            completed(comp.packetId(), comp.reason());
        } else if (packet instanceof PubRel rel) {
            unreleased.remove(rel.packetId());
            reply(new PubComp(rel.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
        }
    }

    private void completed(int id, ReasonCode reason) {
        assertThat(reason.isError()).isFalse();
        acknowledged.add(inFlight.remove(id));
    }

    @Override
    public void sendPublish(Delivery delivery, int id, boolean dup, int topicAlias) {
        if (delivery.qos() != QoS.EXACTLY_ONCE || unreleased.add(id)) {
            received.add(ModelRemote.text(delivery.message().payload()));
        }
        if (delivery.qos() == QoS.AT_LEAST_ONCE) {
            reply(new PubAck(id, ReasonCode.SUCCESS, Properties.EMPTY));
        } else if (delivery.qos() == QoS.EXACTLY_ONCE) {
            reply(new PubRec(id, ReasonCode.SUCCESS, Properties.EMPTY));
        }
    }

    @Override
    public void reading(boolean on) {}

    @Override
    public void close() {
        throw new AssertionError("the cluster has closed the connection of " + clientId);
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public String remoteAddress() {
        return clientId;
    }

    @Override
    public String listener() {
        return "model";
    }
}
