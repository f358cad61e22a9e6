package io.covey.testkit.client;

import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import io.covey.protocol.packet.Publish;
import io.covey.testkit.check.History.PublishKey;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A client that receives messages. At QoS 2 it accepts only the first PUBLISH of a Packet Identifier until PUBREL, and
 * merely acknowledges duplicates.
 */
abstract class SimulatedReceiver extends SimulatedClient {
    private static final long ANSWER_MICROS_MAX = 30_000;

    /** Packet Identifiers between PUBLISH and PUBREL. */
    private final Set<Integer> received = new HashSet<>();

    private long answerAtMicros;

    SimulatedReceiver(Environment world, String id, boolean needsV5) {
        super(world, id, needsV5);
    }

    /** Handles a message. QoS 2 duplicates are already filtered out. */
    protected abstract void message(Publish publish, @Nullable PublishKey key);

    /** Returns the publish that a payload identifies, or null for the deletion of a retained message. */
    protected @Nullable PublishKey keyOf(byte[] payload) {
        return payload.length == 0 ? null : PublishKey.parse(new String(payload, StandardCharsets.UTF_8));
    }

    /** Forgets the Packet Identifiers of the last session. */
    protected void forgetReceived() {
        received.clear();
    }

    /** Returns whether a QoS 2 message is awaiting its PUBREL. */
    protected boolean awaitsRelease() {
        return !received.isEmpty();
    }

    @Override
    protected void packet(ControlPacket packet) {
        if (packet instanceof Publish publish) {
            publish(publish);
        } else if (packet instanceof PubRel rel) {
            received.remove(rel.packetId());
            send(new PubComp(rel.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
        }
    }

    private void publish(Publish publish) {
        int packetId = publish.packetId();
        if (publish.qos() != QoS.EXACTLY_ONCE || received.add(packetId)) {
            message(publish, keyOf(publish.payload()));
        }
        if (publish.qos() == QoS.AT_LEAST_ONCE) {
            respondLater(new PubAck(packetId, ReasonCode.SUCCESS, Properties.EMPTY));
        } else if (publish.qos() == QoS.EXACTLY_ONCE) {
            respondLater(new PubRec(packetId, ReasonCode.SUCCESS, Properties.EMPTY));
        }
    }

    /** Delays the responses to further messages until the given time has passed. */
    protected void pauseFor(long micros) {
        answerAtMicros = Math.max(answerAtMicros, events.nowMicros() + micros);
    }

    /** Sends a response after a random delay. Responses stay in order and are never sent on a later connection. */
    private void respondLater(ControlPacket answer) {
        answerAtMicros = Math.max(answerAtMicros, events.nowMicros() + events.between(0, ANSWER_MICROS_MAX));
        sendAfter(answerAtMicros - events.nowMicros(), answer);
    }
}
