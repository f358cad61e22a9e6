package io.covey.testkit.cluster;

import io.covey.bucket.BackupPause;
import io.covey.exclusion.Degradation;
import io.covey.testkit.check.History;
import io.covey.testkit.scenario.EventPair;
import io.covey.testkit.time.EventQueue;
import io.covey.testkit.time.SimulatedNetwork;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Runs an {@link EventPair}, and checks that a healthy majority serves while the fault lasts [degraded progress]. */
final class PairedEvents {
    /** By this time the fault has ended. */
    static final long MILLIS = 70_000;

    private static final long FAULT_MILLIS = 50_000;
    private static final long FIRST_MICROS = 3_000_000;

    /** A stop that waits for the faulty host is killed after this time. */
    private static final long STOP_MICROS_MAX = 8_000_000;

    /** Long enough for an exclusion. */
    private static final long DEGRADED_MICROS = 9_000_000;

    private static final long POLL_MICROS = 100_000;

    private final EventQueue events;
    private final SimulatedNetwork network;
    private final SimulatedHosts hosts;
    private final DegradedHosts degraded;
    private final Consumer<String> note;
    private final int faulty;
    private final int operated;
    private boolean hasFault;
    private boolean drains;
    private boolean wasRemoved;
    private boolean hasReturned;

    PairedEvents(EventQueue events, SimulatedNetwork network, SimulatedHosts hosts, Consumer<String> note) {
        this.events = events;
        this.network = network;
        this.hosts = hosts;
        this.note = note;
        this.degraded = new DegradedHosts(events, network, hosts, note);
        this.faulty = (int) events.between(0, 2);
        this.operated = hosts.count() > 3 ? 3 : (faulty + (int) events.between(1, 2)) % 3;
    }

    void start(EventPair pair) {
        if (pair.operation() == EventPair.Operation.UPGRADE) {
            hosts.grid().releases().upgradeAtRestart(operated);
        }
        events.after(FIRST_MICROS, () -> {
            if (pair.faultFirst()) {
                inject(pair.fault());
            }
            events.after(
                    events.between(0, 3_000_000),
                    () -> begin(pair.operation(), finish -> {
                        inject(pair.fault());
                        events.after(events.between(0, 2_000_000), () -> {
                            finish.run();
                            if (drains) {
                                awaitProgress();
                            } else {
                                awaitMajority(events.nowMillis() + DegradedHosts.PROGRESS_MILLIS);
                            }
                        });
                    }));
        });
    }

    /** Begins the operation, and passes on the step that completes it. */
    private void begin(EventPair.Operation operation, Consumer<Runnable> then) {
        Runnable start = () -> hosts.join(operated);
        switch (operation) {
            case JOIN -> then.accept(start);
            case START -> {
                hosts.kill(operated);
                then.accept(start);
            }
            case RESTART, UPGRADE -> stop(() -> then.accept(start));
            case DRAIN -> {
                drain();
                then.accept(() -> {});
            }
            case BACKUP -> { // only its pause; BackupSimulationTest checks the content
                note.accept(events.nowMillis() + " ms: host " + operated + " pauses the cluster for a backup");
                broadcast(member ->
                        member.backupPause = new BackupPause(hosts.grid().partitions(), events.nowMillis()));
                then.accept(() -> broadcast(member -> member.backupPause = null));
            }
            case READMISSION -> {
                GridMember member = runningOn(operated);
                note.accept(events.nowMillis() + " ms: the disk of host " + operated + " hangs");
                member.diskFault = Degradation.DISK_STALLED;
                events.after(DEGRADED_MICROS, () -> then.accept(() -> member.diskFault = null));
            }
        }
    }

    private void broadcast(Consumer<GridMember> request) {
        for (GridMember member : hosts.grid().alive()) {
            network.stream(operated, member.process.host(), member.process, () -> request.accept(member));
        }
    }

    /** Drains the operated host. It joins again after the fault, because a run ends with all its hosts. */
    private void drain() {
        drains = true;
        note.accept(events.nowMillis() + " ms: host " + operated + " is drained");
        // Its node votes until its partitions have migrated.
        hosts.grid().handOver(runningOn(operated), master -> hosts.stop(operated, this::drained));
    }

