package io.covey.bridge;

import io.covey.broker.spi.ClientConnection;
import io.covey.broker.spi.ClientInput;
import io.covey.bucket.command.Result;
import io.covey.protocol.PacketType;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Plays the bridge's own cluster: accepts its session, and notes what the bridge sends. */
final class FakeCluster implements ClientInput {
    final List<ControlPacket> received = new ArrayList<>();
    Properties terms = Properties.EMPTY;
    List<Result.PendingPubrel> unreleased = List.of();
    boolean sessionPresent;
    boolean writable = true;
    int connections;
    private @Nullable ClientConnection wire;

    ClientInput connect(ClientConnection connected) {
        wire = connected;
        connections++;
        received.clear();
        return this;
    }

    ClientConnection wire() {
        ClientConnection connected = wire;
        if (connected == null) {
            throw new AssertionError("the bridge has no session here");
        }
        return connected;
    }

    /** What has come of one type, oldest first. */
    <T> List<T> received(Class<T> type) {
        return received.stream().filter(type::isInstance).map(type::cast).toList();
    }

    @Override
    public void packet(ControlPacket packet) {
        received.add(packet);
        if (packet.type() == PacketType.CONNECT) {
            wire().resumed(unreleased);
            wire().send(new ConnAck(sessionPresent, ReasonCode.SUCCESS, terms));
        } else if (packet instanceof Subscribe subscribe) {
            List<ReasonCode> reasons = subscribe.subscriptions().stream()
                    .map(request -> ReasonCode.granted(request.qos()))
                    .toList();
            wire().send(new SubAck(subscribe.packetId(), Properties.EMPTY, reasons));
        }
    }

    @Override
    public void violated(ProtocolViolation violation, @Nullable ProtocolVersion version) {
        throw new AssertionError(violation);
    }

    @Override
    public void writable(boolean now) {
        writable = now;
    }

    @Override
    public void lost() {
        wire = null;
    }
}
