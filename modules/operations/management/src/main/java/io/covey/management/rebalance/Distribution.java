package io.covey.management.rebalance;

import java.util.Collections;
import java.util.Map;

/** The number of connections by node name, at one moment. */
record Distribution(Map<String, Integer> connections) {
    private static final int BALANCED_PERCENT = 10;

    /** Clients reconnect to random nodes, so a smaller difference would only be reached by chance. */
    private static final int BALANCED_DIFFERENCE = 5;

    int total() {
        return connections.values().stream().mapToInt(Integer::intValue).sum();
    }

    boolean isBalanced() {
        return isWithin(BALANCED_PERCENT, BALANCED_DIFFERENCE);
    }

    /** Returns whether the fullest node exceeds the emptiest by at most this percentage, or at most this number. */
    boolean isWithin(int percent, int difference) {
        if (connections.isEmpty()) {
            return true;
        }
        long least = Collections.min(connections.values());
        return Collections.max(connections.values()) - least <= Math.max(difference, least * percent / 100);
    }

    /**
     * Returns by how many connections a node exceeds the mean. The mean is rounded up for the fullest nodes, because the
     * remainder would otherwise be closed again in every wave.
     */
    int surplus(String node) {
        boolean roundedUp = connections.entrySet().stream()
                .sorted(Map.Entry.<String, Integer>comparingByValue().reversed().thenComparing(Map.Entry::getKey))
                .limit(total() % connections.size())
                .anyMatch(entry -> entry.getKey().equals(node));
        int share = total() / connections.size() + (roundedUp ? 1 : 0);
        return Math.max(0, connections.getOrDefault(node, 0) - share);
    }

    /** Returns the Euclidean distance from an even distribution. Any move to an emptier node reduces it. */
    double imbalance() {
        double mean = (double) total() / connections.size();
        return Math.sqrt(connections.values().stream()
                .mapToDouble(count -> Math.pow(count - mean, 2))
                .sum());
    }

    /** Returns the total growth of the nodes that have more connections than earlier. */
    int gainSince(Distribution earlier) {
        return connections.entrySet().stream()
                .mapToInt(node -> Math.max(0, node.getValue() - earlier.connections.getOrDefault(node.getKey(), 0)))
                .sum();
    }
}
