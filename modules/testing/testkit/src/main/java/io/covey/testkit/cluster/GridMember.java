package io.covey.testkit.cluster;

import io.covey.broker.Node;
import io.covey.bucket.BackupPause;
import io.covey.bucket.Bucket;
import io.covey.control.MembershipView;
import io.covey.control.RejoinRule;
import io.covey.exclusion.Degradation;
import io.covey.routing.RouteHashing;
import io.covey.routing.RouteTableWriter;
import io.covey.testkit.time.SimulatedProcess;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A member of the simulated grid: one process's view of members, partitions and buckets. It outlives the node's
 * incarnations in that process.
 */
final class GridMember {
    /** A member that has been silent this long may be isolated rather than dead. A process exit is detected sooner. */
    private static final long SILENT_MILLIS = 2_000;

    final SimulatedProcess process;
    final Map<Integer, Bucket> replicas = new HashMap<>();
    final Map<Long, Long> heardAtMillis = new HashMap<>();
    final Set<Integer> migrating = new HashSet<>();
    final Map<Long, Long> expelledAtMillis = new HashMap<>();
    /** Members that have left the view since the last check of whether their process has exited. */
    final List<Long> unprobed = new ArrayList<>();

    List<Long> view = List.of();
    long viewNumber;
    long viewSinceMillis;
    long checkedAtMillis;

    @Nullable
    PartitionTable table;

    /** The time until which this member is a slow backup. */
    long slowUntilMicros;

    /** When a bucket of this member last had other work than routine. */
    long lastWorkMillis;

    /** The fault with which this member's disk takes no batches, or null. */
    @Nullable
    Degradation diskFault;

    @Nullable
    BackupPause backupPause;

    final BackgroundCopies copies = new BackgroundCopies();

    /** The routes that the last incarnation has left for the next. */
    RouteTableWriter keptRoutes = emptyRoutes();

    boolean merging;

    /** Whether the {@link RejoinRule} keeps this member from voting. */
    boolean abstains;

    /** The last quorum in which this host voted. It is on disk, so the host's next member inherits it. */
    List<Long> lastQuorum = List.of();

    private final int quorum;
    /** Whether this member is leaving gracefully. */
    boolean leaving;
    /** The bucket replicas that this member has kept from the other side of a split brain. */
    final Map<Integer, byte[]> offers;

    /** Partitions whose owner has not yet examined this member's replica. The node starts only when this is empty. */
    private final Set<Integer> unseenOffers;

    /** The incarnation of each member, as known to this member. */
    private final Map<Long, Long> incarnations = new HashMap<>();

    private List<Long> departed = List.of();

    /** The lease expiry of each incarnation that left without notice. */
    private final Map<Long, Long> servingUntilMillis = new HashMap<>();

    private List<Long> reportedNodes = List.of();
    private long reportedViewNumber;
    private long departureView;
    private @Nullable SimulatedProcess incarnation;
    private @Nullable Node node;
    private boolean started;
    private int format;
    final GridTime time;

    GridMember(SimulatedProcess process, Map<Integer, byte[]> offers, GridTime time, int quorum) {
        this.quorum = quorum;
        this.time = time;
        this.process = process;
        this.offers = new HashMap<>(offers);
        this.unseenOffers = new HashSet<>(offers.keySet());
    }

    /** Returns whether this member's node counts as a member, and votes. */
    boolean hasMerged() {
        return hasCompared() && !abstains;
    }

    /** Returns whether the owners have examined all of this member's offered replicas. */
    boolean hasCompared() {
        return unseenOffers.isEmpty();
    }

    void startVoting() {
        abstains = false;
        notifyNode();
    }

    /**
     * Records that an owner has examined this member's replica of a partition.
     *
     * @return whether it was the last such replica
     */
    boolean offerSeen(int partition) {
        boolean last = unseenOffers.remove(partition) && unseenOffers.isEmpty();
        if (last) {
            notifyNode();
        }
        return last;
    }

    long id() {
        return process.id();
    }

    /** Returns the node's current incarnation, modelled as a child process whose id is the incarnation number. */
    SimulatedProcess incarnation() {
        return Objects.requireNonNull(incarnation);
    }

    Node node() {
        return Objects.requireNonNull(node);
    }

    /** Returns the number of the view in which a member last left. */
    long departureView() {
        return departureView;
    }

    /** Returns the incarnations that this member's node considers members. */
    List<Long> seen() {
        return reportedNodes;
    }

    boolean isJoined() {
        return table != null;
    }

    boolean isRunning() {
        return process.isAlive() && !process.isFrozen();
    }

