package io.covey.api;

import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.binding.Default;
import io.covey.api.binding.Doc;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.OmitIfNull;
import io.covey.api.binding.OneOf;
import io.covey.api.binding.Range;
import io.covey.api.health.HealthFinding;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The routes for the nodes, their load and listeners, drain and backup. */
public final class ClusterApi {
    public static final Endpoint<Void, OpenApi> OPENAPI = Endpoint.get("/api/v1/openapi.json")
            .id("getOpenapiJson")
            .summary("Get this OpenAPI document")
            .build(Void.class, OpenApi.class);

    public static final Endpoint<Void, Caller> ME = Endpoint.get("/api/v1/me")
            .id("getMe")
            .summary("Get the caller's identity and role")
            .build(Void.class, Caller.class);

    public static final Endpoint<Void, ClusterStatus> NODES = Endpoint.get("/api/v1/nodes")
            .id("getNodes")
            .summary("List the nodes with their state and load")
            .build(Void.class, ClusterStatus.class);

    public static final Endpoint<RemoveNodeRequest, NodeRemoved> REMOVE_NODE = Endpoint.delete("/api/v1/nodes/{name}")
            .id("deleteNode")
            .summary("Remove a dead node from the cluster size")
            .error(409, "The removal is not safe; the error gives the reason")
            .build(RemoveNodeRequest.class, NodeRemoved.class);

    public static final Endpoint<HistoryQuery, History> HISTORY = Endpoint.get("/api/v1/history")
            .id("getHistory")
            .summary("Get recent time series of message rates, connections, queues and latency")
            .description("Includes nodes that are down. A point covers 5 s for up to 60 minutes, 2 minutes for up "
                    + "to a day, and otherwise 15 minutes. It is the mean of its samples, or for the latency "
                    + "their maximum. Null marks a gap.")
            .build(HistoryQuery.class, History.class);

    public static final Endpoint<Void, Void> BACKUP = Endpoint.get("/api/v1/backup")
            .id("getBackup")
            .summary("Download a backup file of the cluster, for `covey restore`")
            .requiresOperateRole()
            .streams("application/octet-stream", "the backup file")
            .build(Void.class, Void.class);

    /** The header of a {@link #BACKUP} response with eight hexadecimal digits that a restored copy does not share. */
    public static final String CLUSTER_ID_HEADER = "covey-cluster-id";

    /**
     * The header of a {@link #BACKUP} response from a restored cluster: the id of the first cluster in the chain of
     * restores, a space, and since when this one serves, in seconds since 1970.
     */
    public static final String RESTORED_HEADER = "covey-restored-from";

    public static final Endpoint<Void, BackupStatus> CONFIRM_BACKUP = Endpoint.post("/api/v1/backup/confirm")
            .id("postBackupConfirm")
            .summary("Record that a backup file is verified and stored")
            .error(409, "The cluster runs a restore drill")
            .build(Void.class, BackupStatus.class);

    public static final Endpoint<Void, Void> BUG_REPORT = Endpoint.get("/api/v1/bug-report")
            .id("getBugReport")
            .summary("Download the versions, settings, findings, metrics, logs and threads of all nodes")
            .description("The file has no secrets or payloads. Its " + ClusterApi.BUG_REPORT_INDEX
                    + " names the nodes that did not respond.")
            .allowsSupportRole()
            .error(429, "This node is already collecting a bug report")
            .streams("application/zip", "the bug report")
            .build(Void.class, Void.class);

    /** The first entry of a {@link #BUG_REPORT}, which holds a {@link BugReportIndex}. */
    public static final String BUG_REPORT_INDEX = "index.json";

    public static final Endpoint<Void, DrainProgress> DRAIN_PROGRESS = Endpoint.get("/api/v1/node/drain")
            .id("getNodeDrain")
            .summary("Get the progress of this node's drain")
            .build(Void.class, DrainProgress.class);

    public static final Endpoint<DrainRequest, DrainProgress> DRAIN = Endpoint.post("/api/v1/node/drain")
            .id("postNodeDrain")
            .summary("Drain this node: move its clients and data to the other nodes")
            .status(202)
            .build(DrainRequest.class, DrainProgress.class);

