package io.covey.server.integration;

import io.covey.broker.Node;
import io.covey.broker.declared.DeclaredGroup;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.config.Configuration;
import io.covey.config.Key;
import io.covey.config.SharedSubscriptionKeys.Declared;
import io.covey.deadletter.DeadLetterMonitor;
import io.covey.deadletter.DeadLetterQueueId.Owner;
import io.covey.server.settings.GroupReader;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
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
    private Configuration configuration;
    /** The longest retention in the files of the other nodes, by filter. */
    private Map<String, GroupRetention> ofPeers = Map.of();
    /** The configured groups with that retention, as last passed to the node. */
    private Map<String, GroupDeclaration> effective;
    /** The filters of the groups that have had a history in this process. */
    private final Set<String> hadHistory = new HashSet<>();

    private @Nullable Node node;

    /** Whether the current incarnation's first declarations are stored; null until the wait for them has begun. */
    private @Nullable AtomicBoolean stored;

    public NodeGroups(Configuration started) {
        configuration = started;
        configured = GroupReader.declarations(started);
        historyDisabled = GroupReader.historyDisabled(started);
        effective = withPeerRetention();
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
        incarnation.declareGroups(effective, historyDisabled);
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
        return () -> apply(now, changed, disabled);
    }

    /** Returns the retention of the groups that files declare, by filter. */
    synchronized Map<String, GroupRetention> fileRetention() {
        Map<String, GroupRetention> byFilter = new TreeMap<>();
        configured.forEach((filter, group) -> {
            if (!isOverridden(Declared.FILTER, group)) {
                byFilter.put(filter, GroupRetention.of(group));
            }
        });
        return byFilter;
    }

    /** Sets the longest retention of each group on the other nodes, which a shorter one in this file does not lower. */
    synchronized void usePeerRetention(Map<String, GroupRetention> longest) {
        ofPeers = longest;
        apply(configuration, configured, historyDisabled);
    }

    private Map<String, GroupDeclaration> withPeerRetention() {
        Map<String, GroupDeclaration> byFilter = new TreeMap<>();
        configured.forEach((filter, group) -> {
            GroupRetention own = GroupRetention.of(group);
            GroupRetention longest = own.orLonger(ofPeers.getOrDefault(filter, own));
            if (own.historySeconds() > 0) {
                hadHistory.add(filter);
            }
            // A file that has never mentioned the history leaves the stored one as it is.
            boolean setsHistory = hadHistory.contains(filter) || historyDisabled.contains(filter);
            GroupRetention kept = new GroupRetention(
                    (isOverridden(Declared.HISTORY, group) || !setsHistory ? own : longest).historySeconds(),
                    isOverridden(Declared.HISTORY_BYTES, group)
                            ? configuration.get(Declared.HISTORY_BYTES.named(group.name()))
                            : longest.historyBytes(),
                    (isOverridden(Declared.MAX_AGE, group) ? own : longest).ageSecondsMax());
            byFilter.put(filter, kept.applyTo(group));
        });
        return byFilter;
    }

    private boolean isOverridden(Key<?> key, GroupDeclaration group) {
        return Configuration.RUNTIME_OVERRIDE.equals(configuration.source(key.named(group.name())));
    }

    private synchronized void apply(Configuration now, Map<String, GroupDeclaration> changed, Set<String> disabled) {
        Map<String, GroupDeclaration> before = effective;
        Map<String, GroupDeclaration> configuredBefore = configured;
        Set<String> disabledBefore = historyDisabled;
        configuration = now;
        configured = changed;
        historyDisabled = disabled;
        effective = withPeerRetention();
        effective.forEach((filter, group) -> {
            GroupDeclaration own = changed.get(filter);
            if (!group.equals(own)
                    && !(group.equals(before.get(filter)) && Objects.equals(own, configuredBefore.get(filter)))) {
                LOG.info("keeping a group's longer history or max-age until no node has it; group={}", group.name());
            }
        });
        if (node != null && !(effective.equals(before) && disabled.equals(disabledBefore))) {
            node.declareGroups(effective, disabled);
            if (node.state().isConfigured() && !changed.isEmpty()) {
                watch(node, () -> {});
            }
        }
    }
}
