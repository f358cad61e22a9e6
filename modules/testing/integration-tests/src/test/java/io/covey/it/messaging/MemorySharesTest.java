package io.covey.it.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.Bytes;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Probe;
import io.covey.it.ProbeTarget;
import io.covey.it.Wire;
import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One client floods a node with everything that neither spills nor is evicted. */
@Timeout(120)
@BesideOthers
class MemorySharesTest {
    private static final int QUOTA_EXCEEDED = 0x97;
    private static final int QOS_1 = 2;
    private static final int RETAIN = 1;
    private static final String LEVEL = "x".repeat(2_000);

    private interface Request {
        int send(int number) throws IOException;
    }

    @Test
    void floodsAreRejectedBeforeTheyStopOrdinaryClients() throws Exception {
        int[] ports = LoopbackPorts.free(2);
        NodeProcess node = NodeProcess.start("shares", ports[0], ports[1], List.of("mqtt.memory-limit=16MiB"));
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), ports[0]);
        try {
            node.awaitReady();
            try (Probe probe = new Probe(new ProbeTarget(address, address, false), Mqtt.V5)) {
                Wire flooder = probe.accepted(probe.connect("flooder").persistent());
                untilRejected(i -> publish(flooder, QOS_1 | RETAIN, "retained/" + i));
                untilRejected(i -> publish(flooder, QOS_1, "$delayed/3600/later"));
                untilRejected(i -> flooder.subscribeFor(LEVEL + "/" + i, 1));

                Wire device =
                        probe.accepted(probe.connect("device").persistent()).subscribe("orders", 1);
                for (int i = 0; i < 200; i++) {
                    assertThat(publish(flooder, QOS_1, "orders")).isZero();
                    device.accept(device.next(Packet.PUBLISH));
                }
                assertThat(publish(flooder, QOS_1 | RETAIN, "retained/0")).isLessThan(0x80);
            }
            assertThat(node.log()).contains("share=retained", "share=delayed", "share=subscriptions");
        } finally {
            node.kill();
        }
    }

    private static int publish(Wire wire, int flags, String topic) throws IOException {
        wire.send(wire.make.publish(flags, Bytes.text(topic), wire.nextId(), new byte[20_000]));
        return wire.next(Packet.PUBACK).code();
    }

    private static void untilRejected(Request request) throws IOException {
        int accepted = 0;
        while (accepted < 2_000 && request.send(accepted) != QUOTA_EXCEEDED) {
            accepted++;
        }
        assertThat(accepted).isBetween(20, 1_000);
    }
}
