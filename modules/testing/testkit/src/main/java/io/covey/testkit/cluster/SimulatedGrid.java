package io.covey.testkit.cluster;

import io.covey.bucket.Bucket;
import io.covey.bucket.batch.BatchResult;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketLimits;
import io.covey.control.RejoinRule;
import io.covey.protocol.ByteReader;
import io.covey.testkit.check.History;
import io.covey.testkit.check.Missing;
import io.covey.testkit.check.VersionHistory;
import io.covey.testkit.scenario.Scenario;
import io.covey.testkit.time.EventQueue;
import io.covey.testkit.time.SimulatedNetwork;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A model of Hazelcast as Covey uses it, based on measurements of the real one. A killed member is detected within half
 * a second, and a frozen one only by heartbeat timeout. A member that resumes may expel the others and continue alone.
 * When an owner leaves, its backup is promoted, and a new backup receives a replica after a delay. Partitions migrate
 * to joining members.
 */
public final class SimulatedGrid {
    static final long CRASH_NOTICED_MILLIS = 400;

    /** Shorter than a real node's, so that the freezes of {@link FaultInjector} exceed it. */
    private static final long HEARTBEAT_LIMIT_MILLIS = 10_000;

    /** A real node's limit. The exclusion of one end of a cut link takes up to 10 s, and must precede it. */
    static final long REAL_HEARTBEAT_LIMIT_MILLIS = 12_000;

    private static final long HEARTBEAT_MILLIS = 1000;

    /** How long a host must be unreachable before a majority expels its member. */
    private static final long UNREACHABLE_MILLIS = 3_000;

    /**
     * How long a minority waits before it expels a silent member: until that member's lease, possibly renewed after its
     * last heartbeat, has expired.
     */
    static final long LEASE_OVER_MILLIS = Scenario.LEASE_MILLIS + HEARTBEAT_MILLIS;

    private static final long CHECK_MILLIS = 200;
    private static final long STABLE_MILLIS = 1500;
    private static final long LEAVE_POLL_MICROS = 100_000;

    /** Receives member events from the grid. */
    interface Host {
        /** Restarts the process of a member that has lost its membership, so that it rejoins. */
        void restart(GridMember member, String reason);

        /** Called when a member has just changed a bucket as its new owner, or migrated it to the next owner. */
        void ownerChanges(GridMember member);
    }

    /** The maximum delay between a membership change and the rebalancing. */
    long rebalanceMicrosMax = 500_000;

    RejoinRule rejoinRule;

    private final EventQueue events;
    private final SimulatedNetwork network;
    private final int partitions;
    private final int backups;
    private final int backupsRequired;
    private final BucketLimits limits;
    private long loggedMessages;
    private final Host host;
    private final GridBuckets buckets;
    private final VersionHistory lineage;
    private final SimulatedReleases releases;
    private final SimulatedPower power;
    private final @Nullable ZonePlanner zones;
    private long silenceMaxMillis = HEARTBEAT_LIMIT_MILLIS;
    private final Map<Long, GridMember> members = new LinkedHashMap<>();

    SimulatedGrid(
            EventQueue events,
            SimulatedNetwork network,
            int partitions,
            Scenario scenario,
            Host host,
            VersionHistory lineage) {
        this.events = events;
        this.network = network;
        this.partitions = partitions;
        this.backups = scenario.backups();
        this.backupsRequired = scenario.backupsRequired();
        this.limits = scenario.limits();
        this.rejoinRule = RejoinRule.of(scenario.hosts(), scenario.hosts() / 2 + 1, backupsRequired);
        this.host = host;
        this.lineage = lineage;
        this.releases = new SimulatedReleases(scenario.hosts());
        this.power = new SimulatedPower(events, this);
        this.zones = scenario.zones() == 0 ? null : new ZonePlanner(this, scenario);
        this.buckets = new GridBuckets(events, network, this, zones);
    }

    int partitions() {
        return partitions;
    }

    int backups() {
        return backups;
    }

    int backupsRequired() {
        return backupsRequired;
    }

    /** Counts the receivers that the broadcast logs have served in a batch. */
    void countLogged(BatchResult batch) {
        for (Result result : batch.results()) {
            loggedMessages +=
                    result instanceof Result.Appended appended && !appended.isDuplicate() ? appended.logged() : 0;
        }
    }

    public long loggedMessages() {
        return loggedMessages;
    }

    BucketLimits limits() {
        return limits;
    }

    public SimulatedReleases releases() {
        return releases;
    }

    public SimulatedPower power() {
        return power;
    }

    VersionHistory lineage() {
        return lineage;
    }

