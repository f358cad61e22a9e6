package io.covey.management.cluster;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.ClusterApi;
import io.covey.api.ClusterApi.BlockingQueue;
import io.covey.api.ClusterApi.ClusterStatus;
import io.covey.api.ClusterApi.ConfigurationDifference;
import io.covey.api.ClusterApi.FailoverMemory;
import io.covey.api.ClusterApi.NodeCounts;
import io.covey.api.ClusterApi.NodeFormat;
import io.covey.api.ClusterApi.NodeMemory;
import io.covey.api.ClusterApi.NodeProcess;
import io.covey.api.ClusterApi.NodeStatus;
import io.covey.api.ClusterApi.PluginStatus;
import io.covey.api.ClusterApi.QueueOnDisk;
import io.covey.api.ClusterApi.QueuesOnDisk;
import io.covey.api.ClusterApi.Zone;
import io.covey.api.Missing;
import io.covey.api.binding.OmitIfNull;
import io.covey.api.health.FindingKind;
import io.covey.api.health.HealthFinding;
import io.covey.api.verdict.HealthVerdict;
import io.covey.broker.Node;
import io.covey.bucket.model.DropReason;
import io.covey.control.NodeState;
import io.covey.management.history.LoadHistory;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Routes;
import io.covey.management.query.FindingSource;
import io.covey.management.query.RunningBroker;
import io.covey.observability.BrokerMetrics;
import io.covey.observability.BuildInfo;
import io.covey.observability.Health;
import io.covey.observability.Meters;
import io.covey.observability.Metric;
import io.covey.observability.SpillUsage;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.RpcMethod;
import io.covey.rpc.RpcResult;
import io.vertx.core.Future;
import io.vertx.ext.web.Router;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The route that reports the cluster's nodes. */
public final class ClusterRoutes implements Routes {
    private static final RpcMethod<ReportRequest, NodeReport> NODES =
            new RpcMethod<>("nodes", ReportRequest.class, NodeReport.class);

    private static final String ALONE =
            "status: shows only this node, which cannot query others while it starts or stops";

    private final String clusterName;
    private final RunningBroker broker;
    private final ClusterRpc clusterRpc;
    private final BrokerMetrics metrics;
    private final Health health;
    private final Drain drain;
    private final LoadHistory history;
    private final MemoryReport memory;
    private final ConfigurationDigests digests;
    private final Supplier<ConfigurationState> configuration;
    private final Supplier<SpillUsage> spill;
    private final Supplier<NodeFormat> format;
    private final List<PluginStatus> plugins;
    private final long startedNanos = System.nanoTime();
    private volatile Supplier<List<HealthFinding>> ownFindings = List::of;
    private volatile List<FindingSource> components = List.of();

    /**
     * What a node reports about itself.
     *
     * @param stopBlocker this node's reason against stopping any node, or the empty string
     * @param configurationSummary null until the node has computed its digests
     * @param configurationDigests null if the summary equals that of the requesting node
     */
    record NodeReport(
            @JsonUnwrapped NodeStatus status,
            String stopBlocker,
            List<HealthFinding> findings,
            @OmitIfNull @Nullable String configurationSummary,
            @OmitIfNull @Nullable Map<String, Object> configurationDigests) {
        static NodeReport unreachable(String name, String state, String reason) {
            return new NodeReport(NodeStatus.unreachable(name, state, reason), "", List.of(), null, null);
        }

        boolean isReady() {
            return status.state().equals("ready");
        }
    }

    private record ReportRequest(String configurationSummary) {}