    public static final Endpoint<Void, ListenerList> LISTENERS = Endpoint.get("/api/v1/listeners")
            .id("getListeners")
            .summary("List the MQTT listeners and certificates of all nodes")
            .build(Void.class, ListenerList.class);

    private ClusterApi() {}

    /**
     * The contents of a {@link #BUG_REPORT}.
     *
     * @param nodes the nodes that have a directory
     * @param silent the nodes that are down or did not respond
     * @param gaps the files that could not be collected, each with the cause
     */
    public record BugReportIndex(
            Instant createdAt, String collectedBy, List<String> nodes, List<String> silent, List<String> gaps) {}

    /** The response of {@link #OPENAPI}. */
    @Doc("an OpenAPI 3.1 document")
    public record OpenApi(String openapi, Map<String, Object> info, Map<String, Object> paths) {}

    /** The response of {@link #ME}. */
    public record Caller(
            @Nullable String user,

            @OneOf({"read", "operate", "monitor", "support", "publish"})
            String role,

            @Doc("whether the caller has signed in through the dashboard, and so can sign out")
            boolean signedIn,

            @Doc("the name of the responding node") String node,
            @Doc("the cluster name") String cluster) {}

    /** The response of {@link #NODES}. */
    public record ClusterStatus(
            @Doc("the cluster's name") String cluster,

            @Doc("the highest severity of the findings")
            @OneOf({"healthy", "warning", "critical"})
            @OmitIfNull
            @Nullable
            String health,

            @Doc("what is wrong with the nodes and their components, the worst first")
            List<HealthFinding> findings,

            List<NodeStatus> nodes,

            @Doc("the zones of the running nodes; empty without cluster.zone")
            List<Zone> zones,

            @Doc("the settings and files that differ between the ready nodes")
            List<ConfigurationDifference> differences,

            @Doc("whether any one node can stop without making a queue unavailable") @OmitIfNull @Nullable
            Boolean safeToStop,

            @Doc("why safeToStop is false") List<String> stopBlockers,

            @Doc("the quorum: the number of nodes needed to serve clients")
            long nodesNeeded,

            @Doc(
                    "whether the cluster is known to have no quorum; a node that merely did not respond in time does not count as lost")
            @OmitIfNull
            @Nullable
            Boolean quorumLost,

            BackupStatus backup,
            Missing missing) {}

    /** The response of {@link #CONFIRM_BACKUP}, and the value of {@link ClusterStatus#backup}. */
    public record BackupStatus(
            @Doc("the age of the last confirmed backup; omitted if this node knows of none") @OmitIfNull @Nullable
            Long ageSeconds,

            @Doc("storage.backup-max-age") long ageSecondsMax,
            @Doc("whether the cluster runs a restore drill") boolean drill) {}

    /** An element of {@link ClusterStatus#zones}. */
    public record Zone(
            String name,
            @Doc("the number of running nodes in the zone") long nodes,

            @Doc("the number of partitions that have all their replicas in the zone")
            long partitionsAtRisk,

            @Doc("whether the other zones have too few nodes to serve clients")
            boolean quorumAtRisk) {}

    /** An element of {@link ClusterStatus#differences}. */
    public record ConfigurationDifference(
            @Doc("a configuration key, or a listener, bridge, sink or plugin such as bridges.cloud")
            String key,

            @Doc("value: the key's value; content: the file that it names, or a plugin's version or jars; "
                    + "presence: only some nodes have the listener, bridge, sink or plugin")
            @OneOf({"value", "content", "presence"})
            String kind,

            @Doc("the names of the nodes, grouped by agreement")
            List<List<String>> groups) {}

