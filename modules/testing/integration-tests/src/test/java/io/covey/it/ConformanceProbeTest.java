package io.covey.it;

import io.covey.testkit.LoopbackPorts;
import io.covey.testkit.Timed;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Asks one node, from outside and byte by byte, whether it keeps the statements of MQTT 3.1, 3.1.1 and 5.0 that bind a server. With
 * {@code -Dcovey.probe.target=host:port} it asks another server instead.
 */
@Timeout(120)
@BesideOthers
class ConformanceProbeTest {
    private static NodeProcess node;

    /** The clients of the second target belong to a tenant. */
    private static List<ProbeTarget> targets;

    @BeforeAll
    static void startNode() throws Exception {
        String elsewhere = System.getProperty("covey.probe.target", "");
        if (!elsewhere.isEmpty()) {
            targets = List.of(new ProbeTarget(
                    address(elsewhere), address(System.getProperty("covey.probe.websocket", elsewhere)), true));
            return;
        }
        int[] ports = LoopbackPorts.free(5);
        node = NodeProcess.start(
                "probed",
                ports[0],
                ports[1],
                List.of(
                        "listeners.ws.type=websocket",
                        "listeners.ws.port=" + ports[2],
                        "mqtt.receive-maximum=50",
                        "listeners.acme.port=" + ports[3],
                        "listeners.acme.tenant=acme",
                        "listeners.acme-ws.type=websocket",
                        "listeners.acme-ws.port=" + ports[4],
                        "listeners.acme-ws.tenant=acme"));
        node.awaitReady();
        targets = List.of(local(ports[0], ports[2]), local(ports[3], ports[4]));
    }

    private static ProbeTarget local(int port, int webSocketPort) {
        return new ProbeTarget(
                new InetSocketAddress("127.0.0.1", port), new InetSocketAddress("127.0.0.1", webSocketPort), false);
    }

    private static InetSocketAddress address(String hostAndPort) {
        int colon = hostAndPort.lastIndexOf(':');
        return new InetSocketAddress(
                hostAndPort.substring(0, colon), Integer.parseInt(hostAndPort.substring(colon + 1)));
    }

    @AfterAll
    static void stopNode() throws InterruptedException {
        if (node != null) {
            node.kill();
        }
    }

    private static Stream<DynamicTest> ask(Consumer<Cases> table) {
        Cases cases = new Cases();
        table.accept(cases);
        return targets.stream().flatMap(target -> cases.list().stream().map(each -> each.against(target)));
    }

    @Execution(ExecutionMode.CONCURRENT)
    @TestFactory
    Stream<DynamicTest> connect() {
        return ask(ConnectCases::fill);
    }

    @Execution(ExecutionMode.CONCURRENT)
    @TestFactory
    Stream<DynamicTest> connectProperties() {
        return ask(ConnectPropertyCases::fill);
    }

    @Execution(ExecutionMode.CONCURRENT)
    @TestFactory
    Stream<DynamicTest> headers() {
        return ask(HeaderCases::fill);
    }

    @Execution(ExecutionMode.CONCURRENT)
    @TestFactory
    Stream<DynamicTest> publish() {
        return ask(PublishCases::fill);
    }

    @Execution(ExecutionMode.CONCURRENT)
    @TestFactory
    Stream<DynamicTest> delivery() {
        return ask(DeliveryCases::fill);
    }

    @Execution(ExecutionMode.CONCURRENT)
    @TestFactory
    Stream<DynamicTest> subscribe() {
        return ask(SubscribeCases::fill);
    }

    @Execution(ExecutionMode.CONCURRENT)
    @TestFactory
    Stream<DynamicTest> retained() {
        return ask(RetainedCases::fill);
    }

    @Execution(ExecutionMode.CONCURRENT)
    @TestFactory
    Stream<DynamicTest> wills() {
        return ask(WillCases::fill);
    }

    @Execution(ExecutionMode.CONCURRENT)
    @TestFactory
    Stream<DynamicTest> inboundLimits() {
        return ask(InboundLimitCases::fill);
    }

    @Execution(ExecutionMode.CONCURRENT)
    @TestFactory
    Stream<DynamicTest> messageExpiry() {
        return ask(ExpiryCases::fill);
    }

    @Execution(ExecutionMode.CONCURRENT)
    @TestFactory
    @Timed
    Stream<DynamicTest> sessions() {
        return ask(SessionCases::fill);
    }

    @Execution(ExecutionMode.CONCURRENT)
    @TestFactory
    Stream<DynamicTest> webSocket() {
        return ask(WebSocketCases::fill);
    }

    @Execution(ExecutionMode.CONCURRENT)
    @TestFactory
    Stream<DynamicTest> sharedSubscriptions() {
        return ask(SharedCases::fill);
    }

    @Execution(ExecutionMode.CONCURRENT)
    @TestFactory
    Stream<DynamicTest> sharedSubscriptionsOfSessions() {
        return ask(SharedSessionCases::fill);
    }
}