    PartitionTable table() {
        return Objects.requireNonNull(table, "not joined");
    }

    /** Records the incarnations that restored buckets refer to. Call it before the member joins. */
    void succeed(List<Long> earlierNodes) {
        departed = earlierNodes;
    }

    /** Starts a new incarnation in this process. */
    void begin(SimulatedProcess part, Node fresh) {
        incarnation = part;
        node = fresh;
        started = false;
        incarnations.put(id(), part.id());
        if (isJoined()) {
            notifyNode();
        }
    }

    /** Returns the cluster's format version, as known to this member. */
    int format() {
        return format;
    }

    /** Follows a format version if it is newer. */
    void adoptFormat(int version) {
        if (version > format) {
            format = version;
            if (isJoined()) {
                notifyNode();
            }
        }
    }

    /** Records another member's new incarnation. */
    void learn(long member, long number) {
        Long before = incarnations.put(member, number);
        if (isJoined() && view.contains(member) && !Objects.equals(before, number)) {
            notifyNode();
        }
    }

    /** Returns whether this member considers the incarnation a current member. */
    boolean isCurrent(long number) {
        return reportedNodes.contains(number);
    }

    /** Returns whether, in this member's view, it is a backup of the partition and the given member is the owner. */
    boolean isBackupOf(GridMember owner, int partition) {
        return isJoined()
                && view.contains(owner.id())
                && table().owner(partition) == owner.id()
                && table().of(partition).contains(id());
    }

    /** Adopts a newer member list and partition table. */
    void adopt(long number, List<Long> members, PartitionTable newest, long nowMillis) {
        if (number <= viewNumber) {
            return;
        }
        for (long member : view) {
            if (!members.contains(member)) {
                expelledAtMillis.putIfAbsent(member, nowMillis);
                left(member, nowMillis);
                unprobed.add(member);
            }
        }
        members.forEach(member -> heardAtMillis.putIfAbsent(member, nowMillis));
        if (!members.equals(view)) {
            viewSinceMillis = nowMillis;
        }
        viewNumber = number;
        view = members;
        table = newest;
        migrating.clear();
        notifyNode();
    }

    private void left(long member, long nowMillis) {
        long heardMillis = heardAtMillis.getOrDefault(member, nowMillis);
        long untilMillis = heardMillis + SimulatedGrid.LEASE_OVER_MILLIS;
        if (nowMillis - heardMillis >= SILENT_MILLIS && nowMillis < untilMillis && incarnations.containsKey(member)) {
            servingUntilMillis.put(incarnations.get(member), untilMillis);
        }
    }

    /** Notifies the node of departed members whose leases have expired. */
    void expireLeases(long nowMillis) {
        if (servingUntilMillis.values().removeIf(until -> until <= nowMillis) && isJoined()) {
            notifyNode();
        }
    }

    private void notifyNode() {
        if (!hasMerged()) {
            return;
        }
        if (view.size() >= quorum) {
            lastQuorum = view;
        }
        List<Long> nodes =
                view.stream().map(incarnations::get).filter(Objects::nonNull).toList();
        List<Long> gone = new ArrayList<>(departed);
        for (long old : reportedNodes) {
            if (!nodes.contains(old)) {
                gone.add(old);
            }
        }
        reportedViewNumber++;
        if (!nodes.containsAll(reportedNodes)) {
            departureView = reportedViewNumber;
        }
        departed = List.copyOf(gone);
        reportedNodes = nodes;
        List<Long> ended = departed.stream()
                .filter(old -> !servingUntilMillis.containsKey(old))
                .toList();
        MembershipView newest = new MembershipView(reportedViewNumber, nodes, ended, format);
        if (started) {
            node().members(newest);
        } else {
            started = true;
            node().start(newest);
        }
        node().ownedPartitions(owned(table()));
    }

    private int[] owned(PartitionTable newest) {
        List<Integer> owned = new ArrayList<>();
        for (int p = 0; p < newest.replicas().size(); p++) {
            if (newest.owner(p) == id()) {
                owned.add(p);
            }
        }
        return owned.stream().mapToInt(Integer::intValue).toArray();
    }

    /** Returns a table that uses both its trie and hashes for the few routes of a simulation. */
    static RouteTableWriter emptyRoutes() {
        return new RouteTableWriter(new RouteHashing(1, 2, 48));
    }

    /** Returns whether its partition threads hang, which a joining member needs in order to read the cluster map. */
    boolean blocksJoins() {
        return diskFault == Degradation.DISK_STALLED;
    }
}
