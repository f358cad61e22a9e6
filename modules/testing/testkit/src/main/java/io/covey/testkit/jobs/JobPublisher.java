package io.covey.testkit.jobs;

import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import io.covey.protocol.packet.Publish;
import io.covey.testkit.client.SimulatedClient;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Publishes the jobs of a declared group at QoS 1 or 2, several at a time. */
final class JobPublisher extends SimulatedClient {

    private static final int IN_FLIGHT_MAX = 8;
    private static final int TOPICS = 8;

    /** The payloads that the cluster has acknowledged. */
    final List<String> acknowledged = new ArrayList<>();

    /** Those of them that are known to have had a subscriber. */
    final List<String> routed = new ArrayList<>();

    /** How often each payload was sent. The group may have one message for each transmission. */
    final Map<String, Integer> transmissions = new HashMap<>();

    private final Map<Integer, Publish> inFlight = new LinkedHashMap<>();
    private final Set<Integer> releasing = new LinkedHashSet<>();
    private final QoS qos;
    private int published;

    JobPublisher(Environment world) {
        this(world, QoS.AT_LEAST_ONCE);
    }

    JobPublisher(Environment world, QoS qos) {
        super(world, "job-publisher", true);
        this.qos = qos;
    }

    /** Publishes a job whose payload starts with the outcome, unless the client is offline or its window is full. */
    void publish(JobWorker.Outcome outcome) {
        if (isConnected() && inFlight.size() + releasing.size() < IN_FLIGHT_MAX) {
            published++;
            byte[] payload = (outcome + " " + published).getBytes(StandardCharsets.UTF_8);
            // Other clients subscribe to wildcards, which do not match a topic that starts with $.
            Publish job =
                    new Publish(false, qos, false, "$jobs/" + published % TOPICS, published, Properties.EMPTY, payload);
            inFlight.put(published, job);
            transmit(job);
        }
    }

    private void transmit(Publish job) {
        transmissions.merge(new String(job.payload(), StandardCharsets.UTF_8), 1, Integer::sum);
        send(job);
    }

    @Override
    protected void connected(boolean sessionPresent) {
        releasing.forEach(this::release);
        List.copyOf(inFlight.values()).forEach(this::transmit);
    }

    @Override
    protected void packet(ControlPacket packet) {
        if (packet instanceof PubAck ack) {
            responded(ack.packetId(), ack.reason());
        } else if (packet instanceof PubRec received) {
            responded(received.packetId(), received.reason());
            if (!received.reason().isError() && releasing.add(received.packetId())) {
                release(received.packetId());
            }
        } else if (packet instanceof PubComp complete) {
            releasing.remove(complete.packetId());
        }
    }

    private void release(int packetId) {
        send(new PubRel(packetId, ReasonCode.SUCCESS, Properties.EMPTY));
    }

    private void responded(int packetId, ReasonCode reason) {
        Publish job = inFlight.remove(packetId);
        if (job == null || reason.isError()) {
            return;
        }
        String payload = new String(job.payload(), StandardCharsets.UTF_8);
        acknowledged.add(payload);
        // A resent QoS 2 message gets Success without a subscriber too, because its first attempt may have had one.
        boolean provesSubscriber = qos != QoS.EXACTLY_ONCE || transmissions.getOrDefault(payload, 0) == 1;
        if (reason == ReasonCode.SUCCESS && version.isV5() && provesSubscriber) {
            routed.add(payload);
        }
    }

    @Override
    public boolean isIdle() {
        return isConnected() && inFlight.isEmpty() && releasing.isEmpty();
    }
}
