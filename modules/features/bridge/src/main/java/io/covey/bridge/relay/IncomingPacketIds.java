package io.covey.bridge.relay;

import io.covey.bridge.runtime.Digests;
import io.covey.protocol.packet.Publish;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * What a bridge knows, across connections, about the incoming QoS 2 identifiers that await PUBREL in this cluster. If
 * they belong to a remote session that no longer exists, they make new messages look like duplicates. Owned by the event
 * loop.
 */
final class IncomingPacketIds {
    /** The identifiers that awaited PUBREL when a CONNACK was lost, and that the remote broker has not used since. */
    final BitSet uncertain = new BitSet();

    /** Whether all identifiers are known to belong to the current remote session. False after a start. */
    boolean verified;

    /** The digests of the messages, at most one per identifier of the receive window. */
    private final Map<Integer, Long> digests = new HashMap<>();

    /** Records the message of an identifier; returns whether the identifier is known to have had another one. */
    boolean replace(Publish packet) {
        long digest = Digests.of(packet.topic(), packet.payload());
        Long before = digests.put(packet.packetId(), digest);
        return before != null && before != digest;
    }

    void released(int packetId) {
        digests.remove(packetId);
    }

    /** Forgets the messages whose identifiers this cluster does not hold. */
    void retain(BitSet unreleased) {
        uncertain.and(unreleased);
        digests.keySet().removeIf(packetId -> !unreleased.get(packetId));
    }
}
