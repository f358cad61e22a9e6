package io.covey.api.health;

import static io.covey.api.health.HealthFinding.CRITICAL;
import static io.covey.api.health.HealthFinding.WARNING;

import java.util.Locale;

/** The kinds of {@link HealthFinding}, with their usual severity and remedy. Causes come before their effects. */
public enum FindingKind {
    QUORUM_LOST(CRITICAL, "Start any node whose process has stopped. If all are running, repair the network."),
    PARTITIONS_LOST(CRITICAL, "Start the nodes that are down, with their disks."),
    NODE_AWAITED(
            CRITICAL,
            "Start it with its disk. If it is permanently lost, `covey remove-node NAME` continues without those messages."),
    NODE_EXCLUDED(CRITICAL, "Repair or replace the node."),
    NODE_DEGRADED(CRITICAL, "Repair or replace the node."),
    NODE_SLOW(WARNING, "Check the node's CPU and network."),
    DISK_STALLED(
            CRITICAL,
            "Check or replace the node's volume. Writes that are not synced would be lost in a power failure."),
    STORAGE_FULL(CRITICAL, "Free space on the node's volume, raise storage.max-size, or shorten the queues."),
    FILES_DAMAGED(
            WARNING,
            "Check the node's disk and log. Without another replica, restore a backup or accept the loss with storage.recovery=salvage."),
    NODE_DOWN(
            CRITICAL,
            "If its process is running, check its log and its network. Otherwise start it, or remove it with `covey remove-node` if it is permanently lost."),
    NODE_NOT_READY(CRITICAL, "Check its log and /health/ready."),
    CLIENTS_STALLED(CRITICAL, "If no other finding names a node, check the CPU and disk load of all nodes."),
    CERTIFICATE_EXPIRED(CRITICAL, "Renew it; the node reloads the files. Until then, stop no node."),
    CLIENTS_LOCKED_OUT(CRITICAL, "Stop no node, because its clients could not reconnect."),
    THREAD_DIED(CRITICAL, "Restart the node, and report the error in its log."),
    LOG_BLOCKED(WARNING, "Check the volume of log.file, or the program that reads standard error."),
    DISK_SLOW(
            WARNING,
            "Use a faster disk, or set storage.durability=os, with which a power loss of all replicas loses the last storage.sync-interval."),
    CERTIFICATE_EXPIRING(WARNING, "Renew it; the node reloads the files."),
    LOCKOUT_RISK(WARNING, "See `covey rejections`."),
    DATA_QUARANTINED(WARNING, "Recover the messages or delete the files; `covey doctor` lists them."),
    WOULD_NOT_RESTART(WARNING, "Correct the file before you stop any node."),
    NODE_REJOINING(WARNING, "Stop no node until it is ready."),
    NODE_DRAINING(WARNING, "Stop it when the drain is complete."),
    UNDER_REPLICATED(WARNING, "Stop no node until the replicas are complete."),
    COPYING(WARNING, "Stop no node until the replicas are complete."),
    COPY_STALLED(CRITICAL, "Start the nodes that are down, and check the free space of this one."),
    BLOCKING_QUEUE(WARNING, "Let its subscriber consume it, raise the limit, or delete it."),
    NEAR_DISK_LIMIT(WARNING, "Raise storage.max-size or add capacity."),
    NEAR_MEMORY_LIMIT(CRITICAL, "Add memory or a node, or delete sessions."),
    MEMORY_FULL(CRITICAL, "Add memory or a node."),
    USES_RESERVE(WARNING, "Start or add a node."),
    NEEDS_RESERVE(WARNING, "Add memory or a node, or delete sessions."),
    PUBLISHES_REJECTED(CRITICAL, "Free space where another finding shows a full node or queue."),
    SILENT_CONSUMERS(WARNING, "See `covey explain`."),
    MESSAGES_WITHHELD(
            WARNING,
            "`covey sessions '$withheld/*'` and the log name the clients. The ACL denies topics that they have queued. Correct it, or if that is intended, remove their subscriptions and purge those queues."),
    MESSAGES_EVICTED(WARNING, "Delete abandoned sessions, or raise the limit that the log names for these drops."),
    MESSAGES_DROPPED(WARNING, "The node's log names the clients and the limit."),
    ZONE_HOLDS_DATA(WARNING, "Spread the nodes evenly over at least three zones."),
    ZONE_HOLDS_QUORUM(WARNING, "Spread the nodes evenly over at least three zones."),
    CONFIGURATION_DIFFERS(WARNING, "Give all nodes the same files and plugins."),
    BACKUP_OVERDUE(WARNING, "Check the job that runs `covey backup`."),
    SCRUB_OVERDUE(WARNING, "Check the node's log, or raise storage.scrub-interval."),
    BRIDGE_DOWN(CRITICAL, "Check the remote broker, and run `covey bridges NAME --test`."),
    BRIDGE_DEGRADED(WARNING, "See `covey bridges` and the log."),
    BRIDGE_DROPS(CRITICAL, "The log names the messages."),
    BRIDGE_DEAD_LETTERS(WARNING, "See `covey bridges NAME --dead-letters`."),
    SINK_FULL(CRITICAL, "Repair its target, or raise its queue limit."),
    SINK_FAILING(CRITICAL, "Check its target; see `covey sinks NAME`."),
    SINK_PARTLY_CONFIGURED(WARNING, "Configure it on all nodes."),
    SINK_MISCONFIGURED(WARNING, "Correct its rule or template; see `covey sinks NAME`."),
    SINK_DEAD_LETTERS(WARNING, "See `covey sinks NAME --dead-letters`."),
    SOURCE_FAILING(CRITICAL, "See `covey sources NAME`."),
    SOURCE_DEAD_LETTERS(WARNING, "See `covey sources NAME --dead-letters`."),
    GROUP_DEAD_LETTERS(WARNING, "See `covey groups NAME --dead-letters`."),
    DEAD_LETTERS(WARNING, "Replay or purge them; see `covey dead-letters`."),
    VALIDATION_REJECTS(WARNING, "See `covey validations`."),
    SCHEMA_NOT_RELOADED(WARNING, "Correct the schema file; see `covey validations`."),
    TENANT_AT_QUOTA(WARNING, "See `covey tenants`."),
    CLIENTS_WITHOUT_TENANT(WARNING, "Check tenancy.attribute, and set tenancy.required.");

    private final String severity;
    private final String remedy;

    FindingKind(String severity, String remedy) {
        this.severity = severity;
        this.remedy = remedy;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    public HealthFinding of(String subject, String message) {
        return new HealthFinding(label(), severity, subject, "", 0, message, "", "", remedy.replace("NAME", subject));
    }

    public boolean matches(HealthFinding finding) {
        return finding.kind().equals(label());
    }
}
