package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A node whose syncs of the log fail when the test wants it: a small library in front of the system's makes them. What was acknowledged is there
 * afterwards, whether the node went on or ended. Skipped where there is no C compiler.
 */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@BesideOthers
@Tag("faults")
class FailedSyncTest {
    /** Fails a sync of a log segment while there is a file "always", and one for a file "once", which it removes. */
    private static final String LIBRARY = """
            #define _GNU_SOURCE
            #include <dlfcn.h>
            #include <errno.h>
            #include <stdio.h>
            #include <stdlib.h>
            #include <string.h>
            #include <unistd.h>

            static int fails(int fd) {
                char link[64], file[4096], order[4096];
                const char *orders = getenv("SYNC_ORDERS");
                snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
                ssize_t length = readlink(link, file, sizeof file - 1);
                if (orders == NULL || length < 4 || strncmp(file + length - 4, ".seg", 4) != 0) {
                    return 0;
                }
                snprintf(order, sizeof order, "%s/once", orders);
                if (unlink(order) == 0) {
                    return 1;
                }
                snprintf(order, sizeof order, "%s/always", orders);
                return access(order, F_OK) == 0;
            }

            static int sync_or_fail(const char *name, int fd) {
                if (fails(fd)) {
                    errno = EIO;
                    return -1;
                }
                return ((int (*)(int)) dlsym(RTLD_NEXT, name))(fd);
            }

            int fsync(int fd) { return sync_or_fail("fsync", fd); }
            int fdatasync(int fd) { return sync_or_fail("fdatasync", fd); }
            """;

    private final List<Wire> open = new ArrayList<>();
    private int[] ports = {};
    private Path orders;
    private Path library;
    private Path data;
    private NodeProcess node;

    @BeforeEach
    void compile() throws Exception {
        ExternalTools.require("cc");
        ports = LoopbackPorts.free(2);
        orders = NodeProcess.newData("sync-orders");
        data = NodeProcess.newData("failing");
        library = orders.resolve("sync.so");
        Path source = Files.writeString(orders.resolve("sync.c"), LIBRARY);
        int status = new ProcessBuilder(
                        "cc", "-shared", "-fPIC", "-O1", "-o", library.toString(), source.toString(), "-ldl")
                .inheritIO()
                .start()
                .waitFor();
        assertThat(status).isZero();
    }

    @AfterEach
    void end() throws Exception {
        for (Wire wire : open) {
            wire.close();
        }
        if (node != null) {
            node.kill();
        }
    }

    private void start(String durability) throws Exception {
        node = NodeProcess.startBy(
                List.of("env", "LD_PRELOAD=" + library, "SYNC_ORDERS=" + orders),
                "failing",
                ports[0],
                ports[1],
                data,
                List.of("storage.durability=" + durability));
        node.awaitReady();
    }

    private Wire connect(String clientId, boolean persistent, boolean present) throws IOException {
        Wire wire = new Wire(new InetSocketAddress("127.0.0.1", node.mqttPort()), Mqtt.V5, clientId, false);
        open.add(wire);
        ConnectBytes connect = new ConnectBytes(Mqtt.V5, clientId);
        wire.send((persistent ? connect.persistent() : connect).bytes());
        Packet connack = wire.next(Packet.CONNACK);
        assertThat(connack.code()).isZero();
        assertThat(connack.sessionPresent()).isEqualTo(present);
        return wire;
    }

    private void subscribe() throws IOException {
        Wire reader = connect("reader", true, false);
        reader.subscribe("news", 2);
        reader.disconnect();
    }

    private void publish(Wire writer, int from, int to) throws IOException {
        for (int i = from; i < to; i++) {
            writer.publish("news", "n" + i, 1 + i % 2);
        }
    }

    private void assertReceives(int count) throws IOException {
        Wire reader = connect("reader", true, true);
        for (int i = 0; i < count; i++) {
            reader.receive("news", "n" + i, 1 + i % 2);
        }
        reader.quiet();
    }

    @Test
    void aNodeGoesOnAfterASyncThatFailedOnce() throws Exception {
        start("fsync");
        subscribe();
        Wire writer = connect("writer", false, false);
        publish(writer, 0, 20);

        Files.createFile(orders.resolve("once"));
        publish(writer, 20, 40);

        assertThat(orders.resolve("once")).doesNotExist();
        Waiting.until("everything is written anew", () -> node.get("/metrics").contains("\ncovey_storage_renewing 0"));
        assertThat(node.get("/metrics")).contains("covey_storage_failures_total{operation=\"sync\"} 1");
        assertThat(node.log()).contains("fsync failed").contains("all buckets rewritten and synced");
        publish(writer, 40, 60);
        node.kill();
        start("fsync");
        assertReceives(60);
    }

    @Test
    void aNodeWhoseDiskFailsForGoodEndsWithALineThatSaysSo() throws Exception {
        start("os");
        subscribe();
        publish(connect("writer", false, false), 0, 20);

        Files.createFile(orders.resolve("always"));

        assertThat(node.awaitEnd()).isEqualTo(70);
        assertThat(node.log())
                .contains("halting the node; reason=storage.directory: " + data + " has failed: Input/output error; ")
                .doesNotContain("\tat ", "    at ");
        Files.delete(orders.resolve("always"));
        start("os");
        assertThat(node.log()).contains("an earlier fsync failed, rewriting all buckets");
        assertReceives(20);
    }
}
