package io.covey.testkit.cluster;

import io.covey.exclusion.Degradation;
import io.covey.testkit.check.History;
import io.covey.testkit.time.EventQueue;
import io.covey.testkit.time.SimulatedNetwork;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Degrades a host that keeps running, and checks that the others get back to full speed without it. */
final class DegradedHosts {
    static final long FAULT_MILLIS = 20_000;

    static final long PROGRESS_MILLIS = 15_000;
    private static final long POLL_MICROS = 100_000;

    /** {@link InFlightBatches} reports responsive buckets this long after the last failure. */
    static final long OBSERVATION_MILLIS = 1_000;

    enum Fault {
        DISK_HANGS,
        DISK_FULL,
        LINK_CUT,
        BUS_INBOUND_BLOCKED,
        BUS_OUTBOUND_BLOCKED,
        PACKET_LOSS,
        STARVED
    }

    private final EventQueue events;
    private final SimulatedNetwork network;
    private final SimulatedHosts hosts;
    private final SimulatedExclusion exclusion;
    private final Consumer<String> note;

    DegradedHosts(EventQueue events, SimulatedNetwork network, SimulatedHosts hosts, Consumer<String> note) {
        this.events = events;
        this.network = network;
        this.hosts = hosts;
        this.note = note;
        this.exclusion = new SimulatedExclusion(events, network, hosts, note);
        exclusion.start();
    }

    /** Applies a random fault to a process, which may still be joining, for {@link #FAULT_MILLIS}. */
    void degrade(GridMember victim) {
        Fault fault = Fault.values()[(int) events.between(0, Fault.values().length - 1)];
        int host = victim.process.host();
        int peer = fault == Fault.LINK_CUT ? (host + (int) events.between(1, hosts.count() - 1)) % hosts.count() : host;
        apply(fault, victim, peer, FAULT_MILLIS);
        awaitProgress(host, peer, events.nowMillis() + PROGRESS_MILLIS + OBSERVATION_MILLIS);
    }

    /** @param peer the other end of a cut link */
    void apply(Fault fault, GridMember victim, int peer, long faultMillis) {
        int host = victim.process.host();
        long endMicros = events.nowMicros() + faultMillis * 1_000;
        note.accept(events.nowMillis() + " ms: host " + host + " is degraded: " + fault
                + (peer == host ? "" : " to host " + peer));
        hosts.grid().useRealHeartbeatLimit();
        network.impair((from, to, isStream) -> {
            long rest = Math.max(0, endMicros - events.nowMicros());
            return switch (fault) {
                case LINK_CUT -> (from == host && to == peer) || (from == peer && to == host) ? rest : 0;
                case BUS_INBOUND_BLOCKED -> !isStream && to == host ? rest : 0;
                case BUS_OUTBOUND_BLOCKED -> !isStream && from == host ? rest : 0;
                case PACKET_LOSS -> rest > 0 && (from == host || to == host) && events.chance(0.15) ? 200_000 : 0;
                case DISK_HANGS, DISK_FULL, STARVED -> 0;
            };
        });
        if (fault == Fault.DISK_HANGS || fault == Fault.DISK_FULL) {
            victim.diskFault = fault == Fault.DISK_FULL ? Degradation.DISK_FULL : Degradation.DISK_STALLED;
            events.after(faultMillis * 1_000, () -> victim.diskFault = null);
        }
        for (long millis = 0; fault == Fault.STARVED && millis < faultMillis; millis += 2_000) {
            events.after(millis * 1_000, () -> hosts.freeze(host, 1_800));
        }
    }

    private void awaitProgress(int host, int peer, long deadlineMillis) {
        List<Integer> excluded = IntStream.range(0, hosts.count())
                .filter(exclusion::isExcluded)
                .boxed()
                .toList();
        if (excluded.size() > 1 || !List.of(host, peer).containsAll(excluded)) {
            throw new History.InvariantViolated("[safe exclusion] the excluded hosts are " + excluded);
        }
        boolean isOut = !excluded.isEmpty() || hosts.member(host) == null;
        if (isOut && hosts.areBucketsResponsive() && events.nowMillis() > deadlineMillis - PROGRESS_MILLIS / 2) {
            return;
        }
        if (events.nowMillis() > deadlineMillis) {
            throw new History.InvariantViolated("[degraded progress] host " + host + " still holds up the others");
        }
        events.after(POLL_MICROS, () -> awaitProgress(host, peer, deadlineMillis));
    }
}
