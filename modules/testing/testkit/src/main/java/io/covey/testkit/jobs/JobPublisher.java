package io.covey.testkit.jobs;

import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.Publish;
import io.covey.testkit.client.SimulatedClient;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Publishes the jobs of a declared group at QoS 1, several at a time. */
final class JobPublisher extends SimulatedClient {

    private static final int IN_FLIGHT_MAX = 8;
    private static final int TOPICS = 8;

    /** The payloads that the cluster has acknowledged. */
    final List<String> acknowledged = new ArrayList<>();

    /** Those of them that had a subscriber. */
    final List<String> routed = new ArrayList<>();

    /** How often each payload was sent. The group may have one message for each transmission. */
    final Map<String, Integer> transmissions = new HashMap<>();

    private final Map<Integer, Publish> inFlight = new LinkedHashMap<>();
    private int published;

    JobPublisher(Environment world) {
        super(world, "job-publisher", true);
    }

    /** Publishes a job whose payload starts with the outcome, unless the client is offline or its window is full. */
    void publish(JobWorker.Outcome outcome) {
        if (isConnected() && inFlight.size() < IN_FLIGHT_MAX) {
            published++;
            byte[] payload = (outcome + " " + published).getBytes(StandardCharsets.UTF_8);
            // Other clients subscribe to wildcards, which do not match a topic that starts with $.
            Publish job = new Publish(
                    false,
                    QoS.AT_LEAST_ONCE,
                    false,
                    "$jobs/" + published % TOPICS,
                    published,
                    Properties.EMPTY,
                    payload);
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
        List.copyOf(inFlight.values()).forEach(this::transmit);
    }

    @Override
    protected void packet(ControlPacket packet) {
        Publish job = packet instanceof PubAck ack ? inFlight.remove(ack.packetId()) : null;
        if (job != null && !((PubAck) packet).reason().isError()) {
            acknowledged.add(new String(job.payload(), StandardCharsets.UTF_8));
        }
        if (job != null && ((PubAck) packet).reason() == ReasonCode.SUCCESS && version.isV5()) {
            routed.add(new String(job.payload(), StandardCharsets.UTF_8));
        }
    }

    @Override
    public boolean isIdle() {
        return isConnected() && inFlight.isEmpty();
    }
}
