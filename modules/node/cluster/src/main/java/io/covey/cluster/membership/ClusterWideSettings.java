package io.covey.cluster.membership;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.MemberAttributes;
import io.covey.cluster.MemberNames;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Settings that must be equal on every node. Each member publishes its values as an attribute. A node with a shorter
 * lease would consider leases expired that others still hold [lease required to serve]. A node with fewer backups would
 * confirm batches too early [durable before ack].
 *
 * @param values by configuration key
 */
public record ClusterWideSettings(Map<String, String> values) {
    public static ClusterWideSettings of(ClusterSettings settings) {
        Map<String, String> values = new LinkedHashMap<>();
        values.put("cluster.lease", Integer.toString(settings.timing().leaseMillis()));
        values.put("cluster.backup-count", Integer.toString(settings.buckets().backupCount()));
        values.put("cluster.partitions", Integer.toString(settings.buckets().partitionCount()));
        values.put("cluster.event-bus.certificate-file", settings.tls() == null ? "missing" : "set");
        values.put("node.drill", Boolean.toString(settings.isDrill()));
        return new ClusterWideSettings(values);
    }

    /**
     * Compares this member's settings with those of all older members.
     *
     * @throws IllegalStateException with a one-line message if they differ
     */
    public void check(HazelcastInstance hazelcast) {
        for (Member member : hazelcast.getCluster().getMembers()) {
            if (member.localMember()) {
                return;
            }
            String difference = difference(member.getAttribute(MemberAttributes.COMMON));
            if (difference != null) {
                throw new IllegalStateException(
                        difference + " on node " + MemberNames.of(member) + "; it must be the same on every node");
            }
        }
    }

    /**
     * Describes the first difference from another member's settings, or returns null. Ignores keys that only one member
     * has.
     */
    @Nullable
    String difference(@Nullable String theirs) {
        if (theirs == null) {
            return null;
        }
        for (String entry : theirs.split(",", -1)) {
            String[] pair = entry.split("=", 2);
            String mine = values.get(pair[0]);
            if (pair.length == 2 && mine != null && !mine.equals(pair[1])) {
                return pair[0] + " is " + mine + " here and " + pair[1];
            }
        }
        return null;
    }

    /** Encodes the settings as the value of the member attribute. */
    public String encoded() {
        return values.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .collect(Collectors.joining(","));
    }
}
