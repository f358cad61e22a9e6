package io.covey.api.verdict;

import io.covey.api.ClusterApi.BlockingQueue;
import io.covey.api.ClusterApi.Evictions;
import io.covey.api.ClusterApi.FailoverMemory;
import io.covey.api.ClusterApi.MemoryUsage;
import io.covey.api.ClusterApi.NodeLoad;
import io.covey.api.ClusterApi.NodeMemory;
import io.covey.api.ClusterApi.NodeStatus;
import io.covey.api.ClusterApi.QueueOnDisk;
import io.covey.api.ClusterApi.QueuesOnDisk;
import io.covey.api.health.FindingKind;
import io.covey.api.health.HealthFinding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Derives the findings about one node from its status. */
final class NodeFindings {
    private static final long MIB = 1 << 20;
    private static final double NEARLY_FULL = 0.9;

    /** The reason under which the metrics count evictions. */
    private static final String EVICTED = "absent_session";

    /** An eviction loses acknowledged messages, so its finding outlasts a weekend. */
    private static final Duration EVICTION_SHOWN = Duration.ofDays(3);

    private final String name;
    private final List<HealthFinding> found = new ArrayList<>();

    private NodeFindings(String name) {
        this.name = name;
    }

    static List<HealthFinding> of(NodeStatus node, int nodes) {
        NodeFindings findings = new NodeFindings(node.name());
        findings.checkState(node);
        if (node.queuesOnDisk() != null) {
            findings.checkDisk(node.queuesOnDisk(), nodes);
        }
        if (node.blockingQueues() != null) {
            node.blockingQueues().forEach(findings::addBlockingQueue);
        }
        if (node.memory().memoryUsage() != null) {
            findings.checkUsage(node.memory().memoryUsage());
        }
        findings.checkMemoryLimit(node.memory());
        if (node.load() != null) {
            findings.checkDrops(node.load());
        }
        return findings.found;
    }

    private HealthFinding finding(FindingKind kind, String predicate) {
        return kind.of(name, name + " " + predicate);
    }

    private void checkState(NodeStatus node) {
        switch (node.state()) {
            case "gone" -> found.add(finding(FindingKind.NODE_DOWN, "is down"));
            case "notReady" -> found.add(finding(FindingKind.NODE_NOT_READY, "is not ready"));
            case "draining" -> found.add(finding(FindingKind.NODE_DRAINING, "is draining"));
            default -> {}
        }
        long partitions = Objects.requireNonNullElse(node.counts().partitionsMoving(), 0L);
        if (partitions > 0) {
            found.add(finding(
                            FindingKind.UNDER_REPLICATED,
                            "owns " + partitions
                                    + (partitions == 1
                                            ? " under-replicated partition"
                                            : " under-replicated partitions"))
                    .withCount(partitions));
        }
        Long withheld = node.counts().withheldMessages();
        if (withheld != null) {
            found.add(finding(
                            FindingKind.MESSAGES_WITHHELD,
                            "stores " + withheld + " messages that the ACL denies to their subscribers")
                    .withCount(withheld));
        }
        Long clients = node.counts().clientsWithoutTenant();
        if (clients != null) {
            found.add(finding(
                            FindingKind.CLIENTS_WITHOUT_TENANT,
                            "has accepted " + clients + " clients without a tenant, which share the global namespace")
                    .withCount(clients));
        }
    }

    private void checkDisk(QueuesOnDisk disk, int nodes) {
        if (disk.warningBytes() != null && disk.bytes() >= disk.warningBytes()) {
            String message =
                    "the queues on the disk of " + name + " are " + (disk.bytes() > disk.bytesMax() ? "above" : "near")
                            + " their limit: " + disk.bytes() / MIB + " of " + disk.bytesMax() / MIB + " MiB"
                            + (disk.secondsUntilFull() == null ? "" : ", full in " + disk.secondsUntilFull() + " s")
                            + (nodes > 1 ? ". The cluster may have no capacity left for the loss of a node" : "");
            String largest = disk.largest().stream().map(QueueOnDisk::name).collect(Collectors.joining(", "));
            found.add(FindingKind.NEAR_DISK_LIMIT
                    .of(name, message)
                    .criticalIf(disk.bytes() > NEARLY_FULL * disk.bytesMax())
                    .withRemedy("Raise storage.max-size or add capacity, and check the largest queues: " + largest));
        }
        if (disk.stalledPartitions() > 0) {
            found.add(finding(
                            FindingKind.COPY_STALLED,
                            "cannot copy the queued messages of " + disk.stalledPartitions() + " partitions")
                    .withCount(disk.stalledPartitions()));
        } else if (disk.missingMessages() > 0) {
            found.add(finding(FindingKind.COPYING, "has yet to copy " + disk.missingMessages() + " queued messages")
                    .withCount(disk.missingMessages()));
        }
    }

