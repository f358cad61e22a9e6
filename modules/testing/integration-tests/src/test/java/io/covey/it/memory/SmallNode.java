package io.covey.it.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.tools.attach.VirtualMachine;
import io.covey.it.ConnectBytes;
import io.covey.it.CoveyCommand;
import io.covey.it.Mqtt;
import io.covey.it.NodeMetrics;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Prop;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonObject;
import java.io.Closeable;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.management.MBeanServerConnection;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.jspecify.annotations.NullMarked;

/** A node with a small heap, default limits and three healthy clients, whose real memory is compared with its account. */
@NullMarked
final class SmallNode implements AutoCloseable {
    static final long MIB = 1 << 20;
    static final long HEAP_BYTES = 128 * MIB;

    /** The heap outside the account: an idle node, and its caches. */
    private static final long BASE_BYTES = 40 * MIB;

    private static final long DIRECT_BYTES = 64 * MIB;

    /** The audit log keeps an entry for each deletion, by design. One takes about 750 bytes. */
    private static final int AUDIT_ENTRY_BYTES = 768;

    /** The deduplication table keeps a record of each backlog that has become dead letters for an hour. */
    private static final int DEDUPLICATION_RECORD_BYTES = 320;

    private static final int MESSAGES = 50;
    private static final String PADDING = "x".repeat(30_000);

    final NodeProcess process;
    private final List<Closeable> opened = new ArrayList<>();
    private final MBeanServerConnection beans;
    private final Wire publisher;
    private final Wire reader;
    private long deletions;
    private long deletedBacklogs;

    @SuppressWarnings("BanJNDI") // connects only to the process that this test has started
    SmallNode() throws Exception {
        int[] ports = LoopbackPorts.free(2);
        process = NodeProcess.startBy(
                List.of(
                        "env",
                        "_JAVA_OPTIONS=-XX:+ExitOnOutOfMemoryError -Djava.rmi.server.hostname=127.0.0.1 -Xmx"
                                + HEAP_BYTES + " -XX:MaxDirectMemorySize=" + 2 * DIRECT_BYTES),
                "small",
                ports[0],
                ports[1],
                NodeProcess.newData("small"),
                List.of(
                        "node.event-loops=2",
                        "mqtt.delayed.enabled=true",
                        "sinks.out.type=republish",
                        "sinks.out.topics=SINK_BACKLOG/#",
                        "sinks.out.topic=nowhere"));
        try {
            process.awaitReady();
            VirtualMachine jvm = VirtualMachine.attach(Long.toString(process.pid()));
            JMXConnector connector = JMXConnectorFactory.connect(new JMXServiceURL(jvm.startLocalManagementAgent()));
            jvm.detach();
            opened.add(connector);
            beans = connector.getMBeanServerConnection();
            publisher = accepted(new ConnectBytes(Mqtt.V5, "publisher"));
            reader = accepted(new ConnectBytes(Mqtt.V5, "reader").with(Prop.receiveMaximum(10)))
                    .subscribe("healthy", 1);
            backend().disconnect();
        } catch (Exception | AssertionError failure) {
            process.kill();
            throw failure;
        }
    }

    Wire open(Mqtt version) throws IOException {
        return new Wire(new InetSocketAddress(InetAddress.getLoopbackAddress(), process.mqttPort()), version, "", true);
    }

    private Wire accepted(ConnectBytes connect) throws IOException {
        Wire wire = open(Mqtt.V5);
        opened.add(wire);
        assertThat(wire.send(connect.keepAlive(0).bytes()).next(Packet.CONNACK).code())
                .isZero();
        return wire;
    }

    private Wire backend() throws IOException {
        return accepted(new ConnectBytes(Mqtt.V5, "backend").persistent()).subscribe("healthy", 1);
    }

