package io.covey.server.reload;

import io.covey.broker.Node;
import io.covey.broker.spi.NodeSettings;
import io.covey.bucket.model.BucketLimits;
import io.covey.config.ClusterKeys;
import io.covey.config.Configuration;
import io.covey.config.MqttKeys;
import io.covey.local.BucketMemoryTracker;
import io.covey.server.backend.RunningNode;
import io.covey.server.settings.LimitReader;
import io.covey.server.settings.ServerSettings;
import io.covey.server.settings.TenantReader;
import io.covey.wire.channel.ConnectionGate;

/** Applies the reloadable limits to the listeners, the shards and the owned buckets. Thread-safe. */
public final class ActiveLimits {
    private final ServerSettings started;
    private final ConnectionGate gate;
    private final BucketMemoryTracker buckets;
    private final RunningNode running;
    private volatile Configuration configuration;
    private volatile NodeSettings node;

    public ActiveLimits(ServerSettings started, ConnectionGate gate, BucketMemoryTracker buckets, RunningNode running) {
        this.started = started;
        this.gate = gate;
        this.buckets = buckets;
        this.running = running;
        configuration = started.configuration();
        node = started.node();
        buckets.setLimits(started.buckets(), LimitReader.evicts(configuration));
    }

    /** Returns the settings for a new incarnation. */
    public NodeSettings node() {
        return node;
    }

    /** Returns the active value of a limit, which differs from the configured one if it is derived or was reloaded. */
    public long value(String key) {
        return switch (key) {
            case "mqtt.memory-limit" -> started.bucketMemoryBytes();
            case "mqtt.bucket.bytes" -> started.buckets().bucketBytesMax();
            case "mqtt.output-bytes" -> started.connections().outputBytesMax();
            case "mqtt.message-expiry.max" -> node.session().expiry().messageSecondsMax();
            default -> (Configuration.isChangeable(key) ? configuration : started.configuration()).number(key);
        };
    }

    /** Applies the queue limits to all persistent sessions, and the other limits to new connections. */
    public void change(Configuration now) {
        BucketLimits limits =
                LimitReader.withQueueLimits(started.buckets(), now, LimitReader.spills(started.configuration()));
        NodeSettings changed = started.node()
                .with(LimitReader.session(now))
                .with(new NodeSettings.QueueSettings(limits.queueMessagesMax(), limits.queueBytesMax()));
        gate.limit(LimitReader.connections(now), LimitReader.clients(now));
        gate.limitPackets(now.get(MqttKeys.MAX_PACKET_SIZE));
        buckets.setLimits(limits, LimitReader.evicts(now));
        buckets.limitExpiry(changed.session().expiry().sessionSecondsMax());
        started.auth().tenancy().change(now);
        configuration = now;
        node = changed;
        Node current = running.node();
        if (current != null) {
            current.limitSessions(changed.session());
            current.limitQueues(changed.queue());
            limitTenants(current);
        }
    }

    /** Applies the quotas to an incarnation. Without tenants, it measures nothing. */
    public synchronized void limitTenants(Node incarnation) {
        if (started.auth().tenancy().isEnabled()) {
            incarnation.limitTenants(TenantReader.quotas(configuration));
        }
    }

    /** Returns the active value of {@code cluster.exclude-degraded}. */
    public boolean excludesDegraded() {
        return configuration.get(ClusterKeys.EXCLUDE_DEGRADED);
    }
}