    /** An element of {@link ClusterStatus#nodes}. */
    @JsonTypeName("Node")
    public record NodeStatus(
            String name,
            @JsonUnwrapped NodeProcess process,
            @JsonUnwrapped NodeFormat format,

            @Doc("ready, notReady, draining, or gone for a node that is down but still counts toward the "
                    + "cluster size")
            @OneOf({"ready", "notReady", "draining", "gone"})
            String state,

            @Doc("the reasons why the node is not ready") List<String> reasons,
            @JsonUnwrapped NodeCounts counts,
            @JsonUnwrapped @Nullable NodeLoad load,
            @JsonUnwrapped NodeMemory memory,

            @Doc("the queued messages on the disk of this node; omitted if it has no disk") @OmitIfNull @Nullable
            QueuesOnDisk queuesOnDisk,

            @Doc(
                    "up to three queues on this node that block the publishes to their topics, or soon will; omitted if there are none")
            @OmitIfNull
            @Nullable
            List<BlockingQueue> blockingQueues,

            @Doc(
                    "when the last complete scrub of the node's files ended, in Unix milliseconds; omitted if there was none")
            @OmitIfNull
            @Nullable
            Long lastScrubMillis,

            @Doc("the plugins of the node; omitted if it has none") @OmitIfNull @Nullable
            List<PluginStatus> plugins,

            @Doc(
                    "keys whose configured value does not apply, because a runtime override has another; omitted if there are none")
            @OmitIfNull
            @Nullable
            List<String> hiddenKeys,

            @Doc("keys that the last reload has left for a restart of this node; omitted if there are none")
            @OmitIfNull
            @Nullable
            List<String> restartRequired) {
        /** Describes a node that has not reported anything. */
        public static NodeStatus unreachable(String name, String state, String reason) {
            return new NodeStatus(
                    name,
                    new NodeProcess(null, null, null, null, null),
                    new NodeFormat(null, null, null, null),
                    state,
                    List.of(reason),
                    new NodeCounts(null, null, null, null, null, null, null, null, null, null),
                    null,
                    new NodeMemory(null, null, null, null, null, null),
                    null,
                    null,
                    null,
                    null,
                    null,
                    null);
        }
    }

    /** An element of {@link NodeStatus#plugins}. */
    public record PluginStatus(
            String name,
            String version,
            @Doc("of the plugin's jars") String checksum,
            @Doc("whether the plugin has an authenticator") boolean authenticator,
            List<String> sinkTypes,
            @Doc("its functions for SQL rules") List<String> functions) {}

    /** The build and the process of a node. */
    public record NodeProcess(
            @Doc("the node's incarnation number") @OmitIfNull @Nullable
            String id,

            @OmitIfNull @Nullable String version,
            @OmitIfNull @Nullable String commit,

            @Doc("the node's cluster.zone; empty if it has none") @OmitIfNull @Nullable
            String zone,

            @OmitIfNull @Nullable Long uptimeSeconds) {}

    /** The version of the stored data and of the traffic between nodes, and the number of replicas. */
    public record NodeFormat(
            @Doc("the format version that the node writes") @OmitIfNull @Nullable
            Integer formatVersion,

            @Doc("the newest format version of the node's release") @OmitIfNull @Nullable
            Integer formatVersionSupported,

            @Doc("why formatVersion is lower than formatVersionSupported; empty if it is not") @OmitIfNull @Nullable
            String formatVersionWaitsFor,

            @Doc("the number of replicas that the cluster keeps of each partition; omitted by a standalone node")
            @OmitIfNull
            @Nullable
            Integer replicationFactor) {}

    /** What a node holds. */
    public record NodeCounts(
            @OmitIfNull @Nullable Long connections,

            @Doc("the number of sessions in the partitions that the node owns") @OmitIfNull @Nullable
            Long sessions,

            @Doc("those of them without a connection") @OmitIfNull @Nullable
            Long offlineSessions,

            @OmitIfNull @Nullable Long queueMessages,
            @OmitIfNull @Nullable Long retainedMessages,
            @OmitIfNull @Nullable Long subscriptions,

            @Doc("the number of sessions in the partitions that the node owns") @OmitIfNull @Nullable
            Long partitions,

            @Doc("the number of under-replicated partitions that the node owns") @OmitIfNull @Nullable
            Long partitionsMoving,

            @Doc("the clients accepted without tenancy.attribute since the node started, if any") @OmitIfNull @Nullable
            Long clientsWithoutTenant,

            @Doc("those of queueMessages that the ACL denies, if any") @OmitIfNull @Nullable
            Long withheldMessages) {}

    /** The memory usage of a node. */
    public record NodeMemory(
            @OmitIfNull @Nullable Long heapBytes,
            @OmitIfNull @Nullable Long heapBytesMax,

            @Doc("the memory used by sessions, queues and retained messages") @OmitIfNull @Nullable
            Long memoryBytes,

            @OmitIfNull @Nullable Long memoryBytesMax,

            @Doc("omitted if the loss of a node would give this one no more replicas") @OmitIfNull @Nullable
            FailoverMemory failoverMemory,

            @OmitIfNull @Nullable MemoryUsage memoryUsage) {}

