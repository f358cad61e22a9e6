package io.covey.testkit.check;

import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Disconnect;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiPredicate;

/**
 * Checks that each client id has at most one connection [single session owner]. After a newer connection's CONNACK, an
 * older connection may receive only DISCONNECT. An expelled node may be unaware of the newer connection until its lease
 * expires.
 */
public final class SingleOwnerChecker {
    private final Map<String, SimulatedSocket> owners = new HashMap<>();
    private final BiPredicate<SimulatedSocket, SimulatedSocket> mayNotKnow;

    /** @param mayNotKnow whether the second connection's node has expelled the first one's, which may still hold its lease */
    public SingleOwnerChecker(BiPredicate<SimulatedSocket, SimulatedSocket> mayNotKnow) {
        this.mayNotKnow = mayNotKnow;
    }

    /** Checks a packet that a node sends to a client. */
    public void sent(SimulatedSocket socket, ControlPacket packet) {
        if (packet instanceof ConnAck connAck) {
            if (connAck.reason() == ReasonCode.SUCCESS) {
                owners.put(socket.clientId(), socket);
            }
            return;
        }
        SimulatedSocket owner = owners.get(socket.clientId());
        if (owner != null && owner != socket && !(packet instanceof Disconnect) && !mayNotKnow.test(socket, owner)) {
            throw new History.InvariantViolated(
                    "[single session owner] host " + socket.process().host() + " sent " + packet.type() + " to "
                            + socket.clientId() + " after another connection of it was accepted");
        }
    }
}
