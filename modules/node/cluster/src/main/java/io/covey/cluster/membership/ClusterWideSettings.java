package io.covey.cluster.membership;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.MemberAttributes;
import io.covey.cluster.MemberNames;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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
        if (!settings.buckets().isAutomatic()) { // otherwise the count may change after the join
            values.put(BackupCount.KEY, Integer.toString(settings.buckets().backupCount()));
        }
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
    public static void check(ClusterSettings settings, HazelcastInstance hazelcast) {
        Set<Member> members = hazelcast.getCluster().getMembers();
        for (Member member : members) {
            if (member.localMember()) {
                break;
            }
            requireNone(of(settings).difference(member.getAttribute(MemberAttributes.COMMON)), member);
        }
        int own = settings.buckets().backupCount();
        int running = BackupCount.ofOldest(hazelcast);
        requireNone(
                own == running || !BackupCount.isSettled(hazelcast)
                        ? null
                        : BackupCount.KEY + " is " + own + " here and " + running,
                members.iterator().next());
    }

    private static void requireNone(@Nullable String difference, Member member) {
        if (difference != null) {
            throw new IllegalStateException(
                    difference + " on node " + MemberNames.of(member) + "; it must be the same on every node");
        }
    }

    /**
     * Describes the first difference from another member's settings, or returns null. Ignores keys that only one member
     * has.
     */
    @Nullable
    String difference(@Nullable String theirs) {
        for (Map.Entry<String, String> entry : decode(theirs).entrySet()) {
            String mine = values.get(entry.getKey());
            if (mine != null && !mine.equals(entry.getValue())) {
                return entry.getKey() + " is " + mine + " here and " + entry.getValue();
            }
        }
        return null;
    }

    static Map<String, String> decode(@Nullable String attribute) {
        Map<String, String> decoded = new LinkedHashMap<>();
        for (String entry : Objects.requireNonNullElse(attribute, "").split(",", -1)) {
            String[] pair = entry.split("=", 2);
            if (pair.length == 2) {
                decoded.put(pair[0], pair[1]);
            }
        }
        return decoded;
    }

    /** Encodes the settings as the value of the member attribute. */
    public String encoded() {
        return values.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .collect(Collectors.joining(","));
    }
}