    /** The value of {@link NodeMemory#failoverMemory}. */
    public record FailoverMemory(
            @Doc("the estimated memoryBytes with one node missing, without messages that can spill")
            long neededBytes,

            @Doc("the part of memoryBytes that is held for missing nodes, outside memoryBytesMax")
            long reserveBytes,

            @Doc("the heap above memoryBytesMax that is reserved for that")
            long reserveBytesMax) {}

    /** The latest sample of a node's load. */
    public record NodeLoad(
            @Doc("the CPU usage of the process, from 0 to 1; omitted in the node's first 5 s and if the "
                    + "system does not report it")
            @OmitIfNull
            @Nullable
            Number processorLoad,

            @Doc("the message rate over the last 5 s; all three rates are omitted in the node's first 5 s")
            @OmitIfNull
            @Nullable
            Number receivedPerSecond,

            @OmitIfNull @Nullable Number sentPerSecond,
            @OmitIfNull @Nullable Number droppedPerSecond,

            @Doc("the messages dropped in the last minute, by the reason of mqtt_messages_dropped_total")
            @OmitIfNull
            @Nullable
            Map<String, Long> recentDrops,

            @Doc("omitted if the node has evicted nothing since it started") @OmitIfNull @Nullable
            Evictions evictions,

            @Doc("the 99th percentile of the publish acknowledgement latency; null if there were no " + "publishes")
            @Default("null")
            @Nullable
            Number acknowledgeMillisP99) {}

    /** The value of {@link NodeLoad#evictions}. */
    public record Evictions(
            @Doc("the queued messages evicted to free memory or disk space, counted once per receiver")
            long messages,

            @Doc("the time since the latest eviction, to within 5 s")
            long ageSeconds) {}

    /** The value of {@link NodeStatus#queuesOnDisk}. */
    public record QueuesOnDisk(
            @Doc("in the partitions that the node owns") long messages,

            @Doc("in all replicas on the node; counts toward bytesMax")
            long bytes,

            @Doc("the effective storage.max-size") long bytesMax,

            @Doc("the bytes from which the node is nearly full, or could not absorb the loss of another " + "node")
            @OmitIfNull
            @Nullable
            Long warningBytes,

            @Doc("the size of the files, including space that is not reclaimed yet")
            long fileBytes,

            @Doc("at the recent rate of growth; omitted if the queues are not growing") @OmitIfNull @Nullable
            Long secondsUntilFull,

            @Doc("the three largest queues from 70 % of bytesMax; otherwise empty")
            List<QueueOnDisk> largest,

            @Doc("the messages that the node has yet to copy from other nodes")
            long missingMessages,

            @Doc("the partitions with missing messages") long incompletePartitions,

            @Doc("those of them whose copy makes no progress")
            long stalledPartitions,

            @Doc("since the process started") long copiedBytes) {}

    /** An element of {@link QueuesOnDisk#largest}. */
    public record QueueOnDisk(
            @Doc("a client id, or the filter of a Shared Subscription")
            String name,

            boolean shared,
            long messages,
            long bytes) {}

    /** An element of {@link NodeStatus#blockingQueues}. */
    public record BlockingQueue(
            @Doc("a client id, the filter of a Shared Subscription, or the filter of a broadcast")
            String name,

            @Doc("broadcast: the messages that wait for many offline sessions with the same filter")
            @OneOf({"session", "group", "broadcast"})
            String kind,

            @Doc("its waiting messages on this node") long bytes,

            @Doc("up to five of the Topic Filters whose publishes it blocks")
            List<String> filters,

            @Doc("if it stands for many sessions with a queue of about this size: their number. Otherwise 0")
            long similar,

            @Doc("the limit that it reaches first, in English")
            String limit,

            @Doc("at the recent rate of growth; 0 if it blocks now; omitted if the queues are not growing")
            @OmitIfNull
            @Nullable
            Long secondsUntilBlocked,

            @Doc(
                    "the command that deletes it, or previews the deletion of many; empty for a group that is not declared")
            String deleteCommand) {}

