package io.covey.exclusion;

import io.covey.exclusion.HealthProbe.Route;
import io.covey.exclusion.Vitals.Flag;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Runs the protocol on several nodes in virtual time, with a member list that follows their decisions. */
final class ProbingCluster {
    static final long LOST = 1_000_000;

    interface Network {
        long delayMillis(int from, int to, Route route);
    }

    final List<TestNode> nodes = new ArrayList<>();
    final List<TestNode> members = new ArrayList<>();

    /** Each removal, as the node's name and the cause. */
    final List<String> exclusions = new ArrayList<>();

    final Set<String> readmissions = new LinkedHashSet<>();
    final Random random;
    Network network = (from, to, route) -> 0;
    UnaryOperator<HealthProbe> onWire = probe -> probe;

    private final TreeMap<Long, List<Runnable>> events = new TreeMap<>();
    private long now;

    ProbingCluster(int size, long seed) {
        random = new Random(seed);
        IntStream.range(0, size).forEach(index -> nodes.add(new TestNode(index, size)));
        members.addAll(nodes);
        nodes.forEach(node -> after(random.nextInt(ExclusionProtocol.TICK_MILLIS), node::tick));
        run(3);
    }

    private void after(long millis, Runnable task) {
        events.computeIfAbsent(now + millis, first -> new ArrayList<>()).add(task);
    }

    void run(int seconds) {
        long end = now + seconds * 1_000L;
        while (events.firstKey() <= end) {
            now = events.firstKey();
            events.remove(now).forEach(Runnable::run);
        }
        now = end;
    }

    final class TestNode implements ExclusionProtocol.Host {
        final Set<Flag> flags = EnumSet.of(Flag.VOTER, Flag.BUS_READY);
        final ExclusionProtocol protocol;
        final BitSet complete = new BitSet();
        Degradation fault;
        long diskMillis;
        long storedBytes = 1L << 30;
        long freeBytes = 1L << 40;
        boolean killed;
        Set<Route> loaded = Set.of();
        ExclusionStatus status = ExclusionStatus.HEALTHY;

        private final int index;
        private UUID id;
        private long resumeMillis;

        TestNode(int index, int size) {
            this.index = index;
            this.id = new UUID(0, index);
            this.protocol = new ExclusionProtocol(this, view(), 0);
            complete.set(index);
            complete.set((index + 1) % size);
        }

        private MemberList view() {
            List<MemberList.Entry> entries = (members.contains(this) ? members : List.of(this))
                    .stream()
                            .map(each -> new MemberList.Entry(each.id, "n" + each.index, true))
                            .toList();
            return new MemberList(id, entries, nodes.size(), nodes.size() / 2 + 1, 2, nodes.size());
        }

        void kill() {
            killed = true;
            members.remove(this);
        }

        /** Stops the process. It handles its timer and the waiting probes when it resumes. */
        void pause(long millis) {
            resumeMillis = now + millis;
        }

        private void runAfter(long millis, Runnable task) {
            after(millis, () -> {
                if (now < resumeMillis) {
                    after(resumeMillis - now, task);
                } else {
                    task.run();
                }
            });
        }

        private void tick() {
            if (killed) {
                return;
            }
            if (!members.contains(this)
                    && members.stream().allMatch(each -> each.exclusionOf(id).isEmpty())) {
                id = new UUID(now, index);
                members.add(this);
            }
            protocol.tick(
                    now, view(), new Vitals(fault, Set.copyOf(flags), diskMillis, storedBytes, freeBytes, complete));
            runAfter(ExclusionProtocol.TICK_MILLIS, this::tick);
        }

        private Optional<DegradedNode> exclusionOf(UUID node) {
            return status.excluded().stream()
                    .map(Exclusion::node)
                    .filter(each -> each.id().equals(node))
                    .findAny();
        }

        @Override
        public void send(HealthProbe probe) {
            TestNode target = nodes.get((int) probe.to().getLeastSignificantBits());
            byte[] bytes =
                    ProbeCodec.write(onWire.apply(probe), new ByteWriter(64)).toByteArray();
            target.runAfter(1 + network.delayMillis(index, target.index, Route.values()[probe.routeCode()]), () -> {
                HealthProbe response = target.protocol.receive(ProbeCodec.read(new ByteReader(bytes)), now);
                if (response != null && !target.killed) {
                    target.send(response);
                }
            });
        }

        @Override
        public Set<Route> loadedRoutes(UUID node) {
            return loaded;
        }

        @Override
        public void changed(ExclusionStatus changed) {
            status = changed;
        }

        @Override
        public void expel(UUID member) {
            exclusionOf(member).ifPresent(node -> {
                if (members.removeIf(each -> each.id.equals(member))) {
                    exclusions.add(node.name() + " " + node.cause().label());
                }
            });
        }

        @Override
        public void readmitted(DegradedNode node, String reason) {
            if (members.contains(this)) { // an excluded node is alone, and drops the exclusions that it knew
                readmissions.add(reason);
            }
        }
    }
}
