package io.covey.cluster;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Settings that must be the same on every node. Each member tells its own as an attribute. A node with a shorter lease would take leases for over that others
 * still hold [serves while it belongs]. A node with fewer backups would confirm batches too early [acknowledged means kept].
 *
 * @param values by key of the configuration
 */
record ClusterWideSettings(Map<String, String> values) {
    static ClusterWideSettings of(ClusterSettings settings) {
        Map<String, String> values = new LinkedHashMap<>();
        values.put("cluster.lease", Integer.toString(settings.timing().leaseMillis()));
        values.put("cluster.backup-count", Integer.toString(settings.buckets().backupCount()));
        values.put("cluster.partitions", Integer.toString(settings.buckets().partitionCount()));
        values.put("cluster.event-bus.certificate-file", settings.tls() == null ? "missing" : "set");
        return new ClusterWideSettings(values);
    }

    /**
     * Compares this member's settings with those of the members that came before it.
     *
     * @throws IllegalStateException with one line for the operator, where they differ
     */
    void check(HazelcastInstance hazelcast) {
        for (Member member : hazelcast.getCluster().getMembers()) {
            if (member.localMember()) {
                return;
            }
            String difference = difference(member.getAttribute(HazelcastConfiguration.COMMON));
            if (difference != null) {
                throw new IllegalStateException(
                        difference + " at the member " + member.getAddress() + "; it must be the same on every node");
            }
        }
    }

    /** The first difference to another member's settings, in words, or null. A key that only one of the two members has is no difference. */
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

    /** The settings as the attribute's text. */
    String encoded() {
        return values.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .collect(Collectors.joining(","));
    }
}
