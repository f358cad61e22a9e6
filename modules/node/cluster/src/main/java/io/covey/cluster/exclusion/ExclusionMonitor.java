package io.covey.cluster.exclusion;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.DaemonThreads;
import io.covey.cluster.MemberNames;
import io.covey.cluster.link.EventBusProbes;
import io.covey.exclusion.DegradedNode;
import io.covey.exclusion.Exclusion;
import io.covey.exclusion.ExclusionProtocol;
import io.covey.exclusion.ExclusionStatus;
import io.covey.exclusion.HealthProbe;
import io.covey.exclusion.HealthProbe.Route;
import io.covey.exclusion.MemberList;
import io.covey.exclusion.ProbeCodec;
import io.covey.exclusion.Vitals;
import io.covey.grid.GridMember;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link ExclusionProtocol} on a thread of its own, which waits for neither the disk nor Hazelcast's locks.
 * Thread-safe.
 */
public final class ExclusionMonitor {
    /** A route that moves this much in a tick, 1 MiB/s, is limited by its bandwidth rather than by packet loss. */
    private static final long LOADED_BYTES = 512 << 10;

    /** A readmitted node that is not a member after this time is reported as down. */
    private static final long REJOIN_MILLIS_MAX = 20_000;

    private static final int PROBE_BYTES = 128;
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.ExclusionMonitor");

    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(task -> DaemonThreads.create(task, "covey-exclusion"));
    private final GridMember grid;
    private final ClusterSettings settings;
    private final MemberVitals memberVitals;
    private final Executor clusterThread;
    private final Consumer<String> endIncarnation;
    private final Map<UUID, Target> targets = new HashMap<>();
    private final Set<UUID> expelling = ConcurrentHashMap.newKeySet();

    /** When each node was allowed to return, by name. */
    private final Map<String, Long> readmittedMillis = new ConcurrentHashMap<>();

    private final LongAdder exclusions = new LongAdder();
    private final ExclusionProtocol protocol;
    private volatile Supplier<Vitals> processVitals = () -> Vitals.STARTING;
    private volatile @Nullable EventBusProbes bus;
    private volatile ExclusionStatus status = ExclusionStatus.HEALTHY;

    /** A member or excluded node, and the bytes that each route to it had carried at the last tick. */
    private record Target(Member member, Map<Route, Long> transferred) {}

    /** @param endIncarnation receives the reason when this node learns that it is excluded */
    public ExclusionMonitor(
            GridMember grid,
            ClusterSettings settings,
            MemberVitals memberVitals,
            Executor clusterThread,
            Consumer<String> endIncarnation) {
        this.grid = grid;
        this.settings = settings;
        this.memberVitals = memberVitals;
        this.clusterThread = clusterThread;
        this.endIncarnation = endIncarnation;
        this.protocol = new ExclusionProtocol(new ProtocolHost(), view(), nowMillis());
    }

