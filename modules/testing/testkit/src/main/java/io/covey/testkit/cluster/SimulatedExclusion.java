package io.covey.testkit.cluster;

import io.covey.exclusion.DegradedNode;
import io.covey.exclusion.ExclusionProtocol;
import io.covey.exclusion.ExclusionStatus;
import io.covey.exclusion.HealthProbe;
import io.covey.exclusion.MemberList;
import io.covey.exclusion.Vitals;
import io.covey.exclusion.Vitals.Flag;
import io.covey.testkit.time.EventQueue;
import io.covey.testkit.time.SimulatedNetwork;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs the real {@link ExclusionProtocol} in each process of the simulated grid. */
final class SimulatedExclusion {
    private final EventQueue events;
    private final SimulatedNetwork network;
    private final SimulatedHosts hosts;
    private final SimulatedGrid grid;
    private final Consumer<String> note;
    private final Map<Integer, Participant> byHost = new HashMap<>();

    SimulatedExclusion(EventQueue events, SimulatedNetwork network, SimulatedHosts hosts, Consumer<String> note) {
        this.events = events;
        this.network = network;
        this.hosts = hosts;
        this.grid = hosts.grid();
        this.note = note;
    }

    /** Adds the protocol to the processes that start from now on. */
    void start() {
        hosts.whenBooted(member -> {
            Participant participant = new Participant(member);
            byHost.put(member.process.host(), participant);
            events.after(events.between(0, ExclusionProtocol.TICK_MILLIS * 1_000L), member.process, participant::tick);
        });
        network.useFence((from, to) -> from != to && (ignores(from, to) || ignores(to, from)));
    }

    /** Returns whether any other host ignores this one because of its exclusion. */
    boolean isExcluded(int host) {
        return byHost.values().stream().anyMatch(other -> other.excludes(host));
    }

    private boolean ignores(int host, int other) {
        Participant participant = byHost.get(host);
        return participant != null
                && participant.member.process.isAlive()
                && (participant.status.own() != null || participant.excludes(other));
    }

    private static UUID idOf(long member) {
        return new UUID(0, member);
    }

    private final class Participant implements ExclusionProtocol.Host {
        private final GridMember member;
        private final ExclusionProtocol protocol;
        private ExclusionStatus status = ExclusionStatus.HEALTHY;

        Participant(GridMember member) {
            this.member = member;
            this.protocol = new ExclusionProtocol(this, view(), events.nowMillis());
        }

        boolean excludes(int host) {
            Participant other = status.excluded().isEmpty() ? null : byHost.get(host);
            return other != null
                    && member.process.isAlive()
                    && status.excluded().stream()
                            .anyMatch(each -> each.node().id().equals(idOf(other.member.id())));
        }

        void tick() {
            protocol.tick(events.nowMillis(), view(), vitals());
            events.after(ExclusionProtocol.TICK_MILLIS * 1_000L, member.process, this::tick);
        }

        private MemberList view() {
            Stream<GridMember> members =
                    member.isJoined() ? member.view.stream().map(grid::known) : Stream.of(member);
            return new MemberList(
                    idOf(member.id()),
                    members.map(each -> new MemberList.Entry(idOf(each.id()), "host " + each.process.host(), true))
                            .toList(),
                    hosts.agreedSize(),
                    Math.max(grid.rejoinRule.quorum(), grid.backupsRequired() + 1),
                    grid.backupsRequired() + 1,
                    grid.partitions());
        }

        private Vitals vitals() {
            Set<Flag> flags = EnumSet.of(Flag.BUS_READY);
            if (member.node().state().holdsLease(events.nowMillis())) {
                flags.add(member.leaving ? Flag.QUORUM_ONLY : Flag.VOTER);
            }
            if (member.isJoined() && member.hasMerged()) {
                flags.add(Flag.FORMED);
            }
            BitSet complete = new BitSet();
            for (int partition = 0; member.isJoined() && partition < grid.partitions(); partition++) {
                boolean isAssigned = member.table().of(partition).contains(member.id());
                complete.set(partition, isAssigned && member.replicas.containsKey(partition));
                if (member.table().of(partition).isEmpty() || (isAssigned && !complete.get(partition))) {
                    flags.add(Flag.LACKS_DATA);
                }
            }
            return new Vitals(member.diskFault, flags, 0, 0, Long.MAX_VALUE, complete);
        }

        @Override
        public void send(HealthProbe probe) {
            GridMember target = grid.known(probe.to().getLeastSignificantBits());
            Participant receiver = Objects.requireNonNull(byHost.get(target.process.host()));
            boolean isStream = probe.uses(HealthProbe.Route.CLUSTER_PORT);
            network.probe(member.process.host(), target.process.host(), isStream, target.process, () -> {
                HealthProbe response = receiver.protocol.receive(probe, events.nowMillis());
                if (response != null) {
                    receiver.send(response);
                }
            });
        }

        @Override
        public Set<HealthProbe.Route> loadedRoutes(UUID node) {
            return Set.of();
        }

        @Override
        public void changed(ExclusionStatus now) {
            if (now.excluded().size() > status.excluded().size()) {
                log("excludes "
                        + now.excluded().stream()
                                .map(each ->
                                        each.node().name() + " " + each.node().cause())
                                .toList());
            }
            if (now.own() != null && status.own() == null) {
                member.node().endIncarnation("excluded");
            }
            status = now;
        }

        @Override
        public void expel(UUID other) {
            member.heardAtMillis.put(
                    other.getLeastSignificantBits(),
                    events.nowMillis() - SimulatedGrid.REAL_HEARTBEAT_LIMIT_MILLIS - 1);
        }

        @Override
        public void readmitted(DegradedNode node, String reason) {
            log("readmits " + node.name() + ": " + reason);
        }

        private void log(String what) {
            note.accept(events.nowMillis() + " ms: host " + member.process.host() + " " + what);
        }
    }
}
