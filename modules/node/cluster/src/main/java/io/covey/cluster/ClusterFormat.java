package io.covey.cluster;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.Member;
import com.hazelcast.config.MemberAttributeConfig;
import com.hazelcast.map.IMap;
import io.covey.bucket.model.FormatVersion;
import io.covey.control.FormatAgreement;
import io.covey.control.FormatAgreement.Support;
import io.covey.control.FormatStatus;
import io.covey.grid.AttributeUpdate;
import io.covey.storage.StorageException;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the cluster's {@link FormatVersion} on this member. The oldest member both admits new members and raises the
 * version, so no node can join that the raise has overlooked. The others adopt the version from the cluster map, or from
 * a replicated batch if that arrives first. Thread-safe.
 */
public final class ClusterFormat {
    private static final String KEY = "format-version";

    // Member attributes: the newest version of the release, the configured limit, and the version on disk at startup.
    private static final String SUPPORTED = "covey.format.supported";
    private static final String LIMIT = "covey.format.limit";
    private static final String STORED = "covey.format.stored";

    /** Begins the key under which a member publishes a limit that a reload has raised. Its UUID follows. */
    private static final String RAISED_LIMIT = "format-limit/";

    private static final String RAISE_THE_VERSION =
            ", but a rolling upgrade needs format version " + FormatVersion.OLDEST
                    + "; with Covey 0.6 on every node, set cluster.format-version to auto, run covey reload, and wait until covey status shows that version; or stop all nodes, and start the new release on the same disks (docs/guides/operate/upgrading.md)";

    private static final Logger LOG = LoggerFactory.getLogger(ClusterFormat.class);

    private final ClusterStorage storage;
    private volatile int limit;
    private final FormatAgreement agreement = new FormatAgreement();
    private volatile int version;
    private volatile boolean hasRaisedLimit;
    private volatile String waitsFor = "the node is starting";

    /** The newest version on any member's disk, which a recovery may spread before the cluster map has it. */
    private int storedByMembers;

    public ClusterFormat(ClusterStorage storage, int limit) {
        this.storage = storage;
        this.limit = limit;
        version = storage.format();
    }

    public int version() {
        return version;
    }

    public FormatStatus status() {
        return FormatStatus.of(version, limit, waitsFor);
    }

    public void publish(MemberAttributeConfig attributes) {
        attributes
                .setAttribute(SUPPORTED, Integer.toString(FormatVersion.NEWEST))
                .setAttribute(LIMIT, Integer.toString(limit))
                .setAttribute(STORED, Integer.toString(version));
    }

    private static Support supportOf(Member member) {
        return supportOf(member.getAddress(), member.getAttributes());
    }

    private static Support supportOf(Address address, Map<String, String> attributes) {
        int supported = number(attributes, SUPPORTED, 0);
        return new Support(
                attributes.getOrDefault(MemberNames.ATTRIBUTE, address.toString()),
                supported,
                number(attributes, LIMIT, supported));
    }

    private static int number(Map<String, String> attributes, String name, int otherwise) {
        String value = attributes.get(name);
        return value == null ? otherwise : Integer.parseInt(value);
    }

    /**
     * Checks a member that requests to join.
     *
     * @throws IllegalStateException with the reason, if it cannot use the cluster's version
     */
    public synchronized void admit(Address address, Map<String, String> attributes) {
        Support joining = supportOf(address, attributes);
        require(joining, Math.max(version, storedByMembers));
        agreement.add(joining, nowMillis());
    }

    /**
     * Checks the cluster that this member has joined, whose oldest member may know nothing of this member's version.
     *
     * @throws IllegalStateException with the reason, if a member cannot read this member's data
     */
    public void check(Collection<Member> members) {
        members.forEach(member -> require(supportOf(member), version));
    }

    private static void require(Support node, int needed) {
        if (node.limit() >= needed) {
            return;
        }
        if (node.supported() < FormatVersion.OLDEST) {
            throw new IllegalStateException(
                    "node " + node.node()
                            + " runs a release before 0.6, which is too old for a rolling upgrade; upgrade to 0.6 first, or take a backup, stop all nodes, and start the new release on the same disks (docs/guides/operate/upgrading.md)");
        }
        if (node.limit() < FormatVersion.OLDEST) {
            throw new IllegalStateException(node.describe() + RAISE_THE_VERSION);
        }
        throw new IllegalStateException("the cluster's data has format version " + needed + ", but " + node.describe()
                + ". The version cannot be lowered; "
                + (node.supported() < needed ? "upgrade that node" : "remove that setting")
                + " (docs/guides/operate/upgrading.md)");
    }

