package io.covey.cluster.membership;

import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.cluster.MembershipListener;
import com.hazelcast.core.EntryEvent;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.map.IMap;
import com.hazelcast.map.listener.EntryAddedListener;
import com.hazelcast.map.listener.EntryUpdatedListener;
import com.hazelcast.partition.MigrationListener;
import com.hazelcast.partition.MigrationState;
import com.hazelcast.partition.Partition;
import com.hazelcast.partition.ReplicaMigrationEvent;
import io.covey.bucket.model.FormatVersion;
import io.covey.cluster.ClusterFormat;
import io.covey.cluster.ClusterListener;
import io.covey.cluster.ClusterMaps;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.MemberAttributes;
import io.covey.cluster.MemberNames;
import io.covey.cluster.placement.ZoneMonitor;
import io.covey.cluster.replication.PartitionHost;
import io.covey.control.MembershipView;
import io.covey.control.ZoneStatus;
import io.covey.grid.GridMember;
import io.covey.grid.MemberFence;
import io.covey.local.MembershipTracker;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the members, their nodes' incarnations and the partitions that this member owns. Runs on the cluster thread.
 * Hazelcast events can be lost, so they only trigger a poll, as does a timer.
 *
 * <p>A member attribute holds a node's first incarnation. Later ones are in the cluster map.
 */
public final class HazelcastMembership implements MembershipListener, MigrationListener {
    private static final long POLL_MILLIS = 500;

    /** Every this many polls, the cluster map is read in case one of its events was lost. */
    private static final int LOOKS_PER_QUESTION = 10;

    private static final String KEY_PREFIX = "incarnation/";
    public static final String FULL_PREFIX = "full/";

    /** The incarnation of a drained node, which serves no clients. */
    private static final long NONE = -1;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.HazelcastMembership");

    private final HazelcastInstance hazelcast;
    private final IMap<String, Object> registry;
    private final PartitionHost host;
    private final String nodeId;
    private final ScheduledExecutorService thread;
    private final Runnable memberLeft;
    private final MigrationBroadcast migrations;
    private final FailureDetector failureDetector;
    private final AgreedSize size;
    private final MemberFence fence;
    private final ZoneMonitor zones;
    private final MembershipTracker incarnations = new MembershipTracker();
    private final AtomicBoolean pollPending = new AtomicBoolean();

    /** The latest known incarnation of each node. */
    private final Map<String, Long> newest = new HashMap<>();

    /** Hazelcast member ids by incarnation, including departed members that may still serve clients. */
    private final Map<Long, UUID> serving = new HashMap<>();

    /** The node names of current and recently departed incarnations, some of which never responded to a request. */
    private final Map<Long, String> names = new ConcurrentHashMap<>();

    private final Set<String> asked = new HashSet<>();
    /** Nodes whose disks are full. */
    private final Set<String> full = new HashSet<>();

    /** Whether this node's own disk is full. */
    private volatile boolean fullHere;

    private volatile int agreedNodes;

    private volatile Consumer<List<UUID>> beforeView = members -> {};
    private boolean formed;
    private int polls;
    private int[] owned = {};
    private @Nullable MembershipView view;
    /** The number of the latest view in which a member departed. */
    private long departure;

    private @Nullable ClusterListener listener;
    private volatile Map<Long, String> nodeIds = Map.of();

    public HazelcastMembership(
            HazelcastInstance hazelcast,
            PartitionHost host,
            String nodeId,
            ScheduledExecutorService thread,
            ClusterSettings settings,
            Runnable memberLeft) {
        this.hazelcast = hazelcast;
        this.registry = hazelcast.getMap(ClusterMaps.CLUSTER);
        this.host = host;
        this.nodeId = nodeId;
        this.thread = thread;
        this.memberLeft = memberLeft;
        this.fence = GridMember.of(hazelcast).fence();
        this.migrations = new MigrationBroadcast(hazelcast, host);
        this.failureDetector = new FailureDetector(hazelcast, settings.timing(), thread, this::processEnded);
        this.zones = new ZoneMonitor(hazelcast, settings);
        this.size = new AgreedSize(hazelcast, settings, host.storage(), thread, nodes -> {
            agreedNodes = nodes;
            if (listener != null) {
                listener.agreedSize(nodes);
            }
        });
    }

    /** Sets a callback that receives the member ids of each poll before the node acts on them. */
    public void beforeEachView(Consumer<List<UUID>> callback) {
        beforeView = callback;
    }

