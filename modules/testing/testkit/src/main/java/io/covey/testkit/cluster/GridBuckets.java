package io.covey.testkit.cluster;

import io.covey.bucket.Bucket;
import io.covey.bucket.BucketStatistics;
import io.covey.testkit.check.History;
import io.covey.testkit.check.Missing;
import io.covey.testkit.time.EventQueue;
import io.covey.testkit.time.SimulatedNetwork;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Replicates and migrates the buckets of the simulated grid. A newly assigned backup receives its replica after a
 * delay. Partitions migrate to joining members and away from leaving ones. After a split brain, the newest replica of a
 * bucket replaces the others.
 */
final class GridBuckets {
    private static final long OFFER_AGAIN_MICROS = 500_000;
    private static final long PREFETCH_MICROS_MAX = 100_000;
    private static final long MIGRATION_MICROS_MAX = 2_000_000;

    private final EventQueue events;
    private final SimulatedNetwork network;
    private final SimulatedGrid grid;
    private final @Nullable ZonePlanner zones;

    GridBuckets(EventQueue events, SimulatedNetwork network, SimulatedGrid grid, @Nullable ZonePlanner zones) {
        this.events = events;
        this.network = network;
        this.grid = grid;
        this.zones = zones;
    }

    /** Applies a new partition table: fills the member's backups and drops the replicas that it no longer holds. */
    void applyTable(GridMember member) {
        PartitionTable table = member.table();
        copyToBackups(member);
        member.replicas.keySet().removeIf(p -> !table.of(p).contains(member.id()) && !member.migrating.contains(p));
    }

    /** Copies an owner's buckets to its backups after a delay. Keeps a replica received in an unfinished migration. */
    private void copyToBackups(GridMember owner) {
        PartitionTable table = owner.table();
        for (int p = 0; p < grid.partitions(); p++) {
            int partition = p;
            if (table.owner(p) != owner.id() || !owner.replicas.containsKey(p)) {
                continue;
            }
            for (long backup : table.of(p).subList(1, table.of(p).size())) {
                events.after(events.between(1000, 100_000), owner.process, () -> copy(owner, partition, backup));
            }
        }
    }

    private void copy(GridMember owner, int partition, long backup) {
        GridMember target = grid.known(backup);
        Bucket bucket = owner.replicas.get(partition);
        boolean current = owner.table().owner(partition) == owner.id()
                && owner.table().of(partition).contains(backup);
        if (bucket == null || !current) {
            return;
        }
        byte[] snapshot = grid.snapshot(bucket);
        network.stream(owner.process.host(), target.process.host(), target.process, () -> {
            if (target.isBackupOf(owner, partition)) {
                target.replicas.put(partition, target.copies.received(partition, () -> grid.restore(snapshot)));
            }
        });
    }

    /** Schedules a rebalancing on the master. */
    void rebalanceLater(GridMember master) {
        events.after(events.between(50_000, grid.rebalanceMicrosMax), master.process, () -> rebalance(master));
    }

    /**
     * Assigns missing backups. If none is missing, migrates one partition to the least loaded member. A leaving member
     * must give up all its partitions.
     */
    private void rebalance(GridMember master) {
        if (!grid.isMaster(master)) {
            return;
        }
        List<Long> staying = staying(master);
        PartitionTable table = master.table();
        int wanted = Math.min(grid.backups() + 1, staying.size());
        List<List<Long>> plan =
                zones == null || staying.isEmpty() ? null : zones.plan(master.id(), staying, table.replicas());
        for (int p = 0; p < grid.partitions(); p++) {
            List<Long> before = table.of(p);
            List<Long> holders = new ArrayList<>();
            for (long holder : before) {
                // A leaving owner remains the owner until another member has the bucket.
                if (holder == before.get(0) || staying.contains(holder)) {
                    holders.add(holder);
                }
            }
            while (holders.size() < wanted) {
                // If all replicas are lost, the owner has no bucket and waits for a replica from the other side of a
                // split brain.
                holders.add(leastLoaded(plan == null ? staying : plan.get(p), table, holders));
            }
            if (!holders.equals(before)) {
                table = table.with(p, holders);
            }
        }
        if (table.version() != master.table().version()) {
            grid.publish(master, master.view, table);
        }
        if (plan == null) {
            moveOwnership(master, staying);
        } else {
            followPlan(master, plan);
        }
    }