    /** Starts a new cluster at the newest version of its members, although some nodes may be missing. Blocks. */
    public void initialize(Collection<Member> members, IMap<String, Object> registry) {
        poll(members, 1);
        registry.set(KEY, version);
    }

    /**
     * Records the members and, on the oldest one, raises the version if they allow it.
     *
     * @param agreedNodes the agreed cluster size, or 0 while it is unknown or the cluster is not formed
     */
    public void poll(Collection<Member> members, int agreedNodes) {
        decide(members, agreedNodes);
        persist();
    }

    private synchronized void decide(Collection<Member> members, int agreedNodes) {
        long started = members.stream()
                .filter(member -> !member.isLiteMember())
                .map(MemberNames::of)
                .distinct()
                .count();
        storedByMembers = members.stream()
                .mapToInt(member -> number(member.getAttributes(), STORED, 0))
                .max()
                .orElse(0);
        FormatAgreement.Decision decision = agreement.decide(
                members.stream().map(ClusterFormat::supportOf).toList(),
                agreedNodes > 0 && started >= agreedNodes,
                nowMillis());
        waitsFor = decision.waitsFor().isEmpty() ? "the version is being raised" : decision.waitsFor();
        if (!members.isEmpty() && members.iterator().next().localMember()) {
            raise(decision.version());
        }
    }

    /**
     * Rejects a cluster that has yet to raise its version, although no node holds it back. Blocks.
     *
     * @throws ForeignDirectoryException if that version is too old
     */
    public static void checkVersion(IMap<String, Object> registry) {
        if (registry.get(KEY) instanceof Integer shared && shared < FormatVersion.OLDEST) {
            throw new ForeignDirectoryException("the cluster writes format version " + shared + RAISE_THE_VERSION);
        }
    }

    /** Adopts the version in the cluster map. Blocks. */
    public void join(IMap<String, Object> registry) {
        if (registry.get(KEY) instanceof Integer shared) {
            adopt(shared);
        }
    }

    /**
     * Adopts the version in the cluster map, or writes this member's if that is newer, as after a raise or a restart of
     * all nodes. Call it periodically once the cluster is formed, which also retries a failure.
     */
    public void exchange(IMap<String, Object> registry, Executor thread) {
        var unused = registry.getAsync(KEY)
                .thenAcceptAsync(
                        value -> {
                            if (value instanceof Integer shared && shared >= version) {
                                adopt(shared);
                            } else {
                                var unusedWrite = registry.setAsync(KEY, version);
                            }
                        },
                        thread);
    }

    /** Raises this member's limit. The others learn it in {@link #exchangeLimits}. */
    public synchronized void raiseLimit(int higher) {
        if (higher > limit) {
            limit = higher;
            hasRaisedLimit = true;
        }
    }

    /**
     * Publishes this member's raised limit, and copies those in the cluster map into the members' attributes, on which
     * all decisions rest. Call it periodically once the cluster is formed.
     */
    public void exchangeLimits(Collection<Member> members, IMap<String, Object> registry, Executor thread) {
        for (Member member : members) {
            String key = RAISED_LIMIT + member.getUuid();
            if (member.localMember() && hasRaisedLimit) {
                learnLimit(member, limit);
                var unused = registry.setAsync(key, limit);
            } else if (!member.localMember() && supportOf(member).limit() < FormatVersion.NEWEST) {
                var unused = registry.getAsync(key).thenAcceptAsync(value -> learnLimit(member, value), thread);
            }
        }
    }

    private static void learnLimit(Member member, @Nullable Object published) {
        if (published instanceof Integer raised && raised > supportOf(member).limit()) {
            AttributeUpdate.set(member, LIMIT, raised.toString());
        }
    }

    /** Follows a version that the cluster already uses. Blocks on the disk if the version is new to this member. */
    public void adopt(int used) {
        if (used > version) {
            raise(used);
            persist();
        }
    }

    private synchronized void raise(int next) {
        if (next > version) {
            version = next;
            LOG.info("cluster format version set; version={}", next);
        }
    }

    private void persist() {
        try {
            storage.recordFormat(version);
        } catch (StorageException transientFailure) {
            LOG.debug("cannot persist the format version yet; the next poll retries", transientFailure);
        }
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