    static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    public void start() {
        grid.fence().listen(this::receive);
        var unused = thread.scheduleWithFixedDelay(
                () -> run(this::tick), 0, ExclusionProtocol.TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    public void stop() {
        thread.shutdownNow();
    }

    /** Sets the event bus once it is open, and null before it closes. */
    public void useEventBus(@Nullable EventBusProbes probes) {
        if (probes != null) {
            probes.listen(this::receive);
        }
        bus = probes;
    }

    /** Sets the source of the measurements of the threads and the disk. It must not block. */
    public void measureWith(Supplier<Vitals> process) {
        processVitals = process;
    }

    public ExclusionStatus status() {
        return status;
    }

    /** Returns why this node should not stop while another is degraded, or the empty string. */
    public String stopBlocker() {
        return status.unhealthyMembers(grid::isMember)
                .filter(node -> !node.name().equals(settings.nodeName()))
                .map(node -> "node " + node.name() + " is degraded")
                .findFirst()
                .orElse("");
    }

    /** Returns the names of the nodes whose exclusion has just ended, and that have yet to merge. */
    public List<String> rejoining() {
        return List.copyOf(readmittedMillis.keySet());
    }

    /** Returns how often this node has seen another one excluded. */
    public long exclusions() {
        return exclusions.sum();
    }

    private void tick() {
        long now = nowMillis();
        MemberList view = view();
        protocol.tick(now, view, memberVitals.addTo(processVitals.get(), view, bus != null, now));
        targets.keySet()
                .removeIf(id -> !grid.isMember(id) && !excludedIds(status).contains(id));
        readmittedMillis.values().removeIf(since -> now - since > REJOIN_MILLIS_MAX);
        if (view.members().size() > 1) {
            view.members().forEach(member -> readmittedMillis.remove(member.name()));
        }
        if (protocol.needsReplicaCheck()) {
            memberVitals.checkReplicas(now);
        }
    }

    private MemberList view() {
        Member self = grid.original().getCluster().getLocalMember();
        Set<Member> members = new LinkedHashSet<>(grid.original().getCluster().getMembers());
        members.add(self); // the list is empty during a merge
        List<MemberList.Entry> entries = new ArrayList<>();
        for (Member member : members) {
            targets.computeIfAbsent(member.getUuid(), id -> new Target(member, new EnumMap<>(Route.class)));
            entries.add(new MemberList.Entry(member.getUuid(), MemberNames.of(member), !member.isLiteMember()));
        }
        int size = memberVitals.clusterSize(settings.members().expected());
        return new MemberList(
                self.getUuid(),
                entries,
                size,
                settings.nodesNeededOf(size),
                settings.buckets().replicasForWrite(),
                settings.buckets().partitionCount());
    }

    private void receive(byte[] probe, Consumer<byte[]> respond) {
        try {
            thread.execute(() -> run(() -> {
                HealthProbe response = protocol.receive(ProbeCodec.read(new ByteReader(probe)), nowMillis());
                if (response != null) {
                    respond.accept(encode(response));
                }
            }));
        } catch (RejectedExecutionException stopped) {
            LOG.debug("probe ignored: the node has stopped");
        }
    }

    private static byte[] encode(HealthProbe probe) {
        return ProbeCodec.write(probe, new ByteWriter(PROBE_BYTES)).toByteArray();
    }

    private static void run(Runnable task) {
        try {
            task.run();
        } catch (HazelcastInstanceNotActiveException stopped) {
            LOG.debug("health probe skipped: the node has stopped");
        } catch (RuntimeException | Error bug) {
            LOG.error("internal error in a health probe, continuing", bug);
        }
    }

    private static Set<UUID> excludedIds(ExclusionStatus of) {
        return of.excluded().stream().map(each -> each.node().id()).collect(Collectors.toSet());
    }

    private final class ProtocolHost implements ExclusionProtocol.Host {
        @Override
        public void send(HealthProbe request) {
            Target target = targets.get(request.to());
            EventBusProbes open = bus;
            if (target == null) {
                return;
            }
            if (request.uses(Route.EVENT_BUS) && open != null && open.reaches(target.member)) {
                open.send(target.member, encode(request));
            } else {
                grid.fence().send(target.member, encode(request));
            }
        }

        @Override
        public Set<Route> loadedRoutes(UUID node) {
            Target target = targets.get(node);
            Set<Route> loaded = EnumSet.allOf(Route.class);
            loaded.removeIf(route -> target == null || takeTransferred(target, route) < LOADED_BYTES);
            return loaded;
        }

        private long takeTransferred(Target target, Route route) {
            EventBusProbes open = bus;
            long bytes = route == Route.EVENT_BUS && open != null && open.reaches(target.member)
                    ? open.transferredBytes(target.member)
                    : grid.fence().transferredBytes(target.member);
            return bytes - Objects.requireNonNullElse(target.transferred.put(route, bytes), bytes);
        }

        @Override
        public void changed(ExclusionStatus now) {
            ExclusionStatus before = status;
            Exclusion own = now.own();
            status = now;
            grid.fence().ignore(excludedIds(now), own != null);
            if (own == null && before.own() != null) {
                readmittedMillis.put(before.own().node().name(), nowMillis());
            }
            if (own != null && before.own() == null) {
                endIncarnation.accept(
                        "the other nodes have excluded this node: " + own.node().describe());
            }
            for (Exclusion exclusion : now.excluded()) {
                DegradedNode node = exclusion.node();
                if (!excludedIds(before).contains(node.id())) {
                    exclusions.increment();
                    LOG.warn(
                            "excluding a degraded node: {}; node={} cause={} probationSeconds={}. {}",
                            node.describe(),
                            node.name(),
                            node.cause().label(),
                            exclusion.probationMillis() / 1_000,
                            node.cause().remedy());
                }
            }
        }

        @Override
        public void expel(UUID member) {
            Target target = targets.get(member);
            if (target != null && expelling.add(member)) {
                clusterThread.execute(() -> {
                    expelling.remove(member);
                    if (grid.isMember(member)) {
                        grid.suspect(target.member, "a degraded node is excluded");
                    }
                });
            }
        }

        @Override
        public void readmitted(DegradedNode node, String reason) {
            readmittedMillis.put(node.name(), nowMillis());
            LOG.info("an excluded node may rejoin; node={} reason={}", node.name(), reason);
        }
    }
}
