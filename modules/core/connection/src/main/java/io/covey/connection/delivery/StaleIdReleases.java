package io.covey.connection.delivery;

import io.covey.bucket.model.QueueEntry;
import io.covey.connection.spi.ConnectionEffects;
import io.covey.connection.transport.ClientOutput;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PubRel;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Frees each Packet Identifier at the client before a new QoS 2 message uses it. After a restore, the client may await
 * the PUBREL of flows that the session has lost, and would discard a message with such an identifier as a duplicate
 * [MQTT-4.3.3-10]. Any identifier can be among them, so skipping some would only postpone the loss.
 *
 * <p>A message waits for the PUBCOMP, and then until its bucket has recorded that. Otherwise the next connection could
 * not distinguish a PUBREL that frees a stale identifier from one that completes a message that it is about to resend.
 */
final class StaleIdReleases {
    private final ConnectionEffects effects;
    private final ClientOutput output;

    /** The sequences that await PUBCOMP by Packet Identifier, in ascending order. Bounded by the session's window. */
    private final SequencedMap<Integer, Long> pending = new LinkedHashMap<>();

    private long preparedBelow;
    private long recordedBelow;
    private boolean recording;

    StaleIdReleases(ConnectionEffects effects, ClientOutput output, long fromSequence) {
        this.effects = effects;
        this.output = output;
        this.recordedBelow = fromSequence;
    }

    /** Sends the PUBREL for the session's next message, if that needs one. */
    void prepare(QueueEntry entry) {
        if (delays(entry)) {
            int packetId = QueueEntry.packetId(entry.sequence());
            pending.putIfAbsent(packetId, entry.sequence());
            preparedBelow = Math.max(preparedBelow, entry.sequence() + 1);
            output.send(new PubRel(packetId, ReasonCode.SUCCESS, Properties.EMPTY));
        }
    }

    /** Returns whether a message must not be sent yet. */
    boolean delays(QueueEntry entry) {
        return entry.qos() == QoS.EXACTLY_ONCE && entry.sequence() >= recordedBelow;
    }

    /** Handles a PUBCOMP [MQTT-4.3.3-11]. Returns false if it belongs to the flow of a message. */
    boolean complete(int packetId) {
        boolean found = pending.remove(packetId) != null;
        record();
        return found;
    }

    void recorded(long belowSequence) {
        recordedBelow = belowSequence;
        recording = false;
        record();
    }

    private void record() {
        long freeBelow =
                pending.isEmpty() ? preparedBelow : pending.firstEntry().getValue();
        if (!recording && freeBelow > recordedBelow) {
            recording = true;
            effects.recordFreeIds(freeBelow);
        }
    }
}
