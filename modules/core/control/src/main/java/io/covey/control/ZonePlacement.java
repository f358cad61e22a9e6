package io.covey.control;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the replicas of all partitions to nodes in zones. Starting from the current assignment, it pursues these goals
 * in order:
 *
 * <ol>
 * <li>Each partition's replicas are spread over the zones as evenly as their node counts allow.
 * <li>The nodes hold and own about equally many partitions.
 * <li>Few replicas are copied, so a restarted node gets the partitions that it has on disk.
 * </ol>
 *
 * <p>An owner never trades places with one of its backups, because Hazelcast cannot migrate a partition that way.
 *
 * @param <N> the type of node ids
 */
public final class ZonePlacement<N> {
    /** The cost of a replica that must be copied. It outweighs all other costs of a partition. */
    private static final int COPY_COST = 100;

    /** The cost of a replica that its node did not have on disk at its start, so that it may still be incomplete. */
    private static final int UNCONFIRMED_COST = 3;

    private static final int OWNER_CHANGE_COST = 1;

    /** The cost limits of the balancing passes: moves that save a copy come first, and those that need one last. */
    private static final int[] COST_LIMITS = {-1, UNCONFIRMED_COST + OWNER_CHANGE_COST, Integer.MAX_VALUE};

    private static final int NONE = -1;

    private final List<Node<N>> nodes;
    private final int[] zoneOf;
    private final int[] held;
    private final int[] owned;
    private final boolean[] heldBefore;

    /** The node indexes of each partition's replicas, owner first. In {@code before}, {@link #NONE} marks a gap. */
    private final int[][] before;

    private final int[][] after;

    /**
     * A node that may hold replicas.
     *
     * @param zone the empty string makes the node a zone of its own
     * @param onDisk the partitions that the node had on disk when it started
     */
    public record Node<N>(N id, String zone, BitSet onDisk) {}

    /** Puts {@code node} at {@code position} of a partition's replicas, and then makes {@code owner} the owner. */
    private record Move(int position, int node, int owner, int gain, int cost) {}

    private ZonePlacement(List<Node<N>> nodes, List<List<N>> current, int replicas) {
        this.nodes = nodes;
        List<N> ids = nodes.stream().map(Node::id).toList();
        List<String> zones = nodes.stream().map(Node::zone).toList();
        zoneOf = new int[nodes.size()];
        Arrays.setAll(zoneOf, node -> zones.get(node).isEmpty() ? node : zones.indexOf(zones.get(node)));
        held = new int[nodes.size()];
        owned = new int[nodes.size()];
        heldBefore = new boolean[nodes.size()];
        before = new int[current.size()][Math.min(replicas, nodes.size())];
        after = new int[current.size()][];
        for (int partition = 0; partition < before.length; partition++) {
            List<N> holders = current.get(partition);
            Arrays.setAll(before[partition], index -> index < holders.size() ? ids.indexOf(holders.get(index)) : NONE);
            after[partition] = before[partition].clone();
            count(after[partition], 1);
        }
        for (int node = 0; node < held.length; node++) {
            heldBefore[node] = held[node] > 0;
        }
    }

    /**
     * Returns whether the zones restrict the placement: there are several, and one has several nodes. Otherwise any
     * placement is as safe as any other.
     */
    public static boolean isConstrained(List<? extends Node<?>> nodes) {
        long named = nodes.stream().filter(node -> !node.zone().isEmpty()).count();
        long names = nodes.stream()
                .map(node -> node.zone())
                .filter(zone -> !zone.isEmpty())
                .distinct()
                .count();
        return names < named && (names > 1 || named < nodes.size());
    }

    /**
     * Returns the nodes of each partition's replicas, owner first.
     *
     * @param nodes at least one
     * @param current the present replicas in the same form; those on other nodes than {@code nodes} are replaced
     * @param replicas the replication factor
     */
    public static <N> List<List<N>> place(List<Node<N>> nodes, List<List<N>> current, int replicas) {
        ZonePlacement<N> placement = new ZonePlacement<>(nodes, current, replicas);
        List<List<N>> table = new ArrayList<>();
        for (int partition = 0; partition < current.size(); partition++) {
            placement.spreadOverZones(partition);
        }
        placement.balance();
        for (int partition = 0; partition < current.size(); partition++) {
            table.add(placement.result(partition));
        }
        return table;
    }

    private void count(int[] replicas, int change) {
        for (int index = 0; index < replicas.length; index++) {
            if (replicas[index] != NONE) {
                held[replicas[index]] += change;
                owned[replicas[index]] += index == 0 ? change : 0;
            }
        }
    }

    /** Fills a partition's gaps, and then moves replicas from zones that have too many of them, backups first. */
    private void spreadOverZones(int partition) {
        int[] replicas = after[partition];
        count(replicas, -1);
        for (int index = 0; index < replicas.length; index++) {
            if (replicas[index] == NONE) {
                replicas[index] = bestCandidate(partition);
            }
        }
        int index = replicas.length - 1;
        while (index >= 0 && replicas.length < nodes.size()) {
            int candidate = bestCandidate(partition);
            if (inZoneOf(replicas, candidate) + 1 < inZoneOf(replicas, replicas[index])) {
                replicas[index] = candidate;
                index = replicas.length - 1;
            } else {
                index--;
            }
        }
        count(replicas, 1);
    }

