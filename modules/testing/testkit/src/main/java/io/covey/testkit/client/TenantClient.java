package io.covey.testkit.client;

import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.testkit.check.History.InvariantViolated;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A tenant's client. Each payload names its tenant and its topic, so a receiver detects every leak. */
final class TenantClient extends SimulatedClient {
    private static final int PACKET_IDS = 65_535;

    /** The payloads that have arrived. */
    final Set<String> received = new HashSet<>();

    /** The payloads that the cluster has acknowledged, except for retained ones. */
    final List<String> acknowledged = new ArrayList<>();

    private final String tenant;
    private final String localId;
    private final List<String> filters;
    private boolean subscribed;
    private @Nullable Publish inFlight;
    private int published;

    /** @param filters its subscriptions; a client without any is a publisher, and has a will */
    TenantClient(SimulatedClient.Environment world, String tenant, String localId, List<String> filters) {
        super(world, tenant + ":" + localId, true);
        this.tenant = tenant;
        this.localId = localId;
        this.filters = filters;
    }

    @Override
    protected String idInConnect() {
        return localId;
    }

    @Override
    protected String userName() {
        return tenant;
    }

    @Override
    protected SessionOptions sessionOptions() {
        Connect.Will will =
                new Connect.Will("w/mortal0", payload("w/mortal0"), QoS.AT_LEAST_ONCE, true, Properties.EMPTY);
        return filters.isEmpty() ? new SessionOptions(false, NEVER_EXPIRES, will) : SessionOptions.PERSISTENT;
    }

    private byte[] payload(String topic) {
        return (tenant + " " + topic + " " + published).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    protected void connected(boolean sessionPresent) {
        subscribed = filters.isEmpty();
        if (!subscribed) {
            List<SubscriptionRequest> requests = filters.stream()
                    .map(filter -> new SubscriptionRequest(filter, QoS.AT_LEAST_ONCE, false, false, 0))
                    .toList();
            send(new Subscribe(1, Properties.EMPTY, requests));
        } else if (inFlight != null) {
            send(inFlight);
        }
    }

    /** Publishes a message, unless the previous one is in flight. */
    void publish(String topic, boolean retain) {
        if (isConnected() && inFlight == null) {
            published++;
            byte[] payload = payload(topic.replaceFirst("^\\$delayed/\\d+/", ""));
            inFlight = new Publish(
                    false, QoS.AT_LEAST_ONCE, retain, topic, published % PACKET_IDS + 1, Properties.EMPTY, payload);
            send(inFlight);
        }
    }

    @Override
    protected void packet(ControlPacket packet) {
        if (packet instanceof SubAck) {
            subscribed = true;
        } else if (packet instanceof PubAck ack && inFlight != null && ack.packetId() == inFlight.packetId()) {
            if (!ack.reason().isError() && !inFlight.retain()) {
                acknowledged.add(new String(inFlight.payload(), StandardCharsets.UTF_8));
            }
            inFlight = null;
        } else if (packet instanceof Publish publish) {
            String payload = new String(publish.payload(), StandardCharsets.UTF_8);
            boolean isOwn = publish.topic().startsWith("$events/")
                    ? payload.contains("\"tenant\":\"" + tenant + "\"") && !payload.contains("$tenants")
                    : payload.startsWith(tenant + " " + publish.topic() + " ");
            if (!isOwn && !tenant.equals(SimulatedTenants.BACKEND)) {
                throw new InvariantViolated(
                        "[tenant isolation] " + id + " received " + payload + " on " + publish.topic());
            }
            received.add(payload);
            if (publish.qos() != QoS.AT_MOST_ONCE) {
                send(new PubAck(publish.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
            }
        }
    }

    @Override
    public boolean isIdle() {
        return isConnected() && subscribed && inFlight == null;
    }
}
