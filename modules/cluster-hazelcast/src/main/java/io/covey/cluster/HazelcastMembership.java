package io.covey.cluster;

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
import io.covey.control.MembershipView;
import io.covey.grid.GridMember;
import io.covey.local.Incarnations;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows the members, the incarnations of their nodes, and the partitions that this member owns. All of this runs on the cluster's thread. Events of
 * Hazelcast can be lost, so they are only a reason to look; a timer is another one.
 *
 * <p>A member's attribute names the first incarnation of its node. Later ones are in the cluster's map.
 */
final class HazelcastMembership implements MembershipListener, MigrationListener {
    private static final long LOOK_MILLIS = 500;

    /** At each so manieth look the cluster's map is asked for what its events have told, since events can be lost. */
    private static final int LOOKS_PER_QUESTION = 10;

    private static final String KEY_PREFIX = "incarnation/";
    static final String FULL_PREFIX = "full/";

    /** Stands for the incarnation of a node that is empty and serves nobody any more. */
    private static final long NONE = -1;

    private static final Logger LOG = LoggerFactory.getLogger(HazelcastMembership.class);

    private final HazelcastInstance hazelcast;
    private final IMap<String, Object> registry;
    private final PartitionHost host;
    private final String nodeId;
    private final ScheduledExecutorService thread;
    private final Runnable memberLeft;
    private final MigrationBroadcast news;
    private final FailureDetector absences;
    private final AgreedSize size;
    private final Incarnations incarnations = new Incarnations();
    private final AtomicBoolean lookWaits = new AtomicBoolean();

    /** The newest incarnation of each node that was asked for. */
    private final Map<String, Long> newest = new HashMap<>();

    /** Hazelcast's ids of the members by their incarnations, also of those that have left and may still serve. */
    private final Map<Long, UUID> serving = new HashMap<>();

    private final Set<String> asked = new HashSet<>();
    /** Nodes whose disks have no room. */
    private final Set<String> full = new HashSet<>();

    /** Whether this node's own disk is full. */
    private volatile boolean fullHere;

    private boolean formed;
    private int looks;
    private int[] owned = {};
    private @Nullable MembershipView view;
    /** The number of the newest view that lacked a member of the one before. */
    private long departure;

    private @Nullable ClusterListener listener;
    private volatile Map<Long, String> nodeIds = Map.of();

    HazelcastMembership(
            HazelcastInstance hazelcast,
            PartitionHost host,
            String nodeId,
            ScheduledExecutorService thread,
            ClusterSettings settings,
            Runnable memberLeft) {
        this.hazelcast = hazelcast;
        this.registry = hazelcast.getMap(HazelcastConfiguration.CLUSTER);
        this.host = host;
        this.nodeId = nodeId;
        this.thread = thread;
        this.memberLeft = memberLeft;
        this.news = new MigrationBroadcast(hazelcast, host);
        this.absences = new FailureDetector(hazelcast, settings.timing(), thread, this::processEnded);
        this.size = new AgreedSize(hazelcast, settings, host.storage(), thread, nodes -> {
            if (listener != null) {
                listener.agreedSize(nodes);
            }
        });
    }

    /** Begins to watch the members. From any thread, once. */
    void start() {
        hazelcast.getCluster().addMembershipListener(this);
        hazelcast.getPartitionService().addMigrationListener(this);
        registry.addEntryListener((EntryAddedListener<String, Object>) this::registered, true);
        registry.addEntryListener((EntryUpdatedListener<String, Object>) this::registered, true);
        var unused = thread.scheduleWithFixedDelay(this::lookAndAsk, 0, LOOK_MILLIS, TimeUnit.MILLISECONDS);
        absences.start(this::executeUnlessStopped);
    }

