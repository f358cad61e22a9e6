package io.covey.it.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Authority;
import io.covey.it.NodeMetrics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The highest resource use among the nodes of an idle cluster. The heap is measured after a full collection. */
@NullMarked
record SoakResources(long heapMib, long diskMib, long queueFilesMib, long threads, long descriptors) {
    /** Pools grow on demand, RocksDB loads at the first spill, and the log and snapshots may keep 128 MiB. */
    private static final SoakResources TOLERANCE = new SoakResources(32, 128, 4, 32, 48);

    static SoakResources measure(SoakCluster cluster) throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        List<NodeMetrics> metrics = new ArrayList<>();
        long diskBytes = 0;
        for (int index : cluster.runningNodes()) {
            Authority.run(List.of(jcmd, Long.toString(cluster.node(index).pid()), "GC.run"));
            metrics.add(NodeMetrics.of(cluster.node(index)));
            diskBytes = Math.max(diskBytes, cluster.volume(index).usedBytes());
        }
        double queueFileBytes = metrics.stream()
                .mapToDouble(node -> node.sum("covey_spill_file_bytes"))
                .max()
                .orElseThrow();
        assertThat(queueFileBytes)
                .as("the size of the queue files, which every node must report")
                .isNotNaN();
        return new SoakResources(
                highest(metrics.stream().map(node -> node.sum("jvm_gc_live_data_size_bytes"))) >> 20,
                diskBytes >> 20,
                (long) queueFileBytes >> 20,
                highest(metrics.stream().map(node -> node.sum("jvm_threads_live_threads"))),
                // Clients move between nodes, so their sockets do not count.
                highest(metrics.stream()
                        .map(node -> node.sum("process_files_open_files") - node.sum("mqtt_connections"))));
    }

    private static long highest(Stream<Double> values) {
        long highest = values.reduce(0.0, Math::max).longValue();
        assertThat(highest).as("a resource metric that every node must report").isPositive();
        return highest;
    }

    boolean isNear(SoakResources baseline) {
        return heapMib <= baseline.heapMib + TOLERANCE.heapMib
                && diskMib <= baseline.diskMib + TOLERANCE.diskMib
                && queueFilesMib <= baseline.queueFilesMib + TOLERANCE.queueFilesMib
                && threads <= baseline.threads + TOLERANCE.threads
                && descriptors <= baseline.descriptors + TOLERANCE.descriptors;
    }

    @Override
    public String toString() {
        return "heap=%dMiB disk=%dMiB queue-files=%dMiB threads=%d descriptors=%d"
                .formatted(heapMib, diskMib, queueFilesMib, threads, descriptors);
    }
}
