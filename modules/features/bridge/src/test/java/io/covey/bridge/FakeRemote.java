package io.covey.bridge;

import io.covey.bridge.runtime.BridgeEnvironment;
import io.covey.bridge.settings.ConnectVariant;
import io.covey.protocol.Delivery;
import io.covey.protocol.Properties;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.wire.remote.RemoteAddress;
import io.covey.wire.remote.RemoteInput;
import io.covey.wire.remote.RemoteOutput;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Plays the remote broker: the test decides how it answers. */
final class FakeRemote implements BridgeEnvironment.Network, RemoteOutput {
    /** A PUBLISH that the bridge has sent. */
    record Sent(Delivery delivery, int packetId, boolean dup) {
        String topic() {
            return delivery.message().topic();
        }
    }

    final List<ControlPacket> received = new ArrayList<>();
    final List<Sent> published = new ArrayList<>();
    final List<String> addresses = new ArrayList<>();
    final List<ConnectVariant> greetings = new ArrayList<>();
    boolean reachable = true;
    boolean reads = true;
    boolean writable = true;
    private @Nullable RemoteInput input;

    @Override
    public void connect(RemoteAddress address, ConnectVariant greeting, RemoteInput asks) {
        addresses.add(address.toString());
        greetings.add(greeting);
        if (reachable) {
            received.clear();
            input = asks;
            asks.connected(this);
        } else {
            asks.lost("nobody listens there");
        }
    }

    boolean isConnected() {
        return input != null;
    }

    void sends(ControlPacket packet) {
        input().packet(packet);
    }

    private RemoteInput input() {
        RemoteInput connected = input;
        if (connected == null) {
            throw new AssertionError("the bridge is not connected");
        }
        return connected;
    }

    void accepts(boolean sessionPresent, Properties terms) {
        sends(new ConnAck(sessionPresent, ReasonCode.SUCCESS, terms));
        for (Subscribe request : received(Subscribe.class)) {
            sends(new SubAck(
                    request.packetId(),
                    Properties.EMPTY,
                    request.subscriptions().stream()
                            .map(each -> ReasonCode.granted(each.qos()))
                            .toList()));
        }
    }

    /** The connection breaks. */
    void breaks() {
        RemoteInput connected = input();
        input = null;
        connected.lost("it has closed the connection");
    }

    void writable(boolean now) {
        writable = now;
        input().writable(now);
    }

    Connect connect() {
        return (Connect) received.get(0);
    }

    <T> List<T> received(Class<T> type) {
        return received.stream().filter(type::isInstance).map(type::cast).toList();
    }

    @Override
    public void send(ControlPacket packet) {
        received.add(packet);
    }

    @Override
    public void sendPublish(Delivery delivery, int packetId, boolean dup) {
        published.add(new Sent(delivery, packetId, dup));
    }

    @Override
    public long receivedBytes() {
        return 0;
    }

    @Override
    public void allowBytes(long bytes) {
        throw new AssertionError("this remote broker sees only whole packets; use ModelRemote");
    }

    @Override
    public void reading(boolean on) {
        reads = on;
    }

    @Override
    public boolean isWritable() {
        return writable;
    }

    @Override
    public void close() {
        if (input != null) {
            breaks();
        }
    }
}
