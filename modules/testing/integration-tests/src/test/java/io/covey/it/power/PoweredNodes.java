package io.covey.it.power;

import io.covey.it.ClusterProcesses;
import io.covey.it.NodeProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A standalone node or a cluster, with a {@link LoopVolume} for each node. Unmounts the volumes after the test. */
@NullMarked
final class PoweredNodes implements AfterEachCallback {
    private static final int VOLUME_MIB = 1_024;

    private final List<LoopVolume> volumes = new ArrayList<>();
    private @Nullable ClusterProcesses processes;

    /** Starts the nodes, and waits until they are ready. A single node runs standalone. */
    ClusterProcesses start(int size, String... settings) throws IOException, InterruptedException {
        LoopVolume.require();
        List<String> all = new ArrayList<>(List.of(settings));
        all.add("cluster.enabled=" + (size > 1));
        ClusterProcesses cluster = ClusterProcesses.startFirst(0, size, all, List.of());
        processes = cluster;
        for (int node = 0; node < size; node++) {
            volumes.add(LoopVolume.create(NodeProcess.newData("volume"), VOLUME_MIB));
            cluster.useData(node, volumes.get(node).data());
            cluster.launch(node);
        }
        for (int node = 0; node < size; node++) {
            cluster.node(node).awaitReady();
        }
        return cluster;
    }

    /** Cuts the power of some nodes and kills others at the same moment. All of them can then be started again. */
    void fail(List<Integer> cut, List<Integer> killed) throws IOException, InterruptedException {
        ClusterProcesses cluster = Objects.requireNonNull(processes);
        List<Integer> all = new ArrayList<>(cut);
        all.addAll(killed);
        all.forEach(node -> cluster.node(node).signalKill());
        for (int node : cut) {
            volumes.get(node).cutPower();
        }
        for (int node : all) {
            cluster.node(node).kill();
        }
        for (int node : cut) {
            volumes.get(node).reboot();
        }
    }

    /** Like {@link #fail}, but then starts the nodes again, and waits until they are ready. */
    void failAndRestart(List<Integer> cut, List<Integer> killed) throws IOException, InterruptedException {
        fail(cut, killed);
        int[] order = Stream.concat(cut.stream(), killed.stream())
                .mapToInt(Integer::intValue)
                .toArray();
        Objects.requireNonNull(processes).restartAll(order, 0);
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException, InterruptedException {
        if (processes != null) {
            processes.close();
        }
        for (LoopVolume volume : volumes) {
            volume.delete();
        }
    }
}
