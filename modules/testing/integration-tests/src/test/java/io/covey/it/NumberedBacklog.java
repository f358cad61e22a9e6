package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Numbered messages for one offline session. The consumer checks that each arrives once, intact and in order. */
public final class NumberedBacklog {
    static final int PAYLOAD_BYTES = 10_000;
    private static final int IN_FLIGHT = 32;
    private static final int ERROR = 0x80;

    private final String clientId;
    private final String filter;
    private final String topic;
    private int published;
    private int received;

    /** @param filter must match the topic {@code backlog/CLIENT_ID} */
    private NumberedBacklog(String clientId, String filter) {
        this.clientId = clientId;
        this.filter = filter;
        this.topic = "backlog/" + clientId;
    }

    /** Creates the session, and leaves it offline. */
    public static NumberedBacklog create(NodeProcess node, String clientId) throws IOException {
        return subscribe(node, new NumberedBacklog(clientId, "backlog/" + clientId));
    }

    /** Like {@link #create}, but the session is the only member of a Shared Subscription. */
    public static NumberedBacklog createShared(NodeProcess node, String clientId) throws IOException {
        return subscribe(node, new NumberedBacklog(clientId, "$share/workers/backlog/" + clientId));
    }

    private static NumberedBacklog subscribe(NodeProcess node, NumberedBacklog backlog) throws IOException {
        try (Wire wire = connect(node, backlog.clientId)) {
            wire.subscribe(backlog.filter, 1);
            wire.disconnect();
        }
        return backlog;
    }

    public static Wire connect(NodeProcess node, String clientId) throws IOException {
        Wire wire = new Wire(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), node.mqttPort()), Mqtt.V311, clientId, false);
        wire.send(new ConnectBytes(Mqtt.V311, clientId).keepAlive(0).resume().bytes());
        assertThat(wire.next(Packet.CONNACK).code()).isZero();
        return wire;
    }

    static String payload(int number) {
        return (number + ":" + String.valueOf((char) ('a' + number % 26)).repeat(PAYLOAD_BYTES))
                .substring(0, PAYLOAD_BYTES);
    }

    /** Publishes more messages, and waits until all are acknowledged. */
    public void publish(NodeProcess node, int megabytes) throws IOException {
        publishMessages(node, (int) (megabytes * 1_000_000L / PAYLOAD_BYTES));
    }

    /** Publishes this many more messages, and waits until all are acknowledged. */
    public void publishMessages(NodeProcess node, int count) throws IOException {
        int end = published + count;
        try (Wire wire = connect(node, "publisher-" + clientId)) {
            wire.waitForever();
            for (int sent = published; published < end; published++) {
                for (; sent < Math.min(end, published + IN_FLIGHT); sent++) {
                    wire.send(wire.make.publish(topic, payload(sent), 1, 1 + sent % 65_535));
                }
                assertThat(wire.next(Packet.PUBACK, 1 + published % 65_535).code())
                        .isLessThan(ERROR);
            }
            wire.disconnect();
        }
    }

    public int published() {
        return published;
    }

    /** Receives the next messages, and disconnects. */
    public void consume(NodeProcess node, int count) throws IOException, InterruptedException {
        consumeAs(node, clientId, count);
    }

    public void consumeAll(NodeProcess node) throws IOException, InterruptedException {
        consume(node, published - received);
    }

    /** Receives the next messages from the session to which they were moved. */
    public void consumeAs(NodeProcess node, String consumer, int count) throws IOException, InterruptedException {
        try (Wire wire = connect(node, consumer)) {
            wire.waitForever();
            for (int end = received + count; received < end; received++) {
                Packet message = wire.next(Packet.PUBLISH);
                if (!message.text().equals(payload(received))) {
                    throw new AssertionError(consumer + " expected message " + received + ", but received "
                            + message.text().substring(0, 20));
                }
                wire.accept(message);
            }
            if (received == published) {
                wire.quiet();
            }
            wire.send(new byte[] {(byte) 0xE0, 0});
            while (wire.nextOrEnd() != null) {} // messages that were sent ahead stay queued
        }
        // Until then, a crash would redeliver the last messages, as QoS 1 allows.
        Waiting.until("the acknowledgements of " + consumer + " are stored", () -> node.isAway(consumer));
    }
}
