package io.covey.benchmarks;

import io.covey.broker.Node;
import io.covey.broker.spi.ClientConnection;
import io.covey.broker.spi.ClientInput;
import io.covey.protocol.Delivery;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Disconnect;
import io.covey.protocol.packet.PingReq;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** A device with a persistent session that passes its packets to a node without a socket. Owned by the node's loop. */
final class ScaleClient implements ClientConnection {
    /** Long enough that no client is closed while the others connect. */
    private static final int KEEP_ALIVE_SECONDS = 3_600;

    private final int number;
    private final Semaphore answers;
    private @Nullable ClientInput input;

    /** @param answers receives a permit for each successful response */
    ScaleClient(int number, Semaphore answers) {
        this.number = number;
        this.answers = answers;
    }

    void connect(Node node) {
        input = node.connect(0, this);
        say(new Connect(
                ProtocolVersion.V3_1_1,
                false,
                false,
                KEEP_ALIVE_SECONDS,
                Properties.EMPTY,
                Scale.clientId(number),
                null,
                null,
                null));
    }

    void subscribe() {
        SubscriptionRequest request =
                new SubscriptionRequest(Scale.subtree(number, true), QoS.AT_LEAST_ONCE, false, false, 0);
        say(new Subscribe(1, Properties.EMPTY, List.of(request)));
    }

    void ping() {
        say(new PingReq());
    }

    private void say(ControlPacket packet) {
        Objects.requireNonNull(input).packet(packet);
    }

    @Override
    public void send(ControlPacket packet) {
        boolean refused = packet instanceof Disconnect
                || packet instanceof ConnAck connAck && connAck.reason().isError()
                || packet instanceof SubAck subAck && subAck.reasons().stream().anyMatch(ReasonCode::isError);
        if (refused) {
            System.err.println(Scale.clientId(number) + " got " + packet);
        } else {
            answers.release();
        }
    }

    @Override
    public void sendPublish(Delivery delivery, int packetId, boolean dup, int topicAlias) {
        throw new IllegalStateException("unexpected PUBLISH: this benchmark publishes nothing");
    }

    @Override
    public void reading(boolean on) {
        // The client waits for each response, so back-pressure is unnecessary.
    }

    @Override
    public void close() {
        // There is no socket. A premature close shows up as a missing response.
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public String remoteAddress() {
        return "192.0.2.1:" + (number & 0xFFFF);
    }

    @Override
    public String listener() {
        return "tcp";
    }
}
