package io.covey.testkit.cluster;

import io.covey.bucket.Bucket;
import io.covey.bucket.Redistribution;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Replaces the cluster with one that is restored from an online backup. The old cluster is killed at the instant of the
 * backup, so all guarantees still apply. Partitions stay on their machines, which have their chunks.
 */
final class BackupRestore {
    private BackupRestore() {}

    /** Backs up and restores a cluster whose replicas are in sync. */
    static void run(SimulatedHosts hosts) {
        hosts.history.restored();
        SimulatedGrid grid = hosts.grid();
        List<GridMember> before = grid.alive();
        PartitionTable table = before.get(0).table();
        List<Bucket> backup = backUp(grid, table);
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
            redistribution.discardFinishedRecords(p, backup.get(p));
        }
        return backup;
    }
}
