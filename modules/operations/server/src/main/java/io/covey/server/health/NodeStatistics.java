package io.covey.server.health;

import io.covey.broker.Node;
import io.covey.cluster.replication.ReplicaTransfers;
import io.covey.config.MqttKeys;
import io.covey.grid.RefusedMembers;
import io.covey.local.BucketMemoryTracker;
import io.covey.local.DeliveryMemory;
import io.covey.local.FailoverReserve;
import io.covey.observability.BrokerMetrics;
import io.covey.observability.Health;
import io.covey.observability.LoopLag;
import io.covey.observability.SystemStatus;
import io.covey.protocol.Message;
import io.covey.server.backend.Backend;
import io.covey.server.backend.RunningNode;
import io.covey.server.settings.ServerSettings;
import io.covey.wire.channel.ConnectionGate;
import io.covey.wire.loop.LoopTraffic;
import io.covey.wire.loop.VertxEventLoops;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Exposes the node's statistics as Prometheus metrics and as messages under $SYS. */
public final class NodeStatistics {
    private final ServerSettings settings;
    private final BrokerMetrics metrics;
    private final BucketMemoryTracker load;
    private final ConnectionGate gate;
    private final RunningNode running;
    private final Backend backend;
    private final SystemStatus status;
    private final int publishSeconds;
    private final long startedNanos = System.nanoTime();

    public NodeStatistics(
            ServerSettings settings,
            BrokerMetrics metrics,
            BucketMemoryTracker load,
            ConnectionGate gate,
            RunningNode running,
            Backend backend) {
        this.settings = settings;
        this.metrics = metrics;
        this.load = load;
        this.gate = gate;
        this.running = running;
        this.backend = backend;
        status = new SystemStatus(metrics);
        publishSeconds = settings.configuration().seconds(MqttKeys.SYS_TOPICS_INTERVAL);
    }

    /** Returns the time since startup began. */
    public long uptimeMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos);
    }

    /** Registers the process-wide metrics. */
    public void registerMetrics(Health health, ReadinessProbe readinessProbe) {
        metrics.addBuckets(load::owned, this::oldestQueuedSeconds, load::bytes, load.bytesMax());
        FailoverReserve reserve = load.reserve();
        metrics.addFailoverReserve(load::stateRatio, reserve::failoverBytes, reserve::bytes, reserve.bytesMax());
        DeliveryMemory delivery = load.delivery();
        metrics.addDelivery(delivery::bytes, delivery.bytesMax(), delivery::throttledBatches, delivery::throttledLoads);
        metrics.addListeners(gate::halfOpen, gate::outputBytes);
        metrics.addLink(backend::linkDropped);
        for (RefusedMembers.Reason reason : RefusedMembers.Reason.values()) {
            metrics.addRefusedNodes(reason.name().toLowerCase(Locale.ROOT), () -> backend.refusedNodes(reason));
        }
        metrics.addPartitions(settings.partitions(), backend::ownedPartitions, backend::underReplicatedPartitions);
        for (ReplicaTransfers.Kind kind : ReplicaTransfers.Kind.values()) {
            metrics.addReplicasReceived(kind.name().toLowerCase(Locale.ROOT), () -> backend.replicasReceived(kind));
        }
        metrics.addTails(backend::tailBytes);
        metrics.addCluster(running::members, running::membersNeeded, running::routes);
        metrics.addHealth(health);
        metrics.addSelfTestDelay(readinessProbe::silentSeconds);
        metrics.lookUpSessionsIn(running);
    }

    /** Registers the traffic and lag metrics of the event loops. */
    public void registerMetrics(VertxEventLoops deployed) {
        for (int shard = 0; shard < settings.shards(); shard++) {
            LoopTraffic traffic = deployed.traffic(shard);
            metrics.addTraffic(
                    traffic::packetsReceived, traffic::packetsSent, traffic::bytesReceived, traffic::bytesSent);
            LoopLag.watch(deployed.loops().get(shard), shard, metrics);
            LoopLag.watchOverload(deployed.eventLoops().get(shard).load()::overloadSeconds, shard, metrics);
        }
    }

    /** Starts publishing the $SYS messages periodically, if they are enabled. */
    public void startPublishing(Vertx vertx) {
        if (publishSeconds > 0) {
            vertx.setPeriodic(TimeUnit.SECONDS.toMillis(publishSeconds), timer -> publish());
        }
    }

    /** Exchanges statistics with the other nodes, then publishes the $SYS messages. */
    public void publish() {
        Node current = running.node();
        if (publishSeconds > 0 && current != null && !running.isStopping()) {
            current.exchangeStatistics(status.statistics(), members -> {
                List<Message> messages =
                        status.messages(members, uptimeMillis(), backend.clock().millis());
                metrics.traffic().recordSystem(messages);
                current.publishSystemTopics(messages);
            });
        }
    }

    private double oldestQueuedSeconds() {
        long at = load.oldestQueuedAtMillis();
        return at < 0 ? 0 : Math.max(0, backend.clock().millis() - at) / 1_000.0;
    }
}