    /** Tells the listener the present state, and every change from now on. On the cluster's thread. */
    void attach(ClusterListener next) {
        look();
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

    /** The incarnation is over, so its listener hears nothing more. On the cluster's thread. */
    void detach() {
        listener = null;
        incarnations.forgive();
        look();
    }

    /** Adds departed incarnations that buckets still know from before all members were down. On the cluster's thread, before {@link ClusterListener#formed}. */
    void earlier(List<Long> gone) {
        incarnations.addDeparted(gone);
        look();
    }

    /** Tells the cluster whether this node's disk is full. From any thread. */
    void announceFull(boolean now) {
        fullHere = now;
        var unused = registry.setAsync(FULL_PREFIX + nodeId, now);
    }

    /** The cluster has its buckets. On the cluster's thread. */
    void formed() {
        formed = true;
    }

    /** Makes the cluster smaller by this node, which was drained. Blocks. */
    void leftForGood() throws InterruptedException {
        announce(NONE);
        size.shrink();
    }

    /** Tells the cluster this node's new incarnation. Blocks until the cluster's map has it, or throws. Not on the cluster's thread. */
    void announce(long incarnation) {
        registry.set(KEY_PREFIX + nodeId, incarnation);
    }

    /** The Vert.x node id of an incarnation, or null where that incarnation is no member. From any thread. */
    @Nullable
    String nodeIdOf(long incarnation) {
        return nodeIds.get(incarnation);
    }

    /** The incarnations of the members at the last look, each with the id of its node. From any thread. */
    Map<Long, String> nodeIds() {
        return nodeIds;
    }

    /** Looks at members and partitions soon; several calls cause one look. From any thread. */
    void lookSoon() {
        if (lookWaits.compareAndSet(false, true)) {
            executeUnlessStopped(() -> {
                lookWaits.set(false);
                look();
            });
        }
    }

    private void executeUnlessStopped(Runnable task) {
        try {
            thread.execute(task);
        } catch (RejectedExecutionException stopped) {
            LOG.debug("the members changed while the node stops");
        }
    }

    private void lookAndAsk() {
        untilNextTime(news::goOn);
        boolean asks = looks++ % LOOKS_PER_QUESTION == 0;
        if (asks) {
            untilNextTime(this::askWhoIsFull);
        }
        asked.removeIf(id -> asks || !newest.containsKey(id));
        look();
        if (asks || view == null || view.nodes().size() != size.nodes()) {
            untilNextTime(this::askForSize);
        }
    }

    private void askForSize() {
        MembershipView now = view;
        if (now != null) {
            boolean oldest = !now.nodes().isEmpty() && now.nodes().get(0) == host.incarnation();
            size.look(now.nodes().size(), formed && oldest);
        }
    }

    /** Catches what would end the timer, so that there is a next time. */
    static void untilNextTime(Runnable look) {
        try {
            look.run();
        } catch (HazelcastInstanceNotActiveException | RejectedExecutionException stopped) {
            LOG.debug("looked for members after the stop, or told a node whose loops have ended");
        } catch (RuntimeException failure) {
            LOG.warn("could not look at the members; it is tried again", failure);
        }
    }

    private void askWhoIsFull() {
        Set<String> present = new HashSet<>();
        for (Member member : hazelcast.getCluster().getMembers()) {
            String id = String.valueOf(member.getAttribute(HazelcastConfiguration.NODE_ID));
            present.add(id);
            var unused = registry.getAsync(FULL_PREFIX + id)
                    .whenCompleteAsync((value, failure) -> toldFull(id, value, failure), thread);
        }
        if (full.retainAll(present)) {
            tellFull();
        }
    }

    private void toldFull(String id, @Nullable Object value, @Nullable Throwable failure) {
        if (failure != null) {
            LOG.debug("the cluster's map did not tell whether a disk is full; it is asked again; node={}", id, failure);
            return;
        }
        boolean told = Boolean.TRUE.equals(value);
        boolean here = fullHere;
        if (id.equals(nodeId) && told != here) {
            // After a merge the cluster's map may have an older value than this node told on its own side of the split.
            announceFull(here);
            isFull(id, here);
        } else {
            isFull(id, told);
        }
    }

    private void isFull(String id, boolean now) {
        if (now ? full.add(id) : full.remove(id)) {
            tellFull();
        }
    }

    private void tellFull() {
        if (listener != null) {
            listener.storageFull(!full.isEmpty());
        }
    }

    private void look() {
        untilNextTime(() -> {
            lookAtMembers();
            lookAtPartitions();
        });
    }

    private void lookAtMembers() {
        List<Long> present = new ArrayList<>();
        List<UUID> listed = new ArrayList<>();
        Map<Long, String> ids = new HashMap<>();
        int listVersion = GridMember.of(hazelcast).memberListVersion();
        for (Member member : hazelcast.getCluster().getMembers()) {
            listed.add(member.getUuid());
            String id = String.valueOf(member.getAttribute(HazelcastConfiguration.NODE_ID));
            Long incarnation = member.localMember() ? Long.valueOf(host.incarnation()) : incarnationOf(id, member);
            if (incarnation != null && incarnation != NONE && !incarnations.hasDeparted(incarnation)) {
                present.add(incarnation);
                ids.put(incarnation, id);
                serving.put(incarnation, member.getUuid());
            }
        }
        changed(present, ids, listVersion, listed);
    }

    private void changed(List<Long> present, Map<Long, String> ids, int listVersion, List<UUID> listed) {
        int featureLevel =
                HazelcastConfiguration.featureLevel(hazelcast.getCluster().getMembers());
        serving.entrySet().removeIf(each -> !present.contains(each.getKey()) && !absences.mayServe(each.getValue()));
        incarnations.mayServe(serving.keySet());
        MembershipView next = incarnations.update(present, featureLevel);
        if (view != null && !present.containsAll(view.nodes())) {
            departure = next.number();
        }
        long[] sorted = present.stream().mapToLong(Long::longValue).sorted().toArray();
        host.setMembers(new PartitionHost.Members(sorted, departure, listVersion, List.copyOf(listed)));
        if (view != null && view.number() == next.number()) {
            return;
        }
        LOG.info("members changed; view={} nodes={}", next.number(), next.nodes());
        view = next;
        nodeIds = Map.copyOf(ids);
        if (listener != null) {
            listener.members(next);
        }
    }

    /** The node's newest incarnation, or null until the cluster's map has answered about it. */
    private @Nullable Long incarnationOf(String id, Member member) {
        if (asked.add(id)) {
            var unused = registry.getAsync(KEY_PREFIX + id)
                    .whenCompleteAsync((value, failure) -> answered(id, member, value, failure), thread);
        }
        return newest.get(id);
    }

    private void answered(String id, Member member, @Nullable Object value, @Nullable Throwable failure) {
        if (failure != null) {
            LOG.debug("the cluster's map did not tell a node's incarnation; it is asked again; node={}", id, failure);
            return;
        }
        long incarnation = value instanceof Long renewed
                ? renewed
                : Long.parseLong(member.getAttribute(HazelcastConfiguration.INCARNATION));
        Long before = newest.put(id, incarnation);
        if (before == null || before != incarnation) {
            look();
        }
    }

    private void registered(EntryEvent<String, Object> event) {
        if (event.getKey().startsWith(KEY_PREFIX) && event.getValue() instanceof Long incarnation) {
            thread.execute(() -> {
                newest.put(event.getKey().substring(KEY_PREFIX.length()), incarnation);
                look();
            });
        } else if (event.getKey().startsWith(FULL_PREFIX) && event.getValue() instanceof Boolean now) {
            thread.execute(() -> toldFull(event.getKey().substring(FULL_PREFIX.length()), now, null));
        }
    }

    private void lookAtPartitions() {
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
        LOG.info("a member joined; address={}", event.getMember().getAddress());
        lookSoon();
    }

    @Override
    public void memberRemoved(MembershipEvent event) {
        LOG.info("a member left; address={}", event.getMember().getAddress());
        memberLeft.run();
        news.memberLeft();
        lookSoon();
        executeUnlessStopped(() -> untilNextTime(() -> askWhetherEnded(event.getMember())));
    }

    private void askWhetherEnded(Member member) {
        Long incarnation = newest.get(String.valueOf(member.getAttribute(HazelcastConfiguration.NODE_ID)));
        if (incarnation != null && incarnation != NONE) {
            absences.left(member, incarnation);
        }
    }

    private void processEnded(long incarnation) {
        if (serving.remove(incarnation) != null) {
            look();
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
        lookSoon();
    }

    @Override
    public void replicaMigrationCompleted(ReplicaMigrationEvent event) {
        lookSoon();
        news.moved(event);
    }

    @Override
    public void replicaMigrationFailed(ReplicaMigrationEvent event) {
        lookSoon();
    }
}