    private void addBlockingQueue(BlockingQueue queue) {
        Long seconds = queue.secondsUntilBlocked();
        boolean blocks = seconds != null && seconds == 0;
        String subject = switch (queue.kind()) {
            case "group" -> "the queue of the group " + queue.name();
            case "broadcast" -> "the backlog of the offline subscribers to " + queue.name();
            default -> "the queue of the client " + queue.name();
        };
        String topics =
                "the publishes to " + (queue.filters().isEmpty() ? "its topics" : String.join(", ", queue.filters()));
        String when = seconds == null ? " if the queues grow" : " in about " + approximate(seconds);
        String others = queue.similar() > 0 ? ". " + queue.similar() + " sessions there have similar queues" : "";
        found.add(FindingKind.BLOCKING_QUEUE
                .of(
                        queue.name(),
                        subject + (blocks ? " blocks " + topics : " will block " + topics + when) + ". It has "
                                + String.format(Locale.ROOT, "%.1f", (double) queue.bytes() / MIB) + " MiB on " + name
                                + ", which count towards " + queue.limit() + others)
                .criticalIf(blocks)
                .withCause(queue.kind())
                .withCount(queue.bytes())
                .withRemedy(remedyFor(queue)));
    }

    /** The dashboard takes the command from after the first colon. */
    private static String remedyFor(BlockingQueue queue) {
        if (queue.deleteCommand().isEmpty()) {
            return "Let a member consume it, raise the limit, or delete the sessions of all its members.";
        }
        if (queue.similar() > 0 || queue.kind().equals("broadcast")) {
            return "Raise the limit, or delete abandoned sessions. This command previews that: "
                    + queue.deleteCommand();
        }
        return "Let its subscriber consume it, raise the limit, or delete it: " + queue.deleteCommand();
    }

    private static String approximate(long seconds) {
        return seconds < 120 ? seconds + " s" : seconds < 7_200 ? seconds / 60 + " min" : seconds / 3_600 + " h";
    }

    private void checkUsage(MemoryUsage usage) {
        usage.kinds().stream()
                .filter(MemoryUsage.MemoryOfKind::rejected)
                .forEach(kind -> found.add(
                        finding(FindingKind.MEMORY_FULL, "is full, and rejects more of the kind '" + kind.kind() + "'")
                                .withCause(kind.kind())
                                .withRemedy("To reduce " + kind.kind() + ": " + kind.remedy() + ".")));
        usage.recentRejections()
                .forEach((reason, count) -> found.add(finding(
                                FindingKind.PUBLISHES_REJECTED,
                                "has rejected " + count + " publishes in the last minute: " + reason)
                        .withCause(reason)
                        .withCount(count)));
        if (usage.silentConsumers() > 0) {
            found.add(FindingKind.SILENT_CONSUMERS
                    .of(
                            name,
                            usage.silentConsumers() + " consumers on " + name
                                    + " have acknowledged nothing for minutes: "
                                    + String.join(", ", usage.silentClientIds()))
                    .withCount(usage.silentConsumers()));
        }
    }

    private void checkMemoryLimit(NodeMemory memory) {
        long held = Objects.requireNonNullElse(memory.memoryBytes(), 0L);
        long limit = Objects.requireNonNullElse(memory.memoryBytesMax(), 0L);
        FailoverMemory failover = Objects.requireNonNullElse(memory.failoverMemory(), new FailoverMemory(0, 0, 0));
        if (limit == 0) {
            return;
        }
        if (held - failover.reserveBytes() > NEARLY_FULL * limit
                && found.stream().noneMatch(FindingKind.MEMORY_FULL::matches)) {
            found.add(finding(FindingKind.NEAR_MEMORY_LIMIT, "is near mqtt.memory-limit"));
        }
        boolean inUse = failover.reserveBytes() > 0 && held > limit;
        long bytes = inUse ? held : failover.neededBytes();
        if (bytes > limit) {
            boolean covered = bytes - limit <= failover.reserveBytesMax();
            String sizes =
                    bytes / MIB + " of " + limit / MIB + " MiB. The reserve of " + failover.reserveBytesMax() / MIB
                            + " MiB " + (covered ? "covers that" : "is too small, so the heap may run out");
            HealthFinding finding = inUse
                    ? finding(
                            FindingKind.USES_RESERVE,
                            "uses its failover reserve for the replicas of missing nodes: " + sizes)
                    : finding(
                            FindingKind.NEEDS_RESERVE,
                            "would exceed mqtt.memory-limit after the loss of a node: " + sizes);
            found.add(finding.criticalIf(!covered));
        }
    }

    private void checkDrops(NodeLoad load) {
        Map<String, Long> recent = new TreeMap<>(Objects.requireNonNullElse(load.recentDrops(), Map.of()));
        recent.remove("deleted"); // an operator has intended these
        recent.remove(EVICTED); // evictions have their own finding
        Evictions evictions = load.evictions();
        if (evictions != null && evictions.ageSeconds() < EVICTION_SHOWN.toSeconds()) {
            found.add(finding(
                            FindingKind.MESSAGES_EVICTED,
                            "has evicted " + evictions.messages() + " queued messages since its start, most recently "
                                    + age(evictions.ageSeconds()) + " ago")
                    .withCount(evictions.messages()));
        }
        recent.forEach((reason, count) -> found.add(finding(
                        FindingKind.MESSAGES_DROPPED,
                        "has dropped " + count + " messages in the last minute: " + reason)
                .withCause(reason)
                .withCount(count)));
    }

    private static String age(long seconds) {
        Duration age = Duration.ofSeconds(seconds);
        return age.toMinutes() == 0 ? seconds + " s" : age.toHours() + " h " + age.toMinutesPart() + " min";
    }
}