    public ClusterRoutes(
            String clusterName,
            RunningBroker broker,
            ClusterRpc clusterRpc,
            BrokerMetrics metrics,
            LoadHistory history,
            ConfigurationDigests digests,
            Supplier<ConfigurationState> configuration,
            Health health,
            Drain drain,
            Supplier<SpillUsage> spill,
            Supplier<NodeFormat> format,
            List<PluginStatus> plugins) {
        this.plugins = plugins;
        this.clusterName = clusterName;
        this.broker = broker;
        this.clusterRpc = clusterRpc;
        this.metrics = metrics;
        this.health = health;
        this.drain = drain;
        this.history = history;
        this.memory = new MemoryReport(metrics.account(), broker);
        history.afterEachSample(memory::poll);
        this.digests = digests;
        this.configuration = configuration;
        this.spill = spill;
        this.format = format;
        clusterRpc.on(NODES, (asked, answer) -> answer.accept(report(asked.configurationSummary(), false)));
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router).on(ClusterApi.NODES, reply -> status().onComplete(reply::send, reply::fail));
    }

    /** Adds what this node knows about itself, and the findings of the components, to the health verdict. */
    public void useFindings(Supplier<List<HealthFinding>> own, List<FindingSource> sources) {
        ownFindings = own;
        components = sources;
    }

    /** @param alone whether this node cannot query the others */
    private NodeStatus describe(boolean alone) {
        Meters meters = metrics.meters();
        Node node = broker.serving();
        List<String> reasons = health.conditions().stream()
                .filter(condition -> !condition.met())
                .map(condition -> condition.name() + ": " + condition.detail())
                .toList();
        boolean drains = !drain.drainProgress().state().equals("serving");
        SpillUsage onDisk = spill.get();
        List<BlockingQueue> blocking = onDisk.forecasts().stream()
                .map(forecast -> BlockingQueues.describe(
                        forecast,
                        node == null ? List.of() : node.declaredGroups().latest()))
                .toList();
        long lastScrubMillis = Math.round(meters.sum(Metric.STORAGE_SCRUB_TIMESTAMP_SECONDS) * 1_000);
        ConfigurationState settings = configuration.get();
        List<String> hidden = settings.hiddenKeys();
        return new NodeStatus(
                clusterRpc.nodeName(),
                new NodeProcess(
                        node == null ? "" : Long.toString(node.state().node()),
                        BuildInfo.running().version(),
                        BuildInfo.running().commit(),
                        health.zones().own(),
                        TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startedNanos)),
                alone
                        ? new NodeFormat(null, null, null, null)
                        : format.get(), // a starting node may not know the version yet
                drains ? "draining" : reasons.isEmpty() && !alone ? "ready" : "notReady",
                alone ? Stream.concat(reasons.stream(), Stream.of(ALONE)).toList() : reasons,
                counts(meters),
                history.newest(),
                new NodeMemory(
                        LoadHistory.heapBytes(),
                        Runtime.getRuntime().maxMemory(),
                        (long) meters.sum(Metric.BUCKETS_BYTES),
                        (long) meters.sum(Metric.BUCKETS_LIMIT_BYTES),
                        failoverMemory(meters),
                        memory.describe(
                                settings.effective(),
                                history.recentRejections(),
                                (long) meters.sum(Metric.MEMORY_DISCONNECTS),
                                metrics.dropped(DropReason.SESSION_CLOSED))),
                onDisk.bytesMax() > 0 ? queuesOnDisk(onDisk) : null,
                blocking.isEmpty() ? null : blocking,
                lastScrubMillis > 0 ? lastScrubMillis : null,
                plugins.isEmpty() ? null : plugins,
                hidden.isEmpty() ? null : hidden,
                settings.restartRequired().isEmpty() ? null : settings.restartRequired());
    }

    private static @Nullable FailoverMemory failoverMemory(Meters meters) {
        long needed = (long) meters.sum(Metric.BUCKETS_FAILOVER_BYTES);
        long reserved = (long) meters.sum(Metric.BUCKETS_RESERVE_BYTES);
        return needed == 0 && reserved == 0
                ? null
                : new FailoverMemory(needed, reserved, (long) meters.sum(Metric.BUCKETS_RESERVE_LIMIT_BYTES));
    }

    private static NodeCounts counts(Meters meters) {
        long fallbacks = (long) meters.sum(Metric.TENANT_FALLBACKS);
        long withheld = (long) meters.sum(Metric.WITHHELD_MESSAGES);
        return new NodeCounts(
                (long) meters.sum(Metric.CONNECTIONS),
                (long) meters.sum(Metric.SESSIONS),
                (long) Math.max(0, meters.sum(Metric.SESSIONS) - meters.sum(Metric.SESSIONS_CONNECTED)),
                (long) meters.sum(Metric.QUEUE_MESSAGES),
                (long) meters.sum(Metric.RETAINED_MESSAGES),
                (long) (meters.sum(Metric.SUBSCRIPTIONS)
                        + meters.sum(Metric.SUBSCRIPTIONS_SHARED)
                        + meters.sum(Metric.SUBSCRIPTIONS_TRANSIENT)),
                (long) meters.sum(Metric.PARTITIONS_OWNED),
                (long) meters.sum(Metric.PARTITIONS_UNDER_REPLICATED),
                fallbacks == 0 ? null : fallbacks,
                withheld == 0 ? null : withheld);
    }

    private static QueuesOnDisk queuesOnDisk(SpillUsage usage) {
        List<QueueOnDisk> largest = usage.largest().stream()
                .map(each ->
                        new QueueOnDisk(each.queue().name(), each.queue().group(), each.messages(), each.queueBytes()))
                .toList();
        return new QueuesOnDisk(
                usage.messages(),
                usage.bytes(),
                usage.bytesMax(),
                usage.warningBytes(),
                usage.fileBytes(),
                usage.secondsUntilFull() < 0 ? null : usage.secondsUntilFull(),
                largest,
                usage.copy().missingMessages(),
                usage.copy().partitions(),
                usage.copy().stalledPartitions(),
                usage.copy().copiedBytes());
    }

    /** Reports this node to one that has the given summary of its configuration. */
    private NodeReport report(String otherSummary, boolean alone) {
        ConfigurationDigests.Snapshot own = digests.snapshot();
        String summary = own.summary().isEmpty() ? null : own.summary();
        return new NodeReport(
                describe(alone),
                stopBlocker(),
                findings(),
                summary,
                summary == null || summary.equals(otherSummary) ? null : own.byKey());
    }

    private List<HealthFinding> findings() {
        List<HealthFinding> found = new ArrayList<>(ownFindings.get());
        String startError = configuration.get().startError();
        if (!startError.isEmpty()) {
            String name = clusterRpc.nodeName();
            found.add(FindingKind.WOULD_NOT_RESTART
                    .of(name, name + " would not start again")
                    .withDetail(startError));
        }
        return found;
    }

    private String stopBlocker() {
        String startError = configuration.get().startError();
        return startError.isEmpty()
                ? health.stopBlocker()
                : "node " + clusterRpc.nodeName() + " would not start again: " + startError;
    }

    /** Compares the configurations of the ready nodes, which have all overrides. */
    private static List<ConfigurationDifference> differences(
            List<NodeReport> reports, ConfigurationDigests.Snapshot own) {
        SortedMap<String, Map<String, Object>> byNode = new TreeMap<>();
        for (NodeReport report : reports) {
            if (report.configurationSummary() != null && report.isReady()) {
                byNode.put(
                        report.status().name(), Objects.requireNonNullElse(report.configurationDigests(), own.byKey()));
            }
        }
        boolean allAgree = byNode.values().stream().allMatch(own.byKey()::equals);
        List<ConfigurationDifference> differences =
                new ArrayList<>(allAgree ? List.of() : ConfigurationDigests.differences(byNode));
        differences.addAll(ConfigurationDigests.pluginDifferences(
                reports.stream().map(NodeReport::status).toList()));
        return differences;
    }

    /** Queries the nodes and the components concurrently. */
    public Future<ClusterStatus> status() {
        ConfigurationDigests.Snapshot own = digests.snapshot();
        Future<RpcResult<NodeReport>> nodes =
                Future.future(done -> clusterRpc.query(NODES, new ReportRequest(own.summary()), done::complete));
        List<Future<List<HealthFinding>>> parts =
                components.stream().map(FindingSource::findings).toList();
        return Future.all(parts)
                .compose(all -> nodes)
                .map(answers -> combine(
                        answers,
                        own,
                        parts.stream().flatMap(part -> part.result().stream()).toList()));
    }

    private ClusterStatus combine(
            RpcResult<NodeReport> answers, ConfigurationDigests.Snapshot own, List<HealthFinding> ofComponents) {
        List<String> silent = answers.silent().stream()
                .filter(name -> !name.equals(clusterRpc.nodeName()))
                .toList();
        // An excluded node sees no other member, and must not report that they are down.
        boolean isExcluded = HealthVerdict.isExcluded(clusterRpc.nodeName(), ownFindings.get());
        Node node = isExcluded ? null : broker.serving();
        List<NodeReport> all = reports(answers, silent, node, own);
        int needed = node == null ? 0 : node.state().membersNeeded();
        ClusterStatus status = new ClusterStatus(
                clusterName,
                null,
                List.of(),
                all.stream().map(NodeReport::status).toList(),
                isExcluded ? List.of() : describeZones(),
                differences(all, own),
                null,
                stopBlockers(all, needed),
                needed,
                isQuorumLost(all, silent, needed, metrics.meters().sum(Metric.LEASE_HELD) > 0),
                BackupRoutes.status(metrics.meters()),
                Missing.ofNodes(silent));
        return HealthVerdict.apply(
                status,
                Stream.concat(
                                all.stream().flatMap(report -> report.findings().stream()),
                                isExcluded ? Stream.empty() : ofComponents.stream())
                        .toList());
    }

    /** Returns a report for every node of the cluster, sorted by name. */
    private List<NodeReport> reports(
            RpcResult<NodeReport> answers,
            List<String> silent,
            @Nullable Node node,
            ConfigurationDigests.Snapshot own) {
        List<NodeReport> all = new ArrayList<>(answers.all());
        if (all.stream().noneMatch(report -> report.status().name().equals(clusterRpc.nodeName()))) {
            // A node that is starting or stopping can still say why it is not ready.
            all.add(report(own.summary(), all.isEmpty() && answers.silent().isEmpty()));
        }
        Set<String> present = new HashSet<>(answers.silent());
        all.forEach(report -> present.add(report.status().name()));

        silent.forEach(name -> all.add(NodeReport.unreachable(name, "notReady", "not responding")));

        for (String name : gone(node, present)) {
            String reason = HealthVerdict.isExcluded(name, ownFindings.get())
                    ? "excluded"
                    : "down, but still counts toward the quorum";
            all.add(NodeReport.unreachable(name, "gone", reason));
        }
        all.sort(Comparator.comparing(each -> each.status().name()));
        return all;
    }

    /**
     * Returns whether the cluster is known to have no quorum. A node that has not responded in time may only be busy,
     * and this node's lease proves that a quorum has existed within the last seconds.
     */
    static boolean isQuorumLost(List<NodeReport> nodes, List<String> silent, int quorum, boolean leaseHeld) {
        List<NodeStatus> members = nodes.stream()
                .map(NodeReport::status)
                .filter(node -> !node.state().equals("gone"))
                .toList();
        long mayServe = members.stream()
                .filter(node -> !node.state().equals("notReady") || silent.contains(node.name()))
                .count();
        return members.size() < quorum || !leaseHeld && mayServe < quorum;
    }

    /** Returns the reasons against stopping a node. */
    static List<String> stopBlockers(List<NodeReport> nodes, int quorum) {
        List<String> blockers = new ArrayList<>();
        for (NodeReport node : nodes) {
            if (!node.isReady()) {
                blockers.add("node " + node.status().name() + " is not ready");
            }
            String reason = node.stopBlocker();
            if (!reason.isEmpty() && !blockers.contains(reason)) {
                blockers.add(reason);
            }
        }
        return blockers.isEmpty() && nodes.size() <= quorum
                ? List.of("the other nodes would have no quorum")
                : blockers;
    }

    private List<Zone> describeZones() {
        return health.zones().zones().stream()
                .map(zone -> new Zone(zone.name(), zone.nodes(), zone.partitionsAtRisk(), zone.quorumAtRisk()))
                .toList();
    }

    /**
     * Returns the names of the nodes that have left but still count toward the cluster size. A node that never
     * responded to this node is listed by its incarnation.
     */
    private List<String> gone(@Nullable Node node, Set<String> present) {
        if (node == null) {
            return List.of();
        }
        NodeState state = node.state();
        int missing = state.membersExpected() - state.members().nodes().size();
        List<String> names = new ArrayList<>();
        List<Long> departed = state.members().departed();
        for (int i = departed.size() - 1; i >= 0 && names.size() < missing; i--) {
            String name = clusterRpc.name(departed.get(i));
            if (!present.contains(name) && !names.contains(name)) {
                names.add(name);
            }
        }
        return names;
    }
}
