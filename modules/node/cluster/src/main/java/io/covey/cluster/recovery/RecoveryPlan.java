package io.covey.cluster.recovery;

import io.covey.bucket.model.BucketVersion;
import io.covey.cluster.membership.ReplicaInventory;
import io.covey.cluster.membership.ReplicaInventory.Copy;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Assigns each partition the member that restores it after a full cluster restart: the one with the highest version.
 *
 * @param formation the cluster formation that the disks belong to
 * @param sources per partition, the id of the source node, or the empty string if the partition starts empty
 * @param earlier the incarnations that the replicas refer to, all of which are gone
 */
record RecoveryPlan(String formation, List<String> sources, List<Long> earlier) {
    private static final int CAPACITY = 4096;

    /** No plan can be made yet. The message gives the operator the reason and the remedy. */
    static final class NotReadyException extends Exception {
        private static final long serialVersionUID = 1L;

        private final boolean routine;

        NotReadyException(String message) {
            this(message, false);
        }

        private NotReadyException(String message, boolean routine) {
            super(message);
            this.routine = routine;
        }

        /** Returns a wait that every recovery passes through, and that normally ends without the operator. */
        static NotReadyException routine(String message) {
            return new NotReadyException(message, true);
        }

        boolean isRoutine() {
            return routine;
        }
    }

    /**
     * The conditions that a plan must meet.
     *
     * @param expectedMembers how many members had data, excluding drained ones
     * @param recoveryMembers how many of these members suffice; 0 for all
     * @param backupsRequired how many disks besides the owner's have every acknowledged message
     * @param salvage whether a damaged replica may be used if no intact one is left
     */
    record Rules(int expectedMembers, int recoveryMembers, int backupsRequired, boolean salvage) {
        int membersNeeded() {
            return recoveryMembers == 0 ? expectedMembers : Math.min(recoveryMembers, expectedMembers);
        }

        /**
         * Returns whether a missing member may have the only copy of an acknowledged message, because the other replicas
         * lost it in a power failure. Returns false if the operator has accepted a loss.
         *
         * @param present how many members are present
         * @param lackingWrites how many of them may have lost writes
         */
        boolean awaitsBetterDisk(int present, int lackingWrites) {
            int missing = expectedMembers - present;
            boolean overridden = salvage || recoveryMembers > 0;
            // [durable before ack]
            return !overridden && missing > 0 && lackingWrites > 0 && missing + lackingWrites > backupsRequired;
        }
    }

    /**
     * Creates a plan for a cluster that may have been scaled down while nodes were missing. Those will not start, so the
     * recovery continues without them if that loses no data.
     *
     * @param wantedNodes how many nodes the operator runs, or 0 if that is unknown
     * @throws NotReadyException with the reason to wait
     */
    static RecoveryPlan of(Map<String, ReplicaInventory> inventories, int partitions, Rules rules, int wantedNodes)
            throws NotReadyException {
        int available = wantedNodes - (inventories.size() - counted(inventories).size());
        if (wantedNodes == 0 || rules.recoveryMembers() > 0 || available >= rules.expectedMembers()) {
            return of(inventories, partitions, rules);
        }
        if (available < Math.max(1, rules.expectedMembers() - rules.backupsRequired())) {
            throw new NotReadyException("recovery waits for the members that hold the data: the cluster had "
                    + rules.expectedMembers() + " nodes when it stopped, and only " + available
                    + " of them are among its "
                    + wantedNodes + " replicas; scale it to its previous size, and down afterwards");
        }
        Map<String, ReplicaInventory> counted = counted(inventories);
        if (counted.size() >= available) {
            requireCompleteDisks(counted, rules);
        }
        return of(
                inventories,
                partitions,
                new Rules(rules.expectedMembers(), available, rules.backupsRequired(), rules.salvage()));
    }

