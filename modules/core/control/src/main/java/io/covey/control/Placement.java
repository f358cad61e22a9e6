package io.covey.control;

import java.util.HashMap;
import java.util.Map;

/**
 * Decides which node runs each singleton worker, such as a bridge or the worker of a sink's queue. Each worker ranks the
 * members by rendezvous hashing, and the first runs it. Another member starts it when no node has run it for a while,
 * because the first is draining, is isolated or has another configuration. Two nodes may start a worker concurrently,
 * so it must be fenced by the epoch of its session. Not thread-safe.
 */
public final class Placement {
    private final int pollsPerRank;
    private final Map<String, Integer> vacantPolls = new HashMap<>();

    /** @param pollsPerRank how many polls, per rank, must find a worker vacant before a standby node starts it */
    public Placement(int pollsPerRank) {
        this.pollsPerRank = pollsPerRank;
    }

    /** Returns this node's rank for a worker, starting at 0. The ranking differs per name, which spreads workers. */
    public static int rank(String name, NodeState state) {
        long own = weight(name, state.node());
        return (int) state.members().nodes().stream()
                .filter(member -> weight(name, member) > own)
                .count();
    }

    private static long weight(String name, long member) {
        long mixed = (member ^ name.hashCode()) * 0x9E3779B97F4A7C15L;
        return mixed ^ mixed >>> 32;
    }

    /**
     * Returns whether this node starts a worker even if another node runs it. A node that is catching up does not: it is
     * busy with its replicas, and could stall a worker that runs well where it is.
     */
    public static boolean takesOver(int rank, NodeState state) {
        return rank == 0 && !state.isCatchingUp();
    }

    /**
     * Records a poll of a worker that this node does not run, and returns whether it should start it.
     *
     * @param vacant whether no node runs the worker
     */
    public boolean shouldStart(String name, int rank, boolean vacant, NodeState state) {
        boolean start =
                takesOver(rank, state) || vacant && vacantPolls.merge(name, 1, Integer::sum) > rank * pollsPerRank;
        if (start || !vacant) {
            vacantPolls.remove(name);
        }
        return start;
    }

    /** Forgets all polls. */
    public void clear() {
        vacantPolls.clear();
    }
}
