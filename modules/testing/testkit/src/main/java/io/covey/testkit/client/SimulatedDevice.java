package io.covey.testkit.client;

import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.testkit.check.History.InvariantViolated;
import io.covey.testkit.check.History.PublishKey;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A device that pipelines its packets. Right after CONNECT it subscribes to its own topic, publishes a message there,
 * and publishes its state; its will sets another state. It reconnects while its old connection is still open. The
 * device must receive its own message, and all its states, including wills, must arrive in the order sent
 * [per-client ordering].
 */
final class SimulatedDevice extends SimulatedReceiver {
    private static final int SUBSCRIBE_ID = 1;
    private static final int ECHO_ID = 2;
    private static final int STATE_ID = 3;
    private static final int PUBLISHES = 2;

    /** The maximum time from the acknowledgement of the device's message to its delivery. */
    private static final long ECHO_MICROS_MAX = 10_000_000;

    private final String stateTopic;
    private final String ownTopic;
    private final boolean retains;
    private final boolean keepsItsSession;
    private long attempt;
    private boolean echoed;
    private boolean stateAcknowledged;
    private int pubAcks;

    SimulatedDevice(Environment world, String id) {
        super(world, id, false);
        this.stateTopic = "s/" + id;
        this.ownTopic = "e/" + id;
        this.retains = events.chance(0.5);
        this.keepsItsSession = events.chance(0.5);
    }

    private PublishKey echo() {
        return new PublishKey(id, ownTopic, attempt);
    }

    private PublishKey state() {
        return new PublishKey(id, stateTopic, 2 * attempt - 1);
    }

    private PublishKey will() {
        return new PublishKey(id, stateTopic, 2 * attempt);
    }

    private static byte[] payload(PublishKey key) {
        return key.payload().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    protected SessionOptions sessionOptions() {
        attempt++;
        echoed = false;
        stateAcknowledged = false;
        pubAcks = 0;
        history.sent(will(), QoS.AT_LEAST_ONCE, false, false);
        Connect.Will will = new Connect.Will(stateTopic, payload(will()), QoS.AT_LEAST_ONCE, retains, Properties.EMPTY);
        return new SessionOptions(!keepsItsSession, keepsItsSession ? NEVER_EXPIRES : 0, will);
    }

    @Override
    protected void connecting() {
        send(new Subscribe(
                SUBSCRIBE_ID,
                Properties.EMPTY,
                List.of(new SubscriptionRequest(ownTopic, QoS.AT_LEAST_ONCE, false, false, 0))));
        publish(echo(), ECHO_ID, false);
        publish(state(), STATE_ID, retains);
    }

    private void publish(PublishKey key, int packetId, boolean retain) {
        history.sent(key, QoS.AT_LEAST_ONCE, false, version.isV5());
        send(new Publish(false, QoS.AT_LEAST_ONCE, retain, key.topic(), packetId, Properties.EMPTY, payload(key)));
    }

    @Override
    protected void connected(boolean sessionPresent) {
        long current = attempt;
        events.after(events.between(50_000, 6_000_000), () -> {
            if (isConnected() && current == attempt && !isStopped()) {
                if (events.chance(0.7)) {
                    reconnectWithoutClosing();
                } else {
                    drop();
                }
            }
        });
    }

    @Override
    protected void ended(boolean wasConnected) {
        if (!wasConnected) { // a node may still process this CONNECT after the next one
            history.markUnordered(echo());
            history.markUnordered(will());
        }
        if (!stateAcknowledged) { // a slow bucket may delay the state until another node has published the will
            history.markUnordered(state());
        }
    }

    @Override
    protected void packet(ControlPacket packet) {
        pubAcks += packet instanceof PubAck ? 1 : 0;
        if (packet instanceof PubAck ack && !ack.reason().isError()) {
            history.acknowledged(ack.packetId() == ECHO_ID ? echo() : state());
            stateAcknowledged |= ack.packetId() == STATE_ID;
            if (ack.packetId() == ECHO_ID) {
                expectEcho();
            }
        } else {
            super.packet(packet);
        }
    }

    private void expectEcho() {
        long current = attempt;
        events.after(ECHO_MICROS_MAX, () -> {
            if (isConnected() && current == attempt && !echoed && nodes.allServe()) {
                throw new InvariantViolated("[per-client ordering] " + id + " did not receive " + echo()
                        + ", which it published after subscribing");
            }
        });
    }

    @Override
    protected void message(Publish publish, @Nullable PublishKey key) {
        echoed |= echo().equals(key);
    }

    @Override
    public boolean isIdle() {
        return isConnected() && pubAcks == PUBLISHES;
    }
}
