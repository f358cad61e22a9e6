package io.covey.server.health;

import io.covey.api.health.FindingKind;
import io.covey.api.health.HealthFinding;
import io.covey.cluster.exclusion.ExclusionMonitor;
import io.covey.cluster.recovery.PowerLossWait;
import io.covey.exclusion.Degradation;
import io.covey.exclusion.DegradedNode;
import io.covey.exclusion.Exclusion;
import io.covey.exclusion.ExclusionStatus;
import io.covey.exclusion.Suspect;
import io.covey.observability.Meters;
import io.covey.observability.Metric;
import io.covey.server.backend.Backend;
import io.covey.server.backend.NodeStorage;
import io.covey.storage.ScrubStatus;
import io.covey.storage.disk.DiskActivity;
import io.covey.storage.log.DiskJournal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The part of the health verdict that only this node knows. Thread-safe, except for {@link #logChanges}. */
public final class OwnFindings {
    /** Pending work counts as stalled from this age, which a failover after a crash does not reach. */
    private static final long STALLED_MILLIS = 5_000;

    /** An SSD or a network volume syncs in a few milliseconds. SD cards and busy hard disks exceed this. */
    private static final long SLOW_SYNC_MILLIS = 25;

    private static final int DEAD_THREADS_MAX = 10;
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.OwnFindings");

    private final String name;
    private final Backend backend;
    private final WorkMonitor work;
    private final Meters meters;
    private final Set<String> deadThreads = new ConcurrentSkipListSet<>();
    private volatile BooleanSupplier isLogBlocked = () -> false;
    private volatile Supplier<List<HealthFinding>> ofCertificates = List::of;
    private volatile Supplier<Map<String, String>> authOutages = Map::of;
    private Set<String> logged = Set.of();

    public OwnFindings(String name, Backend backend, WorkMonitor work, Meters meters) {
        this.name = name;
        this.backend = backend;
        this.work = work;
        this.meters = meters;
    }

    public void watchLog(BooleanSupplier isBlocked) {
        isLogBlocked = isBlocked;
    }

    /** @param outages describes the unavailable backends, by authentication method */
    public void watchAuthentication(Supplier<List<HealthFinding>> certificates, Supplier<Map<String, String>> outages) {
        ofCertificates = certificates;
        authOutages = outages;
    }

    /** Reports an uncaught exception or error. */
    public void threadDied(Thread thread, Throwable cause) {
        if (deadThreads.size() < DEAD_THREADS_MAX) {
            deadThreads.add(thread.getName());
        }
        LOG.error("a thread died of an internal error; thread={}. Restart the node", thread.getName(), cause);
    }

    public List<HealthFinding> list() {
        List<HealthFinding> found = new ArrayList<>();
        ExclusionStatus status = exclusionStatus();
        if (status.own() != null) {
            HealthFinding own = of(status.own());
            found.add(own.withRemedy(own.remedy() + " Query another node for the state of the cluster."));
        }
        status.excluded().stream().map(OwnFindings::of).forEach(found::add);
        Stream.ofNullable(backend.exclusion())
                .flatMap(exclusion -> exclusion.rejoining().stream())
                .forEach(node ->
                        found.add(FindingKind.NODE_REJOINING.of(node, node + " is rejoining after its exclusion")));
        status.degraded().stream().map(OwnFindings::of).forEach(found::add);
        addStalls(status, found);
        addScrub(found);
        if (meters.sum(Metric.STORAGE_FULL) > 0 && status.own() == null) {
            found.add(FindingKind.STORAGE_FULL.of(
                    name,
                    "the disk of " + name
                            + " is full or at storage.max-size, so all nodes reject QoS 1 and 2 messages"));
        }
        if (meters.sum(Metric.RECOVERY_LOST_PARTITIONS) > 0 && status.own() == null) {
            found.add(FindingKind.PARTITIONS_LOST.of(
                    HealthFinding.CLUSTER, "some partitions are unavailable, because all their replicas are offline"));
        }
        addAwaitedNodes(found);
        addStorage(found);
        addLockouts(found);
        if (!deadThreads.isEmpty()) {
            found.add(FindingKind.THREAD_DIED.of(
                    name, "threads of " + name + " have died: " + String.join(", ", deadThreads)));
        }
        if (isLogBlocked.getAsBoolean()) {
            found.add(FindingKind.LOG_BLOCKED.of(name, "the log output of " + name + " is blocked"));
        }
        return found;
    }

    private void addLockouts(List<HealthFinding> found) {
        found.addAll(ofCertificates.get());
        authOutages.get().forEach((method, outage) -> {
            HealthFinding finding = FindingKind.CLIENTS_LOCKED_OUT.of(name, name + " locks clients out: " + outage);
            found.add(finding.withCause(method)
                    .withRemedy("Check that service, and the network to it. " + finding.remedy()));
        });
    }

    private void addAwaitedNodes(List<HealthFinding> found) {
        PowerLossWait wait = backend.powerLossWait();
        if (wait != null) {
            for (String node : wait.awaited()) {
                found.add(FindingKind.NODE_AWAITED.of(
                        node,
                        "recovery waits for " + node + ": it may have acknowledged messages that "
                                + String.join(", ", wait.incomplete()) + " lost in a power failure"));
            }
        }
    }

    private void addStorage(List<HealthFinding> found) {
        NodeStorage storage = backend.storage();
        if (storage == null) {
            return;
        }
        long millis = storage.awaitedSyncMillis();
        if (millis >= SLOW_SYNC_MILLIS) {
            found.add(FindingKind.DISK_SLOW
                    .of(
                            name,
                            "the disk of " + name + " takes " + millis
                                    + " ms to sync: with storage.durability=fsync, every acknowledgement waits for that")
                    .withCount(millis));
        }
        List<Path> kept = storage.quarantined();
        if (!kept.isEmpty()) {
            found.add(FindingKind.DATA_QUARANTINED
                    .of(
                            name,
                            name + " has data in quarantine: " + kept.get(0)
                                    + (kept.size() > 1 ? " and " + (kept.size() - 1) + " more" : "")
                                    + " may hold acknowledged messages that were not delivered")
                    .withCount(kept.size()));
        }
    }

    private ExclusionStatus exclusionStatus() {
        ExclusionMonitor exclusion = backend.exclusion();
        Degradation fault = work.persistentFault();
        if (exclusion != null || fault == null) {
            return exclusion == null ? ExclusionStatus.HEALTHY : exclusion.status();
        }
        DegradedNode self = new DegradedNode(new UUID(0, 0), name, fault, List.of());
        return new ExclusionStatus(
                null, List.of(), List.of(new Suspect(self, true, false, Suspect.Obstacle.STANDALONE)));
    }

    private void addStalls(ExclusionStatus status, List<HealthFinding> found) {
        for (DiskActivity.Kind kind : DiskActivity.Kind.values()) {
            long millis = work.diskMillis(kind);
            if (work.overdueMillis(kind) >= STALLED_MILLIS) {
                String operation = kind.name().toLowerCase(Locale.ROOT);
                found.add(FindingKind.DISK_STALLED
                        .of(
                                name,
                                "a disk " + operation + " on " + name + " has been pending for " + millis / 1_000
                                        + " s")
                        .withCause(operation));
            }
        }
        int stalls = work.recentDiskStalls();
        if (stalls > 0 && status.own() == null) {
            found.add(FindingKind.DISK_STALLED
                    .of(name, "the disk of " + name + " has stalled " + stalls + " times in the last minute")
                    .withCause("intermittent")
                    .withCount(stalls));
        }
        long millis = Math.max(work.batchMillis(), work.taskMillis());
        if (millis >= STALLED_MILLIS && status.own() == null) {
            found.add(FindingKind.CLIENTS_STALLED.of(
                    name, "client requests on " + name + " have been pending for " + millis / 1_000 + " s"));
        }
    }

    private void addScrub(List<HealthFinding> found) {
        DiskJournal journal = backend.journal();
        if (journal == null) {
            return;
        }
        ScrubStatus scrub = journal.scrubStatus();
        if (!scrub.damagedPartitions().isEmpty()) {
            String partitions =
                    scrub.damagedPartitions().stream().map(String::valueOf).collect(Collectors.joining(", "));
            found.add(FindingKind.FILES_DAMAGED
                    .of(name, name + " has damaged files that are not repaired yet: partition " + partitions)
                    .withCount(scrub.damagedPartitions().size())
                    .criticalIf(!journal.chunks().isReplicated()));
        }
        if (scrub.overdue()) {
            found.add(FindingKind.SCRUB_OVERDUE.of(
                    name,
                    "the scrub of " + name + " is overdue: no pass has completed for twice storage.scrub-interval"));
        }
    }

    private static HealthFinding of(Exclusion exclusion) {
        DegradedNode node = exclusion.node();
        return FindingKind.NODE_EXCLUDED
                .of(node.name(), node.name() + " is excluded from the cluster: " + node.describe())
                .withCause(node.cause().label())
                .withRemedy(node.cause().remedy() + ". It rejoins after " + exclusion.probationMillis() / 1_000
                        + " s without a fault.");
    }

    private static HealthFinding of(Suspect suspect) {
        DegradedNode node = suspect.node();
        Suspect.Obstacle obstacle = suspect.obstacle();
        return (node.cause().mayBeOverload() ? FindingKind.NODE_SLOW : FindingKind.NODE_DEGRADED)
                .of(
                        node.name(),
                        node.name() + " is degraded: " + node.describe()
                                + (obstacle == null ? "" : "; it is not excluded, because " + obstacle.description()))
                .withCause(node.cause().label())
                .withRemedy(node.cause().remedy() + ".");
    }

    /** Logs the new findings that have no other log line. Call it every few seconds, on one thread. */
    public void logChanges() {
        Set<String> now = new HashSet<>();
        for (HealthFinding finding : list()) {
            boolean needsLine = FindingKind.NODE_DEGRADED.matches(finding)
                    || FindingKind.DISK_STALLED.matches(finding)
                    || FindingKind.DISK_SLOW.matches(finding)
                    || FindingKind.CLIENTS_LOCKED_OUT.matches(finding)
                    || FindingKind.LOCKOUT_RISK.matches(finding);
            if (needsLine && now.add(finding.key()) && !logged.contains(finding.key())) {
                LOG.warn(
                        "{}; node={}{}. {}",
                        finding.message(),
                        FindingKind.NODE_DEGRADED.matches(finding) ? finding.subject() : name,
                        finding.cause().isEmpty() ? "" : " cause=" + finding.cause(),
                        finding.remedy());
            }
        }
        logged = now;
    }
}