    /** Migrates one partition that is not on its planned members yet, taking turns in case one cannot migrate now. */
    private void followPlan(GridMember master, List<List<Long>> plan) {
        int first = (int) events.between(0, grid.partitions() - 1);
        for (int i = 0; i < grid.partitions(); i++) {
            int p = (first + i) % grid.partitions();
            List<Long> holders = plan.get(p);
            if (!master.table().of(p).equals(holders)) {
                migrate(master, p, master.table().owner(p), holders, () -> holders);
                return;
            }
        }
    }

    private List<Long> staying(GridMember master) {
        return master.view.stream().filter(n -> !grid.known(n).leaving).toList();
    }

    private static long leastLoaded(List<Long> view, PartitionTable table, List<Long> except) {
        long best = 0;
        long least = Long.MAX_VALUE;
        for (long node : view) {
            long load = table.replicas().stream().filter(r -> r.contains(node)).count();
            if (!except.contains(node) && load < least) {
                least = load;
                best = node;
            }
        }
        return best;
    }

    private static long ownedBy(PartitionTable table, long node) {
        return table.replicas().stream()
                .filter(r -> !r.isEmpty() && r.get(0) == node)
                .count();
    }

    private void moveOwnership(GridMember master, List<Long> staying) {
        PartitionTable table = master.table();
        for (int p = 0; p < grid.partitions(); p++) {
            if (table.owner(p) != 0 && grid.known(table.owner(p)).leaving && !staying.isEmpty()) {
                List<Long> backups =
                        table.of(p).stream().filter(staying::contains).toList();
                long next = backups.isEmpty() ? leastLoaded(staying, table, List.of()) : backups.get(0);
                migrate(master, p, table.owner(p), next);
                return;
            }
        }
        for (long poor : staying) {
            for (int p = 0; p < grid.partitions(); p++) {
                long rich = table.owner(p);
                if (rich != 0 && rich != poor && ownedBy(table, rich) > ownedBy(table, poor) + 1) {
                    migrate(master, p, rich, poor);
                    return;
                }
            }
        }
    }

    private void migrate(GridMember master, int partition, long from, long to) {
        migrate(master, partition, from, List.of(to), () -> {
            List<Long> holders = new ArrayList<>(master.table().of(partition));
            holders.remove(to);
            holders.add(0, to);
            return holders.subList(0, Math.min(grid.backups() + 1, holders.size()));
        });
    }

    /** Copies a bucket while its partition serves, pauses it for the tail, and then assigns it to the new holders. */
    private void migrate(
            GridMember master, int partition, long from, List<Long> targets, Supplier<List<Long>> holders) {
        GridMember source = grid.known(from);
        long version = master.viewNumber;
        // Only the master ends a migration, by publishing a new view number. A source that does not know the outcome
        // must wait, because the partition may already have another owner.
        events.after(MIGRATION_MICROS_MAX, master.process, () -> {
            if (grid.isMaster(master) && master.viewNumber == version) {
                grid.publish(master, master.view, master.table());
                rebalanceLater(master);
            }
        });
        afterPrefetch(master, source, partition, copy -> {
            Bucket bucket = source.replicas.get(partition);
            if (bucket == null
                    || !follows(source, master, version)
                    || source.table().owner(partition) != from) {
                return;
            }
            source.migrating.add(partition);
            Supplier<Bucket> migrated = source.copies.migrate(partition, bucket, copy, grid::restore);
            Predicate<GridMember> receive = target -> {
                boolean accepted = follows(target, master, version);
                if (accepted && target != source) {
                    target.replicas.put(partition, migrated.get());
                    grid.ownerChanges(source);
                }
                return accepted;
            };
            relay(source, targets, receive, master, () -> {
                // Another master may have let the source resume as the owner. Its bucket would then be newer than
                // the migrated copy.
                boolean sourceWaits = source.process.isAlive() && source.migrating.contains(partition);
                if (grid.isMaster(master) && master.viewNumber == version && sourceWaits) {
                    grid.publish(master, master.view, master.table().with(partition, holders.get()));
                    rebalanceLater(master);
                }
            });
        });
    }