    /** Starts watching the members. Call once, from any thread. */
    public void start() {
        hazelcast.getCluster().addMembershipListener(this);
        hazelcast.getPartitionService().addMigrationListener(this);
        registry.addEntryListener((EntryAddedListener<String, Object>) this::registered, true);
        registry.addEntryListener((EntryUpdatedListener<String, Object>) this::registered, true);
        var unused = thread.scheduleWithFixedDelay(this::pollAndQuery, 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
        failureDetector.start(this::executeUnlessStopped);
    }

    /** Sends the listener the current state, then every change. Runs on the cluster thread. */
    public void attach(ClusterListener next) {
        poll();
        listener = next;
        MembershipView known = view;
        if (known != null) {
            next.members(known);
            next.ownedPartitions(owned.clone());
            next.storageFull(!full.isEmpty());
            if (size.nodes() > 0) {
                next.agreedSize(size.nodes());
            }
        }
    }

    /** Detaches the listener of an incarnation that is over. Runs on the cluster thread. */
    public void detach() {
        listener = null;
        incarnations.allowRejoin();
        poll();
    }

    /**
     * Marks as departed the incarnations that buckets remember from before a full cluster restart. Runs on the cluster
     * thread, before {@link ClusterListener#formed}.
     */
    public void earlier(List<Long> gone) {
        incarnations.addDeparted(gone);
        poll();
    }

    /** Publishes whether this node's disk is full. Thread-safe. */
    public void announceFull(boolean now) {
        fullHere = now;
        var unused = registry.setAsync(FULL_PREFIX + nodeId, now);
    }

    /** Records that the cluster is formed. Runs on the cluster thread. */
    public void formed() {
        formed = true;
        poll(); // the node must start with the format version that it has just adopted
    }

    /** Waits until this drained node may stop voting. Returns why it must not, or the empty string. Blocks. */
    public String awaitTurnToLeave() throws InterruptedException {
        return size.awaitTurnToLeave(() -> nodeIds().size());
    }

    /** Removes this drained node from the agreed cluster size. Blocks. Returns false if there is no size. */
    public boolean recordDrained() throws InterruptedException {
        announce(NONE);
        return size.shrink();
    }

    /**
     * Publishes this node's new incarnation. Blocks until the cluster map has it, or throws. Must not run on the
     * cluster thread.
     */
    public void announce(long incarnation) {
        registry.set(KEY_PREFIX + nodeId, incarnation);
    }

    /** Returns the Vert.x node id of an incarnation, or null if it is not a member. Thread-safe. */
    public @Nullable String nodeIdOf(long incarnation) {
        return nodeIds.get(incarnation);
    }

    /** Returns the node name of an incarnation for a log line, or its number if that is unknown. Thread-safe. */
    public String nameOf(long incarnation) {
        return names.getOrDefault(incarnation, Long.toString(incarnation));
    }

    /** Returns the node ids of all members at the last poll, by incarnation. Thread-safe. */
    public Map<Long, String> nodeIds() {
        return nodeIds;
    }

    /** Schedules a poll of members and partitions. Concurrent calls are coalesced. Thread-safe. */
    public void schedulePoll() {
        if (pollPending.compareAndSet(false, true)) {
            executeUnlessStopped(() -> {
                pollPending.set(false);
                poll();
            });
        }
    }

    private void executeUnlessStopped(Runnable task) {
        try {
            thread.execute(task);
        } catch (RejectedExecutionException stopped) {
            LOG.debug("membership change ignored: the node is stopping");
        }
    }

    private void pollAndQuery() {
        if (fence.isIsolated()) {
            poll();
            return; // the queries would pile up behind a hung disk
        }
        runLoggingFailure(migrations::resumeMigrations);
        runLoggingFailure(() -> GridMember.of(hazelcast).continueMigrations());
        boolean isQueryDue = polls++ % LOOKS_PER_QUESTION == 0;
        if (isQueryDue) {
            runLoggingFailure(this::queryStorageFull);
        }
        runLoggingFailure(() -> pollFormat(isQueryDue));
        asked.removeIf(id -> isQueryDue || !newest.containsKey(id));
        poll();
        runLoggingFailure(this::pollZones);
        if (isQueryDue || view == null || view.nodes().size() != size.nodes()) {
            runLoggingFailure(this::querySize);
        }
    }

    private void pollFormat(boolean isQueryDue) {
        ClusterFormat format = host.format();
        boolean mayRise = format.version() < FormatVersion.NEWEST;
        format.poll(hazelcast.getCluster().getMembers(), formed ? size.nodes() : 0);
        if (formed && (isQueryDue || mayRise)) {
            format.exchange(registry, thread);
        }
        if (formed && isQueryDue) {
            format.exchangeLimits(hazelcast.getCluster().getMembers(), registry, thread);
        }
    }

    private void pollZones() {
        zones.update(
                hazelcast.getCluster().getMembers().stream()
                        .filter(member ->
                                nodeIds.containsValue(String.valueOf(member.getAttribute(MemberAttributes.NODE_ID))))
                        .toList(),
                size.nodes());
    }

    /** Returns the agreed cluster size, or 0 if it is not known yet. Thread-safe. */
    public int agreedNodes() {
        return agreedNodes;
    }

    /** Returns the zones at the last poll. Thread-safe. */
    public ZoneStatus zones() {
        return zones.status();
    }

    private void querySize() {
        MembershipView now = view;
        if (now != null) {
            boolean oldest = !now.nodes().isEmpty() && now.nodes().get(0) == host.incarnation();
            size.poll(now.nodes().size(), formed && oldest);
        }
    }

    /** Runs a poll and logs its failure, since an exception would cancel the timer. */
    static void runLoggingFailure(Runnable poll) {
        try {
            poll.run();
        } catch (HazelcastInstanceNotActiveException | RejectedExecutionException stopped) {
            LOG.debug("membership check skipped: the node or its event loops have stopped");
        } catch (RuntimeException | Error failure) {
            LOG.warn("membership check failed; retrying", failure);
        }
    }

    private void queryStorageFull() {
        Set<String> present = new HashSet<>();
        for (Member member : hazelcast.getCluster().getMembers()) {
            String id = String.valueOf(member.getAttribute(MemberAttributes.NODE_ID));
            present.add(id);
            var unused = registry.getAsync(FULL_PREFIX + id)
                    .whenCompleteAsync((value, failure) -> onStorageFullFlag(id, value, failure), thread);
        }
        if (full.retainAll(present)) {
            publishStorageFull();
        }
    }

    private void onStorageFullFlag(String id, @Nullable Object value, @Nullable Throwable failure) {
        if (failure != null) {
            LOG.debug("cannot read a node's disk-full flag, retrying; nodeId={}", id, failure);
            return;
        }
        boolean reported = Boolean.TRUE.equals(value);
        boolean here = fullHere;
        if (id.equals(nodeId) && reported != here) {
            // After a merge, the cluster map may hold an older value than this node published during the split.
            announceFull(here);
            isFull(id, here);
        } else {
            isFull(
                    id,
                    reported
                            && hazelcast.getCluster().getMembers().stream()
                                    .anyMatch(member -> id.equals(member.getAttribute(MemberAttributes.NODE_ID))));
        }
    }

    private void isFull(String id, boolean now) {
        if (now ? full.add(id) : full.remove(id)) {
            publishStorageFull();
        }
    }

    private void publishStorageFull() {
        if (listener != null) {
            listener.storageFull(!full.isEmpty());
        }
    }

    private void poll() {
        runLoggingFailure(() -> {
            pollMembers();
            pollPartitions();
        });
    }

    private void pollMembers() {
        List<Long> present = new ArrayList<>();
        List<UUID> listed = new ArrayList<>();
        Map<Long, String> ids = new HashMap<>();
        int listVersion = GridMember.of(hazelcast).memberListVersion();
        for (Member member : hazelcast.getCluster().getMembers()) {
            listed.add(member.getUuid());
            String id = String.valueOf(member.getAttribute(MemberAttributes.NODE_ID));
            Long incarnation = member.localMember() ? Long.valueOf(host.incarnation()) : incarnationOf(id, member);
            if (incarnation != null && incarnation != NONE && !incarnations.hasDeparted(incarnation)) {
                present.add(incarnation);
                ids.put(incarnation, id);
                names.put(incarnation, MemberNames.of(member));
                serving.put(incarnation, member.getUuid());
            }
        }
        beforeView.accept(listed);
        changed(present, ids, listVersion, listed);
    }

    private void changed(List<Long> present, Map<Long, String> ids, int listVersion, List<UUID> listed) {
        host.chunkExchange()
                .setAllSpill(MemberAttributes.allSpill(hazelcast.getCluster().getMembers()));
        serving.entrySet()
                .removeIf(each -> !present.contains(each.getKey()) && !failureDetector.mayServe(each.getValue()));
        incarnations.mayServe(serving.keySet());
        MembershipView next = incarnations.update(present, host.format().version());
        if (view != null && !present.containsAll(view.nodes())) {
            departure = next.number();
        }
        long[] sorted = present.stream().mapToLong(Long::longValue).sorted().toArray();
        host.setMembers(new PartitionHost.MemberSnapshot(sorted, departure, listVersion, List.copyOf(listed)));
        if (view != null && view.number() == next.number()) {
            return;
        }
        LOG.info(
                "cluster membership changed; view={} nodes={}",
                next.number(),
                next.nodes().stream()
                        .map(node -> MemberNames.ofNodeId(hazelcast, ids.get(node)))
                        .toList());
        view = next;
        names.keySet()
                .removeIf(node -> !serving.containsKey(node) && !next.departed().contains(node));
        nodeIds = Map.copyOf(ids);
        if (listener != null) {
            listener.members(next);
        }
    }

    /** Returns a node's latest incarnation, or null until it has been read from the cluster map. */
    private @Nullable Long incarnationOf(String id, Member member) {
        if (asked.add(id)) {
            var unused = registry.getAsync(KEY_PREFIX + id)
                    .whenCompleteAsync((value, failure) -> onResponse(id, member, value, failure), thread);
        }
        return newest.get(id);
    }

    private void onResponse(String id, Member member, @Nullable Object value, @Nullable Throwable failure) {
        if (failure != null) {
            LOG.debug("cannot read a node's incarnation, retrying; nodeId={}", id, failure);
            return;
        }
        long incarnation = value instanceof Long renewed
                ? renewed
                : Long.parseLong(member.getAttribute(MemberAttributes.INCARNATION));
        Long before = newest.put(id, incarnation);
        if (before == null || before != incarnation) {
            poll();
        }
    }

    private void registered(EntryEvent<String, Object> event) {
        if (event.getKey().startsWith(KEY_PREFIX) && event.getValue() instanceof Long incarnation) {
            thread.execute(() -> {
                newest.put(event.getKey().substring(KEY_PREFIX.length()), incarnation);
                poll();
            });
        } else if (event.getKey().startsWith(FULL_PREFIX) && event.getValue() instanceof Boolean now) {
            thread.execute(() -> onStorageFullFlag(event.getKey().substring(FULL_PREFIX.length()), now, null));
        }
    }

    private void pollPartitions() {
        int[] now = hazelcast.getPartitionService().getPartitions().stream()
                .filter(HazelcastMembership::isOwnedHere)
                .mapToInt(Partition::getPartitionId)
                .sorted()
                .toArray();
        host.forgetGone(hazelcast);
        if (!Arrays.equals(owned, now)) {
            owned = now;
            if (listener != null) {
                listener.ownedPartitions(now.clone());
            }
        }
    }

    private static boolean isOwnedHere(Partition partition) {
        Member owner = partition.getOwner();
        return owner != null && owner.localMember();
    }

    @Override
    public void memberAdded(MembershipEvent event) {
        LOG.info(
                "node joined the cluster; node={} address={}",
                MemberNames.of(event.getMember()),
                event.getMember().getAddress());
        schedulePoll();
    }

    @Override
    public void memberRemoved(MembershipEvent event) {
        LOG.info(
                "node left the cluster; node={} address={}",
                MemberNames.of(event.getMember()),
                event.getMember().getAddress());
        memberLeft.run();
        migrations.memberLeft();
        schedulePoll();
        executeUnlessStopped(() -> runLoggingFailure(() -> probeDeparted(event.getMember())));
        // The full disk of an excluded node must not reject publishes until the next periodic query.
        executeUnlessStopped(() -> runLoggingFailure(this::queryStorageFull));
    }

    private void probeDeparted(Member member) {
        Long incarnation = newest.get(String.valueOf(member.getAttribute(MemberAttributes.NODE_ID)));
        if (incarnation != null && incarnation != NONE) {
            failureDetector.left(member, incarnation);
        }
    }

    private void processEnded(long incarnation) {
        if (serving.remove(incarnation) != null) {
            poll();
        }
        MembershipView known = view;
        if (listener != null && known != null && !known.nodes().contains(incarnation)) {
            listener.processEnded(incarnation);
        }
    }

    @Override
    public void migrationStarted(MigrationState state) {
        // Nothing has changed yet.
    }

    @Override
    public void migrationFinished(MigrationState state) {
        schedulePoll();
    }

    @Override
    public void replicaMigrationCompleted(ReplicaMigrationEvent event) {
        schedulePoll();
        migrations.moved(event);
    }

    @Override
    public void replicaMigrationFailed(ReplicaMigrationEvent event) {
        schedulePoll();
    }
}
