package io.covey.cluster.recovery;

import java.util.List;

/**
 * The reason why lost partitions are not recovered, although enough nodes are present to have a replica of each.
 *
 * @param awaited the names of the missing nodes, whose disks may have more acknowledged messages
 * @param incomplete the names of the running nodes that may have lost writes in a power failure
 */
public record PowerLossWait(List<String> awaited, List<String> incomplete) {
    /** Describes the wait for the operator, without the remedy. */
    public String describe() {
        return "recovery waits for " + (awaited.isEmpty() ? "the missing nodes" : String.join(", ", awaited))
                + ", because " + String.join(", ", incomplete)
                + " may have lost acknowledged messages in a power failure";
    }
}
