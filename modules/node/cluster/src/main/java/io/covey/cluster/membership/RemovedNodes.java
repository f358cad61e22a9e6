package io.covey.cluster.membership;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hazelcast.cluster.Member;
import com.hazelcast.config.MemberAttributeConfig;
import com.hazelcast.map.IMap;
import io.covey.cluster.ClusterStorage;
import io.covey.cluster.membership.AgreedSize.VersionedSize;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Collection;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The dead nodes that were removed from the cluster. Their disks could not be marked as a drain does, so the other nodes
 * keep the names: in the cluster map, and on their disks, from which a starting member publishes them as an attribute.
 *
 * <p>Each name has the {@linkplain VersionedSize#change size change} that removed the node. A disk that records an
 * earlier change is the node's old one; a replacement with the same name records this change or a later one.
 */
public final class RemovedNodes {
    static final String KEY = "size/removed";
    static final RemovedNodes NONE = new RemovedNodes(new TreeMap<>());

    private static final String ATTRIBUTE = "covey.removed-nodes";

    private final SortedMap<String, Integer> changes;

    private RemovedNodes(SortedMap<String, Integer> changes) {
        this.changes = changes;
    }

    /** Reads the result of {@link #encoded}. Null stands for no nodes. */
    static RemovedNodes parse(@Nullable Object encoded) {
        SortedMap<String, Integer> changes = new TreeMap<>();
        if (encoded instanceof String text && !text.isEmpty()) {
            for (String entry : text.split(",", -1)) {
                int colon = entry.indexOf(':');
                changes.put(
                        URLDecoder.decode(entry.substring(0, colon), UTF_8),
                        Integer.valueOf(entry.substring(colon + 1)));
            }
        }
        return new RemovedNodes(changes);
    }

    /** Announces the removals that this member's disk records. */
    public static void publish(ClusterStorage storage, MemberAttributeConfig attributes) {
        attributes.setAttribute(ATTRIBUTE, storage.formation() + " " + storage.removed());
    }

    /** Returns the removals that the disks of these members recorded for a formation, when the members started. */
    public static RemovedNodes onDisks(Collection<Member> members, String formation) {
        String prefix = formation + " ";
        RemovedNodes all = NONE;
        for (Member member : members) {
            String published = member.getAttribute(ATTRIBUTE);
            if (published != null && published.startsWith(prefix)) {
                all = all.merge(parse(published.substring(prefix.length())));
            }
        }
        return all;
    }

    /** Returns the removals in the cluster map. Blocks. */
    public static RemovedNodes in(IMap<String, Object> registry) {
        return parse(registry.get(KEY));
    }

    static RemovedNodes of(String node, int change) {
        return new RemovedNodes(new TreeMap<>(Map.of(node, change)));
    }

    /** Adds these removals to those in the cluster map. Blocks. */
    public void addTo(IMap<String, Object> registry) {
        boolean isStored = changes.isEmpty();
        while (!isStored) {
            Object before = registry.get(KEY);
            String after = merge(parse(before)).encoded();
            isStored = before == null ? registry.putIfAbsent(KEY, after) == null : registry.replace(KEY, before, after);
        }
    }

    /** Returns the removals of both, with the later one for a node that was removed twice. */
    public RemovedNodes merge(RemovedNodes other) {
        SortedMap<String, Integer> all = new TreeMap<>(changes);
        other.changes.forEach((node, change) -> all.merge(node, change, Math::max));
        return new RemovedNodes(all);
    }

    /**
     * Returns whether a disk dates from before the removal of its node.
     *
     * @param agreed the encoded size on that disk, or 0 if it has none
     */
    public boolean isObsolete(String node, long agreed) {
        return agreed != 0 && VersionedSize.of(agreed).change() < changes.getOrDefault(node, 0);
    }

    String encoded() {
        return changes.entrySet().stream()
                .map(entry -> URLEncoder.encode(entry.getKey(), UTF_8) + ":" + entry.getValue())
                .collect(Collectors.joining(","));
    }
}