    /** Takes a copy at the source, and continues there after the time that the destination needs to build it. */
    private void afterPrefetch(
            GridMember master, GridMember source, int partition, Consumer<BackgroundCopies.Prefetched> then) {
        network.stream(master.process.host(), source.process.host(), source.process, () -> {
            Bucket bucket = source.replicas.get(partition);
            if (bucket != null) {
                BackgroundCopies.Prefetched copy = source.copies.prefetch(partition, bucket, grid::restore);
                long micros = events.between(0, Math.min(PREFETCH_MICROS_MAX, grid.rebalanceMicrosMax / 4));
                events.after(micros, source.process, () -> then.accept(copy));
            }
        });
    }

    /** Passes a message through the targets in turn. If all accept it, {@code done} runs on the master. */
    private void relay(
            GridMember from, List<Long> targets, Predicate<GridMember> receive, GridMember master, Runnable done) {
        GridMember next = targets.isEmpty() ? master : grid.known(targets.get(0));
        network.stream(from.process.host(), next.process.host(), next.process, () -> {
            if (targets.isEmpty()) {
                done.run();
            } else if (receive.test(next)) {
                relay(next, targets.subList(1, targets.size()), receive, master, done);
            }
        });
    }

    /**
     * Returns whether a member participates in this master's migration. As in Hazelcast, it obeys only the member that
     * it considers the master, since two masters' views can have equal numbers.
     */
    private boolean follows(GridMember member, GridMember master, long version) {
        return member.viewNumber == version && grid.isLedBy(member, master);
    }

    /** Returns snapshots of the replicas that a member holds. */
    Map<Integer, byte[]> held(GridMember member) {
        Map<Integer, byte[]> held = new HashMap<>(member.offers); // from an earlier merge
        member.replicas.forEach((partition, bucket) -> {
            if (member.isJoined() && member.table().of(partition).contains(member.id())) {
                byte[] offered = held.get(partition);
                if (offered == null || grid.restore(offered).version().compareTo(bucket.version()) <= 0) {
                    held.put(partition, grid.snapshot(bucket));
                }
            }
        });
        return held;
    }

    /** Offers the partition owners the replicas that a member has kept from the other side of a split brain. */
    void offer(GridMember newcomer) {
        newcomer.offers.keySet().forEach(partition -> offerLater(newcomer, partition));
    }

    private void offerLater(GridMember newcomer, int partition) {
        events.after(events.between(50_000, OFFER_AGAIN_MICROS), newcomer.process, () -> {
            byte[] offered = newcomer.offers.get(partition);
            if (offered == null) {
                return;
            }
            offerLater(newcomer, partition);
            GridMember owner = grid.member(newcomer.table().owner(partition));
            if (owner != null) {
                network.stream(
                        newcomer.process.host(),
                        owner.process.host(),
                        owner.process,
                        () -> offered(newcomer, owner, partition, offered));
            }
        });
    }

    /** Merges a replica from the other side of a split brain at the owner of its partition. */
    void offered(GridMember from, GridMember owner, int partition, byte[] offered) {
        if (!owner.isJoined() || owner.table().owner(partition) != owner.id() || owner.migrating.contains(partition)) {
            return;
        }
        Bucket present = owner.replicas.get(partition);
        Bucket merging = grid.restore(offered);
        if (present == null && !isNewest(owner, partition, merging)) {
            seen(from, owner, partition, () -> {}); // the owner does not accept the replica
            return;
        }
        if (present == null || merging.version().compareTo(present.version()) > 0) {
            owner.replicas.put(partition, merging);
            copyToBackups(owner);
        }
        seen(from, owner, partition, () -> from.offers.remove(partition));
    }

    private void seen(GridMember from, GridMember owner, int partition, Runnable then) {
        network.stream(owner.process.host(), from.process.host(), from.process, () -> {
            then.run();
            if (from.offerSeen(partition)) {
                grid.announce(from);
            }
        });
    }

    /** Returns whether this replica of a lost bucket is the newest overall, not just the newest offered so far. */
    private boolean isNewest(GridMember owner, int partition, Bucket merging) {
        if (owner.view.size() < grid.machines() - grid.backupsRequired()) {
            return false;
        }
        return owner.view.stream()
                .map(node -> grid.known(node).offers.get(partition))
                .allMatch(
                        other -> other == null || grid.restore(other).version().compareTo(merging.version()) <= 0);
    }

