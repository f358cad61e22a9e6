package io.covey.server.integration;

import io.covey.broker.Node;
import io.covey.broker.declared.DeclaredGroup;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.config.Configuration;
import io.covey.deadletter.DeadLetterMonitor;
import io.covey.deadletter.DeadLetterQueueId.Owner;
import io.covey.server.settings.GroupReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the configured declarations of groups to each incarnation of the node. Thread-safe. */
public final class NodeGroups {

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.NodeGroups");

    /** An unavailable partition must not keep the node from serving the others. */
    private static final int STORE_MILLIS_MAX = 10_000;

    private Map<String, GroupDeclaration> configured;
    private Set<String> historyDisabled;
    private @Nullable Node node;

    /** Whether the current incarnation's first declarations are stored; null until the wait for them has begun. */
    private @Nullable AtomicBoolean stored;

    public NodeGroups(Configuration started) {
        configured = GroupReader.declarations(started);
        historyDisabled = GroupReader.historyDisabled(started);
    }

    /** Returns the configured declarations by {@code $share/name/filter}. */
    public synchronized Map<String, GroupDeclaration> configured() {
        return configured;
    }

    /** Returns the declared groups of the cluster as this node has last measured them. */
    public synchronized List<DeclaredGroup> measured() {
        return node == null ? List.of() : node.declaredGroups().latest();
    }

    /** Reports the dead letters of the measured groups. Their buckets enforce the declared limits. */
    public void reportTo(DeadLetterMonitor monitor) {
        Map<String, Long> limits = new HashMap<>();
        Map<String, Long> sizes = new HashMap<>();
        for (DeclaredGroup group : measured()) {
            GroupDeclaration.Retries retries = group.declaration().retries();
            if (retries != null) {
                limits.put(group.name(), retries.deadLetterBytesMax());
                sizes.put(group.name(), group.measured().deadLetterBytes());
            }
        }
        monitor.configure(Owner.GROUPS, limits);
        sizes.forEach((name, bytes) -> monitor.measure(Owner.GROUPS, name, bytes));
    }

    /** Switches to a new incarnation. */
    public synchronized void attach(Node incarnation) {
        node = incarnation;
        stored = null;
        incarnation.declaredGroups().warnWith(LOG::warn);
        incarnation.declareGroups(configured, historyDisabled);
    }

    /**
     * Returns whether the listeners may open, so that no acknowledged message passes a group before it exists. Call it
     * repeatedly, once the node has the cluster's runtime overrides.
     */
    public synchronized boolean isReady() {
        if (configured.isEmpty() || node == null) {
            return true;
        }
        if (stored == null) {
            AtomicBoolean done = new AtomicBoolean();
            stored = done;
            watch(node, () -> done.set(true));
        }
        return stored.get();
    }

    private void watch(Node incarnation, Runnable done) {
        incarnation.declaredGroups().whenStored(STORE_MILLIS_MAX, missing -> {
            if (!missing.isEmpty()) {
                LOG.warn(
                        "declarations of groups are not stored yet, retrying; groups={}; their partitions are"
                                + " unavailable or full",
                        missing);
            }
            done.run();
        });
    }

    /** Validates the groups of a reloaded configuration, and returns the action that applies them. */
    public Runnable prepare(Configuration now) {
        Map<String, GroupDeclaration> changed = GroupReader.declarations(now);
        Set<String> disabled = GroupReader.historyDisabled(now);
        return () -> apply(changed, disabled);
    }

    private synchronized void apply(Map<String, GroupDeclaration> changed, Set<String> disabled) {
        if (changed.equals(configured) && disabled.equals(historyDisabled)) {
            return;
        }
        configured = changed;
        historyDisabled = disabled;
        if (node != null) {
            node.declareGroups(changed, disabled);
            if (node.state().isConfigured() && !changed.isEmpty()) {
                watch(node, () -> {});
            }
        }
    }
}