    void ownerChanges(GridMember member) {
        host.ownerChanges(member);
    }

    @Nullable
    GridMember member(long id) {
        return members.get(id);
    }

    /** Returns a member that is listed in a view or partition table. */
    GridMember known(long id) {
        return Objects.requireNonNull(members.get(id));
    }

    /** Returns the member with this incarnation, or null. */
    @Nullable
    GridMember memberOf(long incarnation) {
        for (GridMember member : alive()) {
            if (member.incarnation().id() == incarnation) {
                return member;
            }
        }
        return null;
    }

    /** Broadcasts a member's incarnation. Every heartbeat repeats the broadcast. */
    void announce(GridMember member) {
        if (!member.hasMerged()) {
            return;
        }
        long incarnation = member.incarnation().id();
        for (GridMember other : alive()) {
            if (other != member) {
                network.stream(
                        member.process.host(),
                        other.process.host(),
                        other.process,
                        () -> other.learn(member.id(), incarnation));
            }
        }
    }

    /** Returns the number of machines that have ever run a member. */
    int machines() {
        return (int) members.values().stream()
                .mapToInt(member -> member.process.host())
                .distinct()
                .count();
    }

    /** Returns all members whose process is alive. */
    List<GridMember> alive() {
        return members.values().stream().filter(m -> m.process.isAlive()).toList();
    }

    /** Forms the cluster of these members, with empty buckets. */
    void form(List<GridMember> founders) {
        List<Long> view = founders.stream().map(GridMember::id).toList();
        founders.forEach(founder -> members.put(founder.id(), founder));
        List<List<Long>> replicas = zones == null
                ? roundRobin(view)
                : zones.plan(view.get(0), view, Collections.nCopies(partitions, List.of()));
        form(founders, replicas, partition -> new Bucket(limits));
    }

    /** Forms the cluster of these members, with the given holders and contents of each partition. */
    void form(List<GridMember> founders, List<List<Long>> replicas, IntFunction<Bucket> contents) {
        List<Long> view = founders.stream().map(GridMember::id).toList();
        founders.forEach(founder -> members.put(founder.id(), founder));
        for (int p = 0; p < partitions; p++) {
            for (long holder : replicas.get(p)) {
                known(holder).replicas.put(p, contents.apply(p));
            }
        }
        PartitionTable table = new PartitionTable(1, List.copyOf(replicas));
        for (GridMember founder : founders) {
            founders.forEach(
                    other -> founder.learn(other.id(), other.incarnation().id()));
            events.after(events.between(0, 5000), founder.process, () -> {
                founder.time.synchronize(founders.get(0).time.millis());
                founder.adopt(1, view, table, events.nowMillis());
            });
            startDetection(founder);
        }
    }

    private List<List<Long>> roundRobin(List<Long> view) {
        List<List<Long>> replicas = new ArrayList<>();
        for (int p = 0; p < partitions; p++) {
            List<Long> holders = new ArrayList<>();
            for (int r = 0; r <= backups && r < view.size(); r++) {
                holders.add(view.get((p + r) % view.size()));
            }
            replicas.add(List.copyOf(holders));
        }
        return replicas;
    }

    /** Returns whether the grid has zones, and all members have the table that was planned for them. */
    boolean isPlacedByZones() {
        return zones != null && alive().stream().allMatch(zones::isReached);
    }

    /** Checks that every partition has a replica with all confirmed batches on a host that is not lost. */
    void verifyAvailableWithout(IntPredicate isLost) {
        for (int p = 0; p < partitions; p++) {
            int partition = p;
            boolean available = alive().get(0).table().of(p).stream()
                    .map(this::known)
                    .filter(holder -> !isLost.test(holder.process.host()))
                    .map(holder -> holder.replicas.get(partition))
                    .anyMatch(replica -> replica != null && lineage.holdsAllConfirmed(partition, replica.version()));
            if (!available) {
                throw new History.InvariantViolated("partition " + p + " has no replica outside the failing zone");
            }
        }
    }

    /** Makes a new process discover and join the cluster. */
    void join(GridMember newcomer) {
        newcomer.abstains = rejoinRule.applies() || alive().stream().anyMatch(GridMember::blocksJoins);
        members.values().stream()
                .filter(earlier -> earlier.process.host() == newcomer.process.host())
                .forEach(earlier -> newcomer.lastQuorum = earlier.lastQuorum);
        members.put(newcomer.id(), newcomer);
        for (GridMember other : alive()) {
            newcomer.learn(other.id(), other.incarnation().id());
        }
        announce(newcomer);
        startDetection(newcomer);
        seek(newcomer);
    }

