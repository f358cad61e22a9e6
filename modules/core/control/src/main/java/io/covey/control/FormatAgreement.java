package io.covey.control;

import io.covey.bucket.model.FormatVersion;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides which {@link FormatVersion} a cluster can use, as one member sees it. Only the oldest member acts on the
 * result, but every member keeps track, because it may become the oldest. Not thread-safe.
 */
public final class FormatAgreement {
    /**
     * How long a node that has left still holds the version back. The agreed size alone does not cover a node that is
     * drained for its restart, has joined recently, or is down while another one is added.
     */
    static final long ABSENCE_MILLIS = 10 * 60_000;

    private final Map<String, LastSeen> holders = new TreeMap<>();

    /**
     * What a node announces.
     *
     * @param supported the newest version of its release
     * @param limit the newest version that it accepts, which is lower if the operator holds the version back
     */
    public record Support(String node, int supported, int limit) {
        /** Explains the node's limit. */
        public String describe() {
            return limit < supported
                    ? "node " + node + " has cluster.format-version=" + limit
                    : "node " + node + " runs a release that supports format versions up to " + supported;
        }
    }

    /** The newest version that the cluster may change to, and what prevents a newer one. */
    public record Decision(int version, String waitsFor) {}

    private record LastSeen(Support support, long atMillis) {}

    /** Records a node that is present, or is about to join. */
    public void add(Support node, long nowMillis) {
        if (node.limit < FormatVersion.NEWEST) {
            holders.put(node.node, new LastSeen(node, nowMillis));
        }
    }

    /**
     * Records the current members, and returns what they allow.
     *
     * @param complete whether the members include every node of the agreed cluster size
     */
    public Decision decide(List<Support> members, boolean complete, long nowMillis) {
        holders.values().removeIf(holder -> nowMillis - holder.atMillis >= ABSENCE_MILLIS);
        members.forEach(member -> holders.remove(member.node));
        members.forEach(member -> add(member, nowMillis)); // a restarted node may be listed twice
        Support lowest = holders.values().stream()
                .map(LastSeen::support)
                .min(Comparator.comparingInt(Support::limit))
                .orElse(null);
        if (lowest == null) {
            return complete
                    ? new Decision(FormatVersion.NEWEST, "")
                    : new Decision(FormatVersion.OLDEST, "a node is down or starting");
        }
        return new Decision(
                complete ? lowest.limit : FormatVersion.OLDEST,
                lowest.describe() + (members.contains(lowest) ? "" : ", and may return"));
    }
}
