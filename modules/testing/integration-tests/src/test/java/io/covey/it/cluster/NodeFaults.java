package io.covey.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Authority;
import io.covey.it.ClusterProcesses;
import io.covey.it.ExternalTools;
import io.covey.it.NodeProcess;
import io.covey.it.Waiting;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Degrades running nodes through the preloaded library {@code degrade.c}. Needs Linux and a C compiler. */
public final class NodeFaults implements AutoCloseable {
    private static final int FOREVER = Integer.MAX_VALUE;
    private static final int FIRST_TTL = 100;

    /** A way to degrade a node, with the cause that the health verdict must name. */
    public enum Fault {
        /** Also blocks the log output, as if it were on the same volume. */
        DISK_HANGS("disk_stalled"),
        DISK_SLOW("disk_stalled"),
        SYNC_HANGS("disk_stalled"),
        /** Has no effect until the node reads queue files. */
        READ_HANGS("disk_stalled"),
        DISK_FULL("disk_full"),
        LINK_CUT("unreachable"),
        BUS_INBOUND_BLOCKED("event_bus_blocked"),
        BUS_OUTBOUND_BLOCKED("event_bus_blocked"),
        PACKET_LOSS("slow_responses"),
        STARVED("cpu_starved");

        final String cause;

        Fault(String cause) {
            this.cause = cause;
        }
    }

    private enum Setting {
        WRITE_MILLIS,
        SYNC_MILLIS,
        READ_MILLIS,
        LOG_MILLIS,
        IS_FULL,
        FIRST_TTL,
        LAST_TTL,
        PORT,
        LOSS_PERCENT
    }

    private final ClusterProcesses cluster;
    private final Path directory = NodeProcess.newData("faults");
    private final List<IntBuffer> settings = new ArrayList<>();
    private final List<FutureTask<Void>> starving = new ArrayList<>();
    private volatile boolean healed;

    /** Adds the library to the nodes that start from now on. */
    public NodeFaults(ClusterProcesses cluster) throws IOException, InterruptedException {
        this.cluster = cluster;
        ExternalTools.require("cc");
        Path source = directory.resolve("degrade.c");
        try (InputStream in = Objects.requireNonNull(NodeFaults.class.getResourceAsStream("/degrade.c"))) {
            Files.copy(in, source);
        }
        Authority.run(
                List.of("cc", "-shared", "-fPIC", "-O1", "-o", source + ".so", source.toString(), "-ldl", "-lpthread"));
        for (int node = 0; node < cluster.size(); node++) {
            try (RandomAccessFile file =
                    new RandomAccessFile(directory.resolve("node" + node).toFile(), "rw")) {
                settings.add(file.getChannel()
                        .map(FileChannel.MapMode.READ_WRITE, 0, (long) Integer.BYTES * Setting.values().length)
                        .order(ByteOrder.nativeOrder())
                        .asIntBuffer());
            }
        }
        cluster.startBy(this::program);
    }

    List<String> program(int node) {
        return List.of(
                "env",
                "LD_PRELOAD=" + directory.resolve("degrade.c.so"),
                "DEGRADE_SETTINGS=" + directory.resolve("node" + node),
                "DEGRADE_DATA=" + cluster.data(node).toAbsolutePath().normalize(),
                "DEGRADE_TTL=" + (FIRST_TTL + node));
    }

    /** Starts a fault. Only a cut link uses the peer. */
    public void degrade(int node, Fault fault, int peer) {
        IntStream others = IntStream.range(0, cluster.size()).filter(other -> other != node);
        switch (fault) {
            case DISK_HANGS ->
                Stream.of(Setting.WRITE_MILLIS, Setting.SYNC_MILLIS, Setting.LOG_MILLIS)
                        .forEach(each -> set(node, each, FOREVER));
            case DISK_SLOW -> {
                set(node, Setting.WRITE_MILLIS, 500);
                set(node, Setting.SYNC_MILLIS, 2_000);
            }
            case SYNC_HANGS -> set(node, Setting.SYNC_MILLIS, FOREVER);
            case READ_HANGS -> set(node, Setting.READ_MILLIS, FOREVER);
            case DISK_FULL -> set(node, Setting.IS_FULL, 1);
            case LINK_CUT -> {
                drop(node, peer, peer, 0, 100);
                drop(peer, node, node, 0, 100);
            }
            case BUS_INBOUND_BLOCKED -> drop(node, 0, cluster.size(), busPort(node), 100);
            case BUS_OUTBOUND_BLOCKED -> others.forEach(other -> drop(other, node, node, busPort(other), 100));
            case PACKET_LOSS -> {
                drop(node, 0, cluster.size(), 0, 15);
                others.forEach(other -> drop(other, node, node, 0, 15));
            }
            case STARVED -> starve(cluster.node(node));
        }
    }

    /** Delays each fsync of a node, which is no fault while the delay is short. */
    void delaySyncs(int node, int millis) {
        set(node, Setting.SYNC_MILLIS, millis);
    }

    private int busPort(int node) {
        return cluster.clusterPorts().get(2 * node + 1);
    }

    private void drop(int receiver, int firstSender, int lastSender, int port, int percent) {
        set(receiver, Setting.FIRST_TTL, FIRST_TTL + firstSender);
        set(receiver, Setting.LAST_TTL, FIRST_TTL + lastSender);
        set(receiver, Setting.PORT, port);
        set(receiver, Setting.LOSS_PERCENT, percent);
    }

    private void set(int node, Setting setting, int value) {
        settings.get(node).put(setting.ordinal(), value);
    }

    /** Lets a process run for a tenth of the time. */
    private void starve(NodeProcess node) {
        healed = false;
        FutureTask<Void> task = new FutureTask<>(() -> {
            while (!healed) {
                node.freeze();
                TimeUnit.MILLISECONDS.sleep(1_800);
                node.thaw();
                TimeUnit.MILLISECONDS.sleep(200);
            }
            return null;
        });
        starving.add(task);
        new Thread(task, "starves a node").start();
    }

    /** Ends the disk faults of one node. */
    void healDisk(int node) {
        Stream.of(Setting.WRITE_MILLIS, Setting.SYNC_MILLIS, Setting.READ_MILLIS, Setting.LOG_MILLIS, Setting.IS_FULL)
                .forEach(each -> set(node, each, 0));
    }

    /** Ends all faults. */
    public void heal() {
        healed = true;
        settings.forEach(values -> values.put(0, new int[Setting.values().length]));
        starving.forEach(task -> assertThat(task).succeedsWithin(Duration.ofSeconds(Waiting.PATIENCE_SECONDS)));
        starving.clear();
    }

    @Override
    public void close() {
        heal();
    }
}