    /**
     * Creates a plan from the inventories of the current members, oldest first.
     *
     * @throws NotReadyException with the reason to wait
     */
    static RecoveryPlan of(Map<String, ReplicaInventory> inventories, int partitions, Rules rules)
            throws NotReadyException {
        String formation = formation(inventories);
        Map<String, ReplicaInventory> counted = counted(inventories);
        int holders = holders(counted);
        int enough = Math.min(rules.membersNeeded(), rules.expectedMembers() - rules.backupsRequired());
        boolean tooFew = counted.size() < rules.membersNeeded();
        if (tooFew || holders < enough) {
            int here = tooFew ? counted.size() : holders;
            int empty = counted.size() - holders;
            if (formation.isEmpty() && counted.values().stream().anyMatch(ReplicaInventory::isRestored)) {
                throw new NotReadyException("the restore waits for all members: " + here + " of "
                        + rules.membersNeeded() + " are present; start the others with empty directories");
            }
            if (inventories.values().stream().allMatch(ReplicaInventory::isEmpty)) {
                // Inventories date from each node's start, so they do not show what it has received since.
                throw new NotReadyException(
                        "the nodes with the data left before they had distributed it; start them again");
            }
            if (isPartlyRestored(inventories, partitions)) {
                throw new NotReadyException("the restore was interrupted, and the running nodes have only part of the"
                        + " backup; start the missing members, or repeat the restore with empty directories");
            }
            throw new NotReadyException("recovery waits for the members that hold the data: " + here + " of "
                    + rules.membersNeeded() + " are present" + (empty == 0 ? "" : ", " + empty + " with an empty disk")
                    + drained(inventories.size() - counted.size())
                    + remedy(holders, lackingWrites(counted), rules));
        }
        requireCompleteDisks(counted, rules);
        List<String> sources = new ArrayList<>();
        Set<Long> earlier = new TreeSet<>();
        for (ReplicaInventory inventory : inventories.values()) {
            earlier.addAll(inventory.nodes());
        }
        for (int partition = 0; partition < partitions; partition++) {
            sources.add(source(counted, partition, rules));
        }
        return new RecoveryPlan(formation, sources, List.copyOf(earlier));
    }

    private static void requireCompleteDisks(Map<String, ReplicaInventory> counted, Rules rules)
            throws NotReadyException {
        int holders = holders(counted);
        int lacking = lackingWrites(counted);
        if (rules.awaitsBetterDisk(holders, lacking)) {
            throw new NotReadyException("recovery waits for the members that hold the data: " + holders + " of "
                    + rules.expectedMembers() + " are present with their disks, and " + lacking
                    + " of those may have lost writes in a power failure" + remedy(holders, lacking, rules));
        }
    }

    /** Returns how many of these disks may have lost confirmed batches in a power failure. */
    static int lackingWrites(Map<String, ReplicaInventory> counted) {
        return (int) counted.values().stream()
                .filter(disk -> disk.mayLackWrites() && !disk.formation().isEmpty())
                .count();
    }

    /** Returns whether the disks have data from before their cluster first served, but lack some partition. */
    private static boolean isPartlyRestored(Map<String, ReplicaInventory> disks, int partitions) {
        return disks.values().stream().allMatch(disk -> disk.agreed() == 0 && !disk.left())
                && disks.values().stream().anyMatch(ReplicaInventory::hasData)
                && IntStream.range(0, partitions)
                        .anyMatch(partition -> disks.keySet().stream()
                                .allMatch(node -> copy(disks, node, partition).state() == Copy.ABSENT));
    }

    /** Returns the advice for missing members, which says whether {@code cluster.recovery-members} loses data. */
    static String remedy(int holders, int lackingWrites, Rules rules) {
        int missing = rules.expectedMembers() - holders;
        String start = "; start the missing members";
        if (holders == 0) {
            return start;
        }
        String override = start + ". If they are permanently lost, cluster.recovery-members=" + holders
                + " continues without them";
        if (missing > rules.backupsRequired()) {
            return override
                    + " and LOSES DATA: the sessions and acknowledged messages that only the missing members have";
        }
        return override
                + (missing + lackingWrites > rules.backupsRequired()
                        ? " and may LOSE DATA: the messages that were acknowledged just before the power failure"
                        : " and loses no data, since every partition has a replica here");
    }

    /** Excludes drained nodes. One that has returned must not count in place of a missing member. */
    static Map<String, ReplicaInventory> counted(Map<String, ReplicaInventory> inventories) {
        Map<String, ReplicaInventory> counted = new LinkedHashMap<>(inventories);
        counted.values().removeIf(ReplicaInventory::left);
        return counted;
    }

    /** Returns how many of these members hold data of the cluster. A new member, or one with a new disk, holds none. */
    private static int holders(Map<String, ReplicaInventory> counted) {
        // If all members stopped before formation completed, no data was written, and a disk may lack the formation id
        // although it belongs to the cluster.
        boolean used = counted.values().stream().anyMatch(disk -> disk.agreed() != 0);
        return (int) counted.values().stream()
                .filter(disk -> !used || !disk.formation().isEmpty())
                .count();
    }