    /** The request of {@link #REMOVE_NODE}. */
    public record RemoveNodeRequest(
            String name,

            @Doc("must be true: the node has stopped, and will never start with its old data directory")
            @Default("false")
            boolean confirmDead) {}

    /** The response of {@link #REMOVE_NODE}. */
    public record NodeRemoved(
            @Doc("the cluster size afterwards; unchanged if another node had already replaced this one")
            int clusterSize) {}

    /** The request of {@link #HISTORY}. */
    public record HistoryQuery(
            @Range(min = 1, max = 10_080) @Default("15") int minutes) {}

    /** The response of {@link #HISTORY}. */
    public record History(
            long secondsPerPoint,

            @Doc("the time of the last point of the requested period (RFC 3339)")
            Instant endsAt,

            List<NodeHistory> nodes,
            Missing missing) {}

    /** An element of {@link History#nodes}. */
    public record NodeHistory(
            String node,
            @Doc("the time of the latest sample (RFC 3339)") Instant endsAt,

            @Doc(
                    "connections, receivedPerSecond, sentPerSecond, droppedPerSecond, queueMessages, "
                            + "acknowledgeMillisP99, processorLoad, heapBytes, and one per kind of memory, such as memory.sessions")
            Map<String, List<@Nullable Number>> series) {}

    /** The request of {@link #DRAIN}. */
    public record DrainRequest(
            @Doc("the time limit of the drain in seconds") @Range(min = 5, max = 86_400) @Default("60")
            int deadline) {}

    /** The response of {@link #DRAIN_PROGRESS}. */
    public record DrainProgress(
            @OneOf({"serving", "draining", "drained", "failed"})
            String state,

            @Doc("the current step or the cause of the failure, in English")
            String detail,

            @Doc("the number of clients that are still connected")
            long connections,

            @Doc("the number of partitions that are still on the node")
            long partitions,

            @Doc("the time until the deadline; 0 if no drain is running")
            long secondsLeft) {}

    /** The response of {@link #LISTENERS}. */
    public record ListenerList(List<ListenerStatus> listeners, Missing missing) {}

    /** An element of {@link ListenerList#listeners}. */
    public record ListenerStatus(
            String name,
            String node,
            String type,
            List<String> addresses,

            @Doc("null while the listener is closed") @Nullable
            Integer connections,

            boolean proxyProtocol,

            @Doc("the server certificates, and the 20 client CAs that expire first")
            List<CertificateSummary> certificates) {}

    /** An element of {@link ListenerStatus#certificates}. */
    public record CertificateSummary(
            @OneOf({"server", "clientCa"}) String use,
            String subject,
            String issuer,
            @Doc("hexadecimal") String serialNumber,
            List<String> hostNames,
            Instant expiresAt) {}

    /** Who holds the memory of a node. */
    public record MemoryUsage(
            @Doc("the use of the node's memory account") long bytes,

            @Doc("the size of the account, including the traffic reserve")
            long bytesMax,

            @Doc("the largest first") List<MemoryOfKind> kinds,

            @Doc(
                    "the publishes rejected for lack of space in the last minute, by the reason of mqtt_publishes_refused_total")
            Map<String, Long> recentRejections,

            @Doc("the connected consumers that have acknowledged nothing for 2 minutes")
            long silentConsumers,

            @Doc("the client ids of up to three of them") List<String> silentClientIds,

            @Doc("the consumers disconnected to free memory since the node started")
            long disconnects,

            @Doc("the QoS 1 and 2 messages that their clean sessions lost")
            long droppedByDisconnects) {

        /** An element of {@link MemoryUsage#kinds}. */
        public record MemoryOfKind(
                @Doc("the label of covey_memory_bytes") String kind,
                long bytes,

                @Doc("whether the node rejects more of this kind")
                boolean rejected,

                @Doc("how to reduce it, in English") String remedy,

                @Doc("identifies the remedy, for translations") @OmitIfNull @Nullable
                String remedyId,

                @Doc("up to three; those of stored data are estimates, made only while the kind is rejected")
                List<LargeHolder> largest) {}

        /** An element of {@link MemoryOfKind#largest}. */
        public record LargeHolder(
                @Doc("a client id, a pattern of client ids, or a Topic Filter")
                String name,

                long bytes) {}
    }
}
