package io.covey.testkit.cluster;

import io.covey.bucket.Bucket;
import io.covey.bucket.Redistribution;
import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.spill.ChunkRouter;
import io.covey.protocol.ByteReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Replaces the cluster with one that is restored from an online backup. The old cluster is killed at the instant of the
 * backup, so all guarantees still apply. Partitions stay on their machines, which have their chunks.
 */
final class BackupRestore {
    private BackupRestore() {}

    /** The contents of one partition in a backup file. */
    private record Part(byte[] snapshot, List<Chunk> chunks) {}

    /**
     * Backs up and restores a cluster whose replicas are in sync.
     *
     * @param throughPartitions the partition count to convert the backup to and back from, because a run has a fixed one
     */
    static void run(SimulatedHosts hosts, int throughPartitions) {
        hosts.history.restored();
        SimulatedGrid grid = hosts.grid();
        PartitionTable table = grid.alive().get(0).table();
        List<Bucket> backup = throughPartitions == grid.partitions()
                ? backUp(grid, table)
                : backUpThrough(hosts, table, throughPartitions);
        restartAll(hosts, backup);
    }

    /** Kills all hosts, and forms a cluster of their successors with these buckets. */
    static void restartAll(SimulatedHosts hosts, List<Bucket> backup) {
        SimulatedGrid grid = hosts.grid();
        List<GridMember> before = grid.alive();
        PartitionTable table = before.get(0).table();
        List<Long> earlierNodes = backup.stream()
                .flatMapToLong(bucket -> Arrays.stream(bucket.nodes()))
                .distinct()
                .boxed()
                .toList();
        int format = before.stream().mapToInt(GridMember::format).max().orElseThrow();
        Map<Long, GridMember> successors = new LinkedHashMap<>();
        for (GridMember member : before) {
            hosts.kill(member.process.host());
            GridMember successor = hosts.boot(member.process.host(), Map.of());
            successor.adoptFormat(format);
            successor.succeed(earlierNodes);
            successors.put(member.id(), successor);
        }
        List<List<Long>> replicas = table.replicas().stream()
                .map(holders -> holders.stream()
                        .map(holder ->
                                Objects.requireNonNull(successors.get(holder)).id())
                        .toList())
                .toList();
        grid.form(
                List.copyOf(successors.values()),
                replicas,
                partition -> grid.restore(grid.snapshot(backup.get(partition))));
    }

    private static List<Bucket> backUp(SimulatedGrid grid, PartitionTable table) {
        Redistribution redistribution = new Redistribution(grid.partitions(), grid.partitions());
        List<Bucket> backup = new ArrayList<>();
        for (int p = 0; p < grid.partitions(); p++) {
            byte[] snapshot = grid.snapshot(
                    Objects.requireNonNull(grid.known(table.owner(p)).replicas.get(p)));
            redistribution.scan(p, grid.restore(snapshot));
            backup.add(grid.restore(snapshot));
        }
        for (int p = 0; p < backup.size(); p++) {
            redistribution.resume(p, backup.get(p));
        }
        return backup;
    }

    /** Converts the buckets twice, and replaces the chunks on all disks with the converted ones. */
    private static List<Bucket> backUpThrough(SimulatedHosts hosts, PartitionTable table, int partitions) {
        SimulatedGrid grid = hosts.grid();
        List<Part> parts = new ArrayList<>();
        for (int p = 0; p < grid.partitions(); p++) {
            Bucket owned =
                    Objects.requireNonNull(grid.known(table.owner(p)).replicas.get(p));
            parts.add(new Part(grid.snapshot(owned), hosts.spill().backUp(p, owned)));
        }
        parts = redistribute(grid, redistribute(grid, parts, partitions), grid.partitions());
        List<Bucket> backup = new ArrayList<>();
        for (int p = 0; p < parts.size(); p++) {
            backup.add(grid.restore(parts.get(p).snapshot()));
            hosts.spill()
                    .restore(
                            p,
                            table.of(p).stream().map(grid::known).toList(),
                            parts.get(p).chunks());
            grid.lineage().restart(p, backup.get(p).version());
        }
        return backup;
    }

    private static List<Part> redistribute(SimulatedGrid grid, List<Part> parts, int count) {
        Redistribution redistribution = new Redistribution(parts.size(), count);
        List<List<Chunk>> chunks =
                Stream.<List<Chunk>>generate(ArrayList::new).limit(count).toList();
        List<List<ByteReader>> fragments =
                Stream.<List<ByteReader>>generate(ArrayList::new).limit(count).toList();
        for (int p = 0; p < parts.size(); p++) {
            ChunkRouter router =
                    redistribution.scan(p, grid.restore(parts.get(p).snapshot()));
            for (Chunk chunk : parts.get(p).chunks()) {
                router.route(chunk).forEach((target, copy) -> chunks.get(target).add(copy));
            }
        }
        for (int p = 0; p < parts.size(); p++) {
            redistribution.split(
                    p,
                    grid.restore(parts.get(p).snapshot()),
                    (target, bytes) -> fragments.get(target).add(new ByteReader(bytes.toByteArray())));
        }
        return IntStream.range(0, count)
                .mapToObj(p -> new Part(grid.snapshot(redistribution.merge(p, fragments.get(p))), chunks.get(p)))
                .toList();
    }
}