    private void drained() {
        hosts.agreeOnSize(hosts.count() - 1);
        events.after(Math.max(0, MILLIS - events.nowMillis()) * 1_000, () -> {
            hosts.join(operated);
            hosts.agreeOnSize(hosts.count());
        });
    }

    private GridMember runningOn(int host) {
        return hosts.grid().alive().stream()
                .filter(each -> each.process.host() == host)
                .findFirst()
                .orElseThrow();
    }

    private void stop(Runnable then) {
        boolean[] ended = new boolean[1];
        Runnable once = () -> {
            if (!ended[0]) {
                ended[0] = true;
                then.run();
            }
        };
        hosts.stop(operated, once);
        events.after(STOP_MICROS_MAX, () -> {
            if (!ended[0]) {
                hosts.kill(operated);
                once.run();
            }
        });
    }

    private void inject(EventPair.Fault fault) {
        if (hasFault) {
            return;
        }
        hasFault = true;
        switch (fault) {
            case KILLED -> {
                hosts.kill(faulty);
                events.after(FAULT_MILLIS * 1_000, () -> hosts.join(faulty));
            }
            case FROZEN -> {
                hosts.freeze(faulty, FAULT_MILLIS);
                hosts.forgetBatchesOf(faulty);
            }
            case ISOLATED -> {
                note.accept(events.nowMillis() + " ms: host " + faulty + " is isolated");
                network.isolate(faulty);
                events.after(FAULT_MILLIS * 1_000, network::heal);
            }
            default ->
                degraded.apply(DegradedHosts.Fault.valueOf(fault.name()), runningOn(faulty), faulty, FAULT_MILLIS);
        }
    }

    /** Waits until the operated host, which may have been excluded, is a member together with another healthy one. */
    private void awaitMajority(long deadlineMillis) {
        GridMember member = hosts.member(operated);
        if (member != null
                && !member.merging
                && member.view.stream()
                        .map(hosts.grid()::known)
                        .anyMatch(other -> other != member && other.process.host() != faulty)) {
            awaitProgress();
        } else if (events.nowMillis() > deadlineMillis) {
            throw new History.InvariantViolated("[degraded progress] host " + operated + " does not join");
        } else {
            events.after(POLL_MICROS, () -> awaitMajority(deadlineMillis));
        }
    }

    private void awaitProgress() {
        awaitProgress(events.nowMillis() + DegradedHosts.PROGRESS_MILLIS + DegradedHosts.OBSERVATION_MILLIS);
    }

    private void awaitProgress(long deadlineMillis) {
        if (returnsForTheFirstTime()) {
            awaitProgress();
            return;
        }
        boolean serve = IntStream.range(0, hosts.count())
                .filter(host -> host != faulty && !(drains && host == operated))
                .mapToObj(hosts::member)
                .allMatch(member -> member != null && member.node().state().serving());
        // A fault needs a few seconds to show.
        if (serve
                && hosts.areBucketsResponsive()
                && events.nowMillis() > deadlineMillis - DegradedHosts.PROGRESS_MILLIS / 2) {
            return;
        }
        if (events.nowMillis() > deadlineMillis) {
            throw new History.InvariantViolated(
                    "[degraded progress] the healthy majority " + (serve ? "stalls" : "does not serve"));
        }
        events.after(POLL_MICROS, () -> awaitProgress(deadlineMillis));
    }

    /**
     * Returns whether the faulty host has just become a member again. It is readmitted if the operation costs the quorum,
     * and must then be excluded a second time. A further return would be flapping, and gets no new deadline.
     */
    private boolean returnsForTheFirstTime() {
        GridMember witness = hosts.member(operated);
        if (hasReturned || drains || witness == null) {
            return false;
        }
        boolean isMember =
                witness.view.stream().map(hosts.grid()::known).anyMatch(each -> each.process.host() == faulty);
        hasReturned = wasRemoved && isMember;
        wasRemoved |= !isMember;
        return hasReturned;
    }
}