    static String drained(int members) {
        return members == 0 ? "" : ", and " + members + " drained, whose disks are ignored";
    }

    /**
     * Returns the formation that the disks belong to, or the empty string if none has one yet.
     *
     * @throws NotReadyException if the disks have unrelated data. Versions of unrelated buckets cannot be compared, so choosing the
     *     highest would discard data
     */
    static String formation(Map<String, ReplicaInventory> inventories) throws NotReadyException {
        for (ReplicaInventory disk : inventories.values()) {
            if (disk.isRestored() && inventories.values().stream().anyMatch(disk::differsFrom)) {
                throw new NotReadyException(
                        "one member was restored from a backup, but another has different data; nothing was"
                                + " changed. To use the backup, stop all nodes, move the directories of the other nodes away and"
                                + " start the restored node first. To keep their data instead, start the restored node with an"
                                + " empty directory");
            }
        }
        Set<String> formations = new TreeSet<>();
        inventories.values().forEach(inventory -> formations.add(inventory.formation()));
        formations.remove("");
        if (formations.size() > 1) {
            throw new NotReadyException("the members' directories belong to different formations of the cluster "
                    + formations + ": stop the members whose data is not wanted and give them empty directories");
        }
        return formations.isEmpty() ? "" : formations.iterator().next();
    }

    /**
     * Returns the member with a partition's newest replica, or the empty string if there is none and the partition may
     * start empty.
     *
     * @throws NotReadyException if the rules forbid using the available replicas
     */
    static String source(Map<String, ReplicaInventory> inventories, int partition, Rules rules)
            throws NotReadyException {
        String best = best(inventories, partition, Copy.SOUND);
        String damaged = best(inventories, partition, Copy.DAMAGED);
        boolean certain = holders(inventories) >= rules.expectedMembers() - rules.backupsRequired();
        if (!best.isEmpty()
                && (damaged.isEmpty() || rules.salvage() || isNotBehind(inventories, partition, best, damaged))) {
            return best;
        }
        if (!best.isEmpty()) {
            throw new NotReadyException("the newest replica of partition " + partition
                    + " is corrupt; storage.recovery=salvage recovers from an older, intact replica");
        }
        if (!damaged.isEmpty()) {
            if (!rules.salvage()) {
                throw new NotReadyException("no intact replica of partition " + partition
                        + " is left; storage.recovery=salvage recovers from a corrupt one");
            }
            // A replica without its snapshot has no bucket to restore.
            return copy(inventories, damaged, partition).version().equals(BucketVersion.ZERO) ? "" : damaged;
        }
        if (!certain && !rules.salvage()) {
            throw new NotReadyException("no replica of partition " + partition
                    + " is on the disks of the running nodes;" + " storage.recovery=salvage recreates it empty");
        }
        return "";
    }

    private static boolean isNotBehind(
            Map<String, ReplicaInventory> inventories, int partition, String sound, String damaged) {
        return copy(inventories, sound, partition)
                        .version()
                        .compareTo(copy(inventories, damaged, partition).version())
                >= 0;
    }

    private static Copy copy(Map<String, ReplicaInventory> inventories, String nodeId, int partition) {
        ReplicaInventory inventory = inventories.get(nodeId);
        if (inventory == null) {
            throw new IllegalArgumentException("no replica inventory for node id " + nodeId);
        }
        return inventory.copies().get(partition);
    }

    private static String best(Map<String, ReplicaInventory> inventories, int partition, int state) {
        String best = "";
        for (String nodeId : inventories.keySet()) {
            Copy copy = copy(inventories, nodeId, partition);
            if (copy.state() == state
                    && (best.isEmpty()
                            || copy.version()
                                            .compareTo(copy(inventories, best, partition)
                                                    .version())
                                    > 0)) {
                best = nodeId;
            }
        }
        return best;
    }

    byte[] toBytes() {
        ByteWriter out = new ByteWriter(CAPACITY);
        out.string(formation);
        ListCodec.write(sources, ByteWriter::string, out);
        ListCodec.write(earlier, ByteWriter::i64, out);
        return out.toByteArray();
    }

    static RecoveryPlan read(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        return new RecoveryPlan(
                in.string(), ListCodec.read(in, ByteReader::string), ListCodec.read(in, ByteReader::i64));
    }
}