    private void seek(GridMember newcomer) {
        events.after(events.between(200_000, 500_000), newcomer.process, () -> {
            if (newcomer.isJoined()) {
                return;
            }
            GridMember master = largestInReach(newcomer);
            if (master != null) {
                network.stream(
                        newcomer.process.host(), master.process.host(), master.process, () -> admit(master, newcomer));
            } else if (alive().stream().noneMatch(GridMember::isJoined)) {
                claimMastership(newcomer);
            }
            seek(newcomer);
        });
    }

    /**
     * Starts a member list without buckets, as Hazelcast's joiner does when it finds no master. This happens when
     * members merge into a side that is itself merging. A real merge keeps the process, with its clock and format.
     */
    private void claimMastership(GridMember first) {
        members.values().stream()
                .filter(earlier -> earlier.process.host() == first.process.host() && earlier.isJoined())
                .forEach(earlier -> {
                    first.time.synchronize(earlier.time.millis());
                    first.adoptFormat(earlier.format());
                });
        publish(first, List.of(first.id()), new PartitionTable(1, Collections.nCopies(partitions, List.of())));
        buckets.rebalanceLater(first);
        buckets.offer(first);
    }

    private @Nullable GridMember largestInReach(GridMember newcomer) {
        GridMember best = null;
        for (GridMember master : alive()) {
            if (isMaster(master)
                    && reachable(newcomer, master)
                    && (best == null || master.view.size() > best.view.size())) {
                best = master;
            }
        }
        return best;
    }

    private void admit(GridMember master, GridMember newcomer) {
        // As in Hazelcast, a member joins only after an earlier one at its address has left.
        boolean addressTaken = master.view.stream()
                .map(members::get)
                .anyMatch(m -> m != null && m.process.host() == newcomer.process.host());
        if (!isMaster(master) || addressTaken || !newcomer.process.isAlive()) {
            return;
        }
        List<Long> view = new ArrayList<>(master.view);
        view.add(newcomer.id());
        newcomer.heardAtMillis.clear();
        master.heardAtMillis.put(newcomer.id(), events.nowMillis());
        publish(master, List.copyOf(view), master.table());
        buckets.rebalanceLater(master);
    }

    boolean isMaster(GridMember member) {
        return member.isJoined() && !member.merging && member.isRunning() && actingMaster(member) == member.id();
    }

    /** Returns whether {@code member} considers {@code master} the master. */
    boolean isLedBy(GridMember member, GridMember master) {
        return actingMaster(member) == master.id();
    }

    /** Returns the oldest member that the given member does not consider lost. */
    private long actingMaster(GridMember member) {
        for (long node : member.view) {
            if (node == member.id() || !isLost(member, node)) {
                return node;
            }
        }
        return member.id();
    }

    void useRealHeartbeatLimit() {
        silenceMaxMillis = REAL_HEARTBEAT_LIMIT_MILLIS;
    }

    private boolean isLost(GridMember member, long node) {
        GridMember other = known(node);
        long silence = silence(member, node);
        member.heardAtMillis.putIfAbsent(node, events.nowMillis());
        if (network.isCut(member.process.host(), other.process.host())) {
            return silence > (hearsMajority(member) ? UNREACHABLE_MILLIS : LEASE_OVER_MILLIS);
        }
        return silence > (other.process.isAlive() ? silenceMaxMillis : CRASH_NOTICED_MILLIS);
    }

    private long silence(GridMember member, long node) {
        return events.nowMillis() - member.heardAtMillis.getOrDefault(node, events.nowMillis());
    }

    private boolean hearsMajority(GridMember member) {
        long heard = member.view.stream()
                .filter(node -> node == member.id() || silence(member, node) <= UNREACHABLE_MILLIS)
                .count();
        return heard * 2 > member.view.size();
    }

    boolean reachable(GridMember one, GridMember other) {
        return one.process.host() == other.process.host() || !network.isCut(one.process.host(), other.process.host());
    }

    /** Publishes a new member list and partition table from the master. */
    void publish(GridMember master, List<Long> view, PartitionTable table) {
        long number = master.viewNumber + 1;
        master.adopt(number, view, table, events.nowMillis());
        buckets.applyTable(master);
        broadcastView(master);
    }

