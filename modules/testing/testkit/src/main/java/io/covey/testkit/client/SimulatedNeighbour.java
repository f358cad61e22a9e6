package io.covey.testkit.client;

import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A persistent subscriber with one fault. It only records what it gets; {@link BadNeighbours} checks the others. */
final class SimulatedNeighbour extends SimulatedClient {
    private static final int RECEIVE_MAXIMUM = 100;

    /** The payloads that have arrived. */
    final Set<String> received = new HashSet<>();

    private final Fault fault;
    private final String filter;
    private boolean subscribed;
    private int skips;
    private int lastRequestId = 1;

    enum Fault {
        NONE,
        /** Goes offline for good with messages in flight. */
        VANISHES,
        NEVER_READS,
        NEVER_ACKNOWLEDGES,
        SKIPS_ONE,
        ACKNOWLEDGES_OUT_OF_ORDER,
        /** Adds a subscription for each tenth message. */
        KEEPS_SUBSCRIBING
    }

    SimulatedNeighbour(SimulatedClient.Environment world, String id, Fault fault, String filter) {
        super(world, id, true);
        this.fault = fault;
        this.filter = filter;
        this.skips = fault == Fault.SKIPS_ONE ? 1 : 0;
    }

    /** Leaves this many further messages unacknowledged. */
    void skip(int messages) {
        skips += messages;
    }

    @Override
    protected int receiveMaximum() {
        return RECEIVE_MAXIMUM;
    }

    @Override
    protected void connected(boolean sessionPresent) {
        subscribed = false;
        subscribe(1, filter);
    }

    private void subscribe(int requestId, String wanted) {
        SubscriptionRequest request = new SubscriptionRequest(wanted, QoS.AT_LEAST_ONCE, false, false, 2);
        send(new Subscribe(requestId, Properties.EMPTY, List.of(request)));
    }

    @Override
    protected void packet(ControlPacket packet) {
        if (packet instanceof SubAck) {
            subscribed = true;
            if (fault == Fault.NEVER_READS) {
                stopReading();
            }
        } else if (packet instanceof Publish publish) {
            received.add(new String(publish.payload(), StandardCharsets.UTF_8));
            if (publish.qos() != QoS.AT_MOST_ONCE) {
                respond(new PubAck(publish.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
            }
        }
    }

    private void respond(PubAck ack) {
        if (skips > 0) {
            skips--;
        } else if (fault == Fault.VANISHES && received.size() > RECEIVE_MAXIMUM / 2) {
            disconnectPermanently();
        } else if (fault == Fault.ACKNOWLEDGES_OUT_OF_ORDER) {
            sendAfter(events.between(0, 100_000), ack);
        } else if (fault == Fault.NONE || fault == Fault.SKIPS_ONE || fault == Fault.KEEPS_SUBSCRIBING) {
            send(ack);
        }
        if (fault == Fault.KEEPS_SUBSCRIBING && events.chance(0.1)) {
            lastRequestId++;
            subscribe(lastRequestId, "leak/" + lastRequestId);
        }
    }

    @Override
    public boolean isIdle() {
        return isGone() || (isConnected() && subscribed);
    }
}