    /** Returns the node for one more replica: in the emptiest zone, then the cheapest, then the least loaded. */
    private int bestCandidate(int partition) {
        int[] replicas = after[partition];
        int best = NONE;
        int[] bestRank = {Integer.MAX_VALUE};
        for (int node = 0; node < nodes.size(); node++) {
            int[] rank = {inZoneOf(replicas, node), cost(partition, node), held[node], tieBreaker(partition, node)};
            if (indexOf(replicas, node) == NONE && Arrays.compare(rank, bestRank) < 0) {
                best = node;
                bestRank = rank;
            }
        }
        return best;
    }

    /** Varies the pairs of nodes that share partitions, so that the load of a failed node goes to many others. */
    private static int tieBreaker(int partition, int node) {
        return (int) ((partition + 1L) * (node + 1L) * 0x9E3779B97F4A7C15L >>> Integer.SIZE);
    }

    private int inZoneOf(int[] replicas, int node) {
        int count = 0;
        for (int holder : replicas) {
            count += holder != NONE && zoneOf[holder] == zoneOf[node] ? 1 : 0;
        }
        return count;
    }

    private static int indexOf(int[] replicas, int node) {
        for (int index = 0; index < replicas.length; index++) {
            if (replicas[index] == node) {
                return index;
            }
        }
        return NONE;
    }

    /** Trusts only the disk of a node without replicas, because any other may have deleted files since its start. */
    private int cost(int partition, int node) {
        boolean onDisk = nodes.get(node).onDisk.get(partition);
        if (indexOf(before[partition], node) != NONE) {
            return onDisk ? 0 : UNCONFIRMED_COST;
        }
        return onDisk && !heldBefore[node] ? 0 : COPY_COST;
    }

    /**
     * Applies moves that improve the balance, the largest gains first so that no replica moves twice. Each move lowers
     * the sum of the squares of {@link #held} and {@link #owned}, so the loop terminates.
     */
    private void balance() {
        for (int costMax : COST_LIMITS) {
            int gainMin = 2 * Arrays.stream(held).max().orElse(0);
            while (gainMin > 0) {
                boolean moved = false;
                for (int partition = 0; partition < after.length; partition++) {
                    Move move = cheapestMove(partition, gainMin);
                    if (move != null && move.cost <= costMax) {
                        apply(after[partition], move);
                        moved = true;
                    }
                }
                gainMin -= moved ? 0 : Math.max(1, gainMin / 4);
            }
        }
    }

    private @Nullable Move cheapestMove(int partition, int gainMin) {
        int[] replicas = after[partition];
        Move best = null;
        for (int position = 0; position < replicas.length; position++) {
            for (int node = 0; node < nodes.size(); node++) {
                if (!mayReplace(replicas, position, node)) {
                    continue;
                }
                for (int index = 0; index < replicas.length; index++) {
                    int owner = index == position ? node : replicas[index];
                    int gain = gain(held, replicas[position], node) + gain(owned, replicas[0], owner);
                    if (gain >= gainMin && mayOwn(partition, position, node, owner)) {
                        int cost = cost(partition, node)
                                - cost(partition, replicas[position])
                                + ownerCost(partition, owner)
                                - ownerCost(partition, replicas[0]);
                        best = cheaper(best, new Move(position, node, owner, gain, cost));
                    }
                }
            }
        }
        return best;
    }

    private static Move cheaper(@Nullable Move one, Move other) {
        return one == null || other.cost < one.cost || other.cost == one.cost && other.gain > one.gain ? other : one;
    }

    /** Returns whether the node keeps the spread over zones. It may replace itself, so that only the owner changes. */
    private boolean mayReplace(int[] replicas, int position, int node) {
        int replaced = replicas[position];
        return node == replaced
                || indexOf(replicas, node) == NONE
                        && (zoneOf[node] == zoneOf[replaced]
                                || inZoneOf(replicas, node) < inZoneOf(replicas, replaced));
    }

    /** A previous backup may become the owner only if the previous owner gives up its replica. */
    private boolean mayOwn(int partition, int position, int node, int owner) {
        int previous = before[partition][0];
        int index = indexOf(after[partition], previous);
        boolean previousStays = node == previous || index != NONE && index != position;
        return indexOf(before[partition], owner) <= 0 || !previousStays;
    }

    private int ownerCost(int partition, int owner) {
        return owner == before[partition][0] ? 0 : OWNER_CHANGE_COST;
    }

    /** Returns half of the amount by which moving one unit lowers the sum of the squared loads. */
    private static int gain(int[] loads, int from, int to) {
        return from == to ? 0 : loads[from] - loads[to] - 1;
    }

    private void apply(int[] replicas, Move move) {
        count(replicas, -1);
        replicas[move.position] = move.node;
        swap(replicas, 0, indexOf(replicas, move.owner));
        count(replicas, 1);
    }

    private static void swap(int[] replicas, int one, int other) {
        int node = replicas[one];
        replicas[one] = replicas[other];
        replicas[other] = node;
    }

    /** Returns a partition's replicas, with each remaining backup at its previous position, which saves a migration. */
    private List<N> result(int partition) {
        int[] replicas = after[partition];
        for (int position = 1; position < replicas.length; position++) {
            int index = indexOf(replicas, before[partition][position]);
            if (index > 0) {
                swap(replicas, position, index);
            }
        }
        return Arrays.stream(replicas).mapToObj(node -> nodes.get(node).id).toList();
    }
}