    /**
     * Sends the master's member list and partition table to all members. Every heartbeat resends them, because a
     * network partition may have dropped them.
     */
    private void broadcastView(GridMember master) {
        long number = master.viewNumber;
        List<Long> view = master.view;
        PartitionTable table = master.table();
        long millis = master.time.millis();
        for (long node : view) {
            GridMember member = known(node);
            if (member != master) {
                network.stream(master.process.host(), member.process.host(), member.process, () -> {
                    // A member obeys only the member that it considers the master. A joining member obeys any.
                    boolean accepted = !member.isJoined() || isLedBy(member, master);
                    if (!member.isJoined()) {
                        member.time.synchronize(millis);
                    } else if (accepted) {
                        member.time.heartbeat(millis, HEARTBEAT_LIMIT_MILLIS);
                    }
                    if (accepted && !member.merging && number > member.viewNumber) {
                        boolean joins = !member.isJoined();
                        member.adopt(number, view, table, events.nowMillis());
                        buckets.applyTable(member);
                        if (joins) {
                            buckets.offer(member);
                        }
                    }
                });
            }
        }
    }

    private void startDetection(GridMember member) {
        events.after(events.between(0, HEARTBEAT_MILLIS * 1000), member.process, () -> heartbeat(member));
        member.checkedAtMillis = events.nowMillis();
        events.after(events.between(0, CHECK_MILLIS * 1000), member.process, () -> check(member));
    }

    private void heartbeat(GridMember member) {
        if (isMaster(member)) {
            broadcastView(member);
        }
        announce(member);
        for (GridMember other : alive()) {
            if (other != member && member.isJoined()) {
                List<Long> view = member.view;
                boolean stable = isStable(member);
                int format = member.format();
                network.stream(member.process.host(), other.process.host(), other.process, () -> {
                    if (view.contains(other.id())) {
                        // Heartbeats of a member that has expelled this one do not count.
                        other.heardAtMillis.put(member.id(), events.nowMillis());
                        other.adoptFormat(format);
                    }
                    boolean apart = other.isJoined() && !other.view.contains(member.id());
                    if (apart && view.contains(other.id())) {
                        suspectExplicitly(other, member);
                    }
                    boolean bothSpeak =
                            stable && isStable(other) && apart && !other.merging && !view.contains(other.id());
                    if (bothSpeak && isSmaller(other, view)) {
                        merge(other);
                    }
                });
            }
        }
        events.after(HEARTBEAT_MILLIS * 1000, member.process, () -> heartbeat(member));
    }

    /** Returns whether a member's view has been unchanged long enough for a split-brain merge. */
    private boolean isStable(GridMember member) {
        boolean slept = events.nowMillis() - member.checkedAtMillis > HEARTBEAT_LIMIT_MILLIS;
        return !slept && events.nowMillis() - member.viewSinceMillis >= STABLE_MILLIS;
    }

    /** Notifies a member that it was expelled. */
    private void suspectExplicitly(GridMember by, GridMember expelled) {
        network.stream(by.process.host(), expelled.process.host(), expelled.process, () -> {
            if (!by.view.contains(expelled.id())) {
                expelled.heardAtMillis.put(by.id(), events.nowMillis() - REAL_HEARTBEAT_LIMIT_MILLIS - 1);
            }
        });
    }

    /**
     * Returns whether this member's side of a split brain loses the merge: the smaller side, or on a tie the side with
     * the younger master.
     */
    private static boolean isSmaller(GridMember member, List<Long> otherView) {
        if (member.view.size() != otherView.size()) {
            return member.view.size() < otherView.size();
        }
        return member.view.get(0) > otherView.get(0);
    }

    private void merge(GridMember member) {
        member.merging = true;
        events.after(
                events.between(200_000, 2_000_000),
                member.process,
                () -> host.restart(member, "split brain: merging into the other side"));
    }

    private void check(GridMember member) {
        // As measured on Hazelcast: a member that was frozen too long expels the others, although they kept sending
        // heartbeats.
        boolean slept = events.nowMillis() - member.checkedAtMillis > HEARTBEAT_LIMIT_MILLIS;
        member.checkedAtMillis = events.nowMillis();
        member.expireLeases(events.nowMillis());
        probeDeparted(member);
        voteIfSafe(member);
        releases.poll(member, () -> isMaster(member), events.nowMillis());
        if (member.isJoined() && !member.merging && (slept || actingMaster(member) == member.id())) {
            List<Long> remaining = member.view.stream()
                    .filter(n -> n == member.id() || !slept && !isLost(member, n))
                    .toList();
            if (remaining.size() < member.view.size()) {
                publish(member, remaining, member.table().retain(remaining));
                buckets.rebalanceLater(member);
            }
        }
        events.after(CHECK_MILLIS * 1000, member.process, () -> check(member));
    }