    /** Checks that a burst is accepted, and reaches a transient consumer and a session that resumes. */
    void checkHealthyClients() throws IOException {
        Wire backend = backend();
        for (int i = 0; i < MESSAGES; i++) {
            publisher.send(publisher.make.publish("healthy", i + PADDING, 1, i + 1));
        }
        for (int i = 0; i < MESSAGES; i++) {
            reader.receive("healthy", i + PADDING);
        }
        for (int i = 0; i < MESSAGES; i++) {
            assertThat(publisher.next(Packet.PUBACK).code()).as("PUBACK").isZero();
            backend.receive("healthy", i + PADDING);
        }
        backend.disconnect();
    }

    /** Waits until publishes are accepted again, which takes a few seconds after stalled sessions have filled the node. */
    void awaitSpill() throws InterruptedException {
        Waiting.until("stalled sessions have spilled", () -> {
            NodeMetrics metrics = NodeMetrics.of(process);
            double limit = metrics.sum("covey_buckets_limit_bytes");
            return metrics.sum("covey_memory_bytes") - metrics.sum("covey_memory_bytes{kind=\"buffers\"") < 0.92 * limit
                    || metrics.sum("covey_memory_bytes{kind=\"queues\"") < 0.17 * limit;
        });
    }

    /** Checks the live heap against the account, and the account and the direct memory against their limits. */
    void checkMemory(String load) throws IOException {
        MemoryMXBean memory = ManagementFactory.getPlatformMXBean(beans, MemoryMXBean.class);
        long before = accountedBytes();
        memory.gc();
        long live = memory.getHeapMemoryUsage().getUsed();
        long accounted = Math.max(before, accountedBytes());
        long direct = ManagementFactory.getPlatformMXBeans(beans, BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct"))
                .mapToLong(BufferPoolMXBean::getMemoryUsed)
                .sum();
        String found = "%s: account %d MiB, live heap %d MiB, direct %d MiB"
                .formatted(load, accounted / MIB, live / MIB, direct / MIB);
        System.out.println(found);
        assertThat(live).as(found).isLessThan(accounted + BASE_BYTES);
        assertThat(accounted).as(found).isLessThan(HEAP_BYTES * 11 / 16);
        assertThat(direct).as(found).isLessThan(DIRECT_BYTES + BASE_BYTES);
    }

    long accountedBytes() {
        return (long) NodeMetrics.of(process).sum("covey_memory_bytes");
    }

    /** Deletes what the floods have stored, and checks that the memory returns. */
    void checkMemoryReturns() throws Exception {
        process.post("/api/v1/sinks/out/resume");
        Waiting.atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(200))
                .untilAsserted(() -> {
                    delete("/api/v1/sessions?match=flood*");
                    deleteDeadLetters();
                    delete("/api/v1/retained?filter=%23");
                    delete("/api/v1/delayed?filter=%23");
                    assertThat(NodeMetrics.of(process).sum("mqtt_queue_messages"))
                            .isZero();
                    assertThat(accountedBytes())
                            .isLessThan(
                                    MIB + deletions * AUDIT_ENTRY_BYTES + deletedBacklogs * DEDUPLICATION_RECORD_BYTES);
                });
        // Timers and routes release some of it a little later.
        Waiting.atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> checkMemory("afterwards"));
    }

    /** The backlog of a group becomes dead letters when the session of its last member is deleted. */
    private void deleteDeadLetters() {
        for (Object queue : new JsonObject(process.get("/api/v1/dead-letters")).getJsonArray("queues")) {
            deletedBacklogs++;
            delete("/api/v1/dead-letters/"
                    + URLEncoder.encode(((JsonObject) queue).getString("name"), StandardCharsets.UTF_8));
        }
    }

    private void delete(String path) {
        deletions++;
        process.delete(path);
    }

    String status() {
        return CoveyCommand.run(
                0, "", List.of("status", "--management", "http://127.0.0.1:" + process.managementPort()));
    }

    @Override
    public void close() throws IOException {
        try {
            for (Closeable each : opened) {
                each.close();
            }
        } finally {
            process.signalKill();
        }
    }
}