    /** Returns whether a member holds no more partitions and all replicas are in sync. */
    boolean isWithout(GridMember master, GridMember member) {
        return isInSync(master.table())
                && master.table().replicas().stream().noneMatch(holders -> holders.contains(member.id()));
    }

    /** Returns whether all replicas of every partition exist and have equal versions. */
    boolean isInSync(PartitionTable table) {
        for (int p = 0; p < grid.partitions(); p++) {
            List<Long> holders = table.of(p);
            if (holders.size() <= grid.backups()) {
                return false;
            }
            Bucket owner = grid.known(holders.get(0)).replicas.get(p);
            for (long holder : holders) {
                Bucket replica = grid.known(holder).replicas.get(p);
                if (owner == null || replica == null || !replica.version().equals(owner.version())) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Returns whether all other replicas are on running, reachable members and have all confirmed batches. */
    boolean canSpare(GridMember member) {
        for (int p = 0; p < grid.partitions(); p++) {
            boolean held = false;
            for (long holder : member.table().of(p)) {
                GridMember other = grid.known(holder);
                if (other != member && !holdsAllConfirmed(other, member, p)) {
                    return false;
                }
                held |= other != member;
            }
            if (!held) {
                return false;
            }
        }
        return true;
    }

    private boolean holdsAllConfirmed(GridMember other, GridMember member, int partition) {
        Bucket replica = other.replicas.get(partition);
        return replica != null
                && other.isRunning()
                && other.isJoined()
                && !other.merging
                && other.view.contains(member.id())
                && grid.reachable(member, other)
                && grid.lineage().holdsAllConfirmed(partition, replica.version());
    }

    void verifyNothingConfirmedIsMissing() {
        for (int p = 0; p < grid.partitions(); p++) {
            grid.lineage().verify(p, owned(p).version());
        }
    }

    boolean mayHaveDropped(List<Missing> missing) {
        long[] dropped = new long[grid.partitions()];
        for (int p = 0; p < dropped.length; p++) {
            dropped[p] = owned(p).statistics().losses().byQueueLimit();
        }
        if (Arrays.stream(dropped).sum() < missing.size()) {
            return false;
        }
        for (Missing one : missing) {
            int partition = one.partition().applyAsInt(grid.partitions());
            if (partition == Missing.NOT_QUEUED) {
                return false;
            }
            if (partition != Missing.ANY_PARTITION) {
                dropped[partition]--;
            }
        }
        return Arrays.stream(dropped).noneMatch(unexplained -> unexplained < 0);
    }

    boolean areQueuesEmpty() {
        for (int p = 0; p < grid.partitions(); p++) {
            BucketStatistics figures = owned(p).statistics();
            if (figures.queues().messages() > 0 || figures.outbox() > 0) {
                return false;
            }
        }
        return true;
    }

    String describeQueues() {
        StringBuilder text = new StringBuilder();
        for (int p = 0; p < grid.partitions(); p++) {
            BucketStatistics statistics = owned(p).statistics();
            text.append("\n  partition " + p + ": queued=" + statistics.queues().messages() + " outbox="
                    + statistics.outbox() + " " + statistics.losses());
        }
        return text.toString();
    }

    private Bucket owned(int partition) {
        long owner = grid.alive().get(0).table().owner(partition);
        return Objects.requireNonNull(grid.known(owner).replicas.get(partition), "a bucket is missing");
    }

    /** Checks that replicas at the same version are equal. */
    void verifyReplicasAreEqual() {
        for (int p = 0; p < grid.partitions(); p++) {
            Bucket first = null;
            for (GridMember member : grid.alive()) {
                Bucket replica = member.replicas.get(p);
                if (replica == null || !member.table().of(p).contains(member.id())) {
                    continue;
                }
                if (first != null && first.version().equals(replica.version()) && first.digest() != replica.digest()) {
                    throw new History.InvariantViolated("replicas of partition " + p + " differ at " + first.version());
                }
                first = first == null ? replica : first;
            }
        }
    }
}