    private void voteIfSafe(GridMember member) {
        if (!member.abstains || !member.isJoined() || member.merging || !member.hasCompared()) {
            return;
        }
        if (member.view.stream().map(this::known).anyMatch(GridMember::blocksJoins)) {
            return;
        }
        List<GridMember> compared = member.view.stream()
                .map(this::known)
                .filter(GridMember::hasCompared)
                .toList();
        List<Long> voters = compared.stream()
                .filter(GridMember::hasMerged)
                .map(GridMember::id)
                .toList();
        if (rejoinRule.mayVote(voters, compared.size(), member.lastQuorum)) {
            member.startVoting();
            announce(member);
        }
    }

    /** Reports the departed members whose hosts refuse a connection, because their process has exited. */
    private void probeDeparted(GridMember member) {
        for (long node : member.unprobed) {
            GridMember departed = known(node);
            if (member.hasMerged() && !departed.process.isAlive() && reachable(member, departed)) {
                member.node().processExited(departed.incarnation().id());
            }
        }
        member.unprobed.clear();
    }

    /** Returns snapshots of the replicas that a member keeps through a split-brain merge. */
    Map<Integer, byte[]> heldBuckets(GridMember member) {
        return buckets.held(member);
    }

    /** Migrates a member's buckets to the others, removes the member, and then runs {@code left}. */
    void leave(GridMember member, Runnable left) {
        handOver(member, master -> {
            List<Long> remaining =
                    master.view.stream().filter(n -> n != member.id()).toList();
            if (!remaining.isEmpty()) {
                GridMember next = master == member ? known(remaining.get(0)) : master;
                publish(next, remaining, next.table());
            }
            left.run();
        });
    }

    /** Migrates a member's buckets to the others, and then passes the master to {@code done}. */
    void handOver(GridMember member, Consumer<GridMember> done) {
        member.leaving = true;
        events.after(LEAVE_POLL_MICROS, member.process, () -> pollHandOver(member, done));
    }

    private void pollHandOver(GridMember member, Consumer<GridMember> done) {
        GridMember master = alive().stream()
                .filter(m -> isMaster(m) && m.view.contains(member.id()) && reachable(member, m))
                .findFirst()
                .orElse(null);
        if (master == null) {
            handOver(member, done);
        } else if (member.view.size() == 1 || buckets.isWithout(master, member)) {
            done.accept(master);
        } else {
            buckets.rebalanceLater(master);
            handOver(member, done);
        }
    }

    /**
     * Returns whether every partition has all its replicas, at equal versions, on running members that see each other.
     * Only then may the next fault be injected.
     */
    boolean isInSync(int hosts) {
        List<GridMember> alive = alive();
        if (alive.size() != hosts) {
            return false;
        }
        for (GridMember member : alive) {
            if (!member.isRunning()
                    || !member.isJoined()
                    || member.merging
                    || !member.offers.isEmpty()
                    || member.view.size() != alive.size()) {
                return false;
            }
        }
        return buckets.isInSync(alive.get(0).table());
    }

    /** Returns whether this member may be isolated, because the others have all confirmed batches. */
    boolean canSpare(GridMember member) {
        return buckets.canSpare(member);
    }

    /** Returns whether the buckets' counts of messages dropped by full queues explain all missing messages. */
    public boolean mayHaveDropped(List<Missing> missing) {
        return buckets.mayHaveDropped(missing);
    }

    /** Describes what the owners of the partitions hold, for a failure message. */
    public String describeQueues() {
        return buckets.describeQueues();
    }

    /** Returns whether all buckets exist and no message is queued. */
    public boolean areQueuesEmpty() {
        return buckets.areQueuesEmpty();
    }

    /** Checks that replicas at the same version are equal, and have all confirmed batches. */
    public void verifyReplicas() {
        buckets.verifyReplicasAreEqual();
        buckets.verifyNothingConfirmedIsMissing();
    }

    /** Returns whether no bucket knows a dead node. Detecting one that no survivor saw leave takes up to 15 s. */
    boolean hasDetectedAllDepartures() {
        Set<Long> running =
                alive().stream().map(member -> member.incarnation().id()).collect(Collectors.toSet());
        PartitionTable table = alive().get(0).table();
        return IntStream.range(0, partitions)
                .mapToObj(partition -> known(table.owner(partition)).replicas.get(partition))
                .allMatch(bucket ->
                        bucket != null && Arrays.stream(bucket.nodes()).allMatch(running::contains));
    }

    byte[] snapshot(Bucket bucket) {
        return bucket.serialize().toByteArray();
    }

    Bucket restore(byte[] snapshot) {
        return Bucket.restore(new ByteReader(snapshot), limits);
    }
}
