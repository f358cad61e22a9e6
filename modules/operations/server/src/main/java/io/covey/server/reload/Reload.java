package io.covey.server.reload;

import ch.qos.logback.classic.Level;
import io.covey.admin.Overrides;
import io.covey.config.AccessKeys;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import io.covey.config.NodeKeys;
import io.covey.management.admin.ChangeGuard;
import io.covey.management.admin.RunningSettings;
import io.covey.management.retention.RetentionKeys;
import io.covey.reload.FileChecksum;
import io.covey.reload.PreparedChange;
import io.covey.reload.ReloadScope;
import io.covey.server.settings.Drill;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies reloadable settings to a running node, on SIGHUP (sent by {@code systemctl reload} and log rotation) or
 * through the management port. Changes to other keys need a restart, and are listed in a log message.
 */
public final class Reload implements Runnable, RunningSettings {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.Reload");
    private static final List<Key<?>> RULES =
            List.of(AccessKeys.RULES, AccessKeys.FILE, AccessKeys.OPEN_EVENTS, AccessKeys.ALLOW_WITHOUT_RULES);

    private final Function<Map<String, String>, Configuration> source;
    private final Reloadable target;
    private final boolean isDrill;

    /** The keys whose files no component watches, so that {@link #pollFiles} does. */
    private static final Pattern POLLED_FILE = Pattern.compile(
            "schemas\\..*\\.descriptor-file|cluster\\.event-bus\\..*-file|(sinks|sources)\\.[^.]+\\.properties-file");

    /** The active values of the ACL keys. */
    private final Map<String, String> activeRules = new HashMap<>();

    private List<String> appliedFiles;

    /** The runtime overrides that the cluster stores. */
    private Map<String, String> stored = Map.of();

    /** The runtime overrides that were set while the store was unreachable. They precede the stored ones. */
    private Map<String, String> changes = Map.of();

    /** The configuration that was applied last, with the new values of the keys that need a restart. */
    private Configuration loaded;

    private volatile Configuration effective;
    private volatile List<String> restartRequired = List.of();
    private List<String> changedStartupFiles = List.of();

    /** The listeners of {@link #loaded} that did not open. Only a reload tries them again. */
    private List<String> failedListeners = List.of();

    private volatile List<String> hiddenKeys = List.of();

    /** The node to which changed settings are applied. */
    public interface Reloadable {
        /** Reloads the user files and the certificates. */
        void reloadUsers();

        /** Throws a {@link ConfigurationException} if a file with users, keys or certificates is invalid. */
        void checkUsers();

        /** Applies the bridge settings, or throws a {@link ConfigurationException}. */
        void reconfigureBridges(Configuration now);

        /** Validates sinks and sources, and returns the action that applies them, or throws a {@link ConfigurationException}. */
        Runnable prepareSinks(Configuration now);

        /** Throws a {@link ConfigurationException} for a new error in a sink that is only a warning at startup. */
        default void checkSinkChange(Configuration now) {}

        /** Throws a {@link ConfigurationException} if a change would delete stored messages. */
        default void requireNoLoss(Configuration before, Configuration after) {}

        /** Compiles the validations and returns the action that applies them, or throws a {@link ConfigurationException}. */
        Runnable prepareValidations(Configuration now);

        /** Validates the declared groups and returns the action that applies them, or throws a {@link ConfigurationException}. */
        default Runnable prepareGroups(Configuration now) {
            return () -> {};
        }

        /**
         * Prepares the log, authentication, listeners and cluster credentials, or throws a {@link ConfigurationException}.
         *
         * @param applicable the wanted configuration, with the running values of the keys that need a restart
         */
        default PreparedChange prepareNode(Configuration wanted, Configuration applicable) {
            return PreparedChange.NONE;
        }

        /** Returns the listeners of the applied configuration that could not be opened. */
        default List<String> failedListeners() {
            return List.of();
        }

        /** Returns the keys whose files have changed, but are read only at startup. */
        default List<String> changedStartupFiles() {
            return List.of();
        }

        /** Applies the ACL rules, or throws a {@link ConfigurationException}. */
        void changeRules(Configuration now);

        /** Applies the limits to queues and to new connections. */
        void changeLimits(Configuration now);
    }

    /**
     * @param source reads the configuration file again, with the given overrides on top
     * @param started the configuration that the node started with
     */
    public Reload(Function<Map<String, String>, Configuration> source, Reloadable target, Configuration started) {
        this.source = source;
        this.target = target;
        this.effective = started;
        this.isDrill = started.get(NodeKeys.DRILL);
        this.loaded = started;
        this.appliedFiles = checksums(started);
        RULES.forEach(key -> activeRules.put(key.name(), ruleSetting(started, key)));
        setLevel(started);
    }

    /** An empty list of rules differs from none. */
    private static String ruleSetting(Configuration configuration, Key<?> key) {
        return configuration.isSet(key) + configuration.text(key);
    }

    private static void setLevel(Configuration configuration) {
        ch.qos.logback.classic.Logger all =
                (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        all.setLevel(Level.toLevel(configuration.get(NodeKeys.LOG_LEVEL)));
    }

    /** Handles SIGHUP. */
    @Override
    public void run() {
        LOG.info("SIGHUP: reloading users and reloadable settings");
        try {
            reload();
        } catch (ConfigurationException invalid) {
            LOG.debug("reload after SIGHUP failed", invalid); // reload() has already logged a warning
        }
    }

    /** Reloads without a confirmation. */
    public List<String> reload() {
        return reload(ChangeGuard.UNCONFIRMED);
    }

    @Override
    public synchronized List<String> reload(String confirmed) {
        try {
            target.reloadUsers();
            changedStartupFiles = target.changedStartupFiles();
            Configuration now = load(source, stored, changes, Set.of());
            checkSinkChange(now);
            Configuration applicable = ReloadScope.of(effective, now).applicable();
            if (!RetentionKeys.fingerprint(applicable).equals(confirmed)) {
                target.prepareGroups(applicable); // reports an invalid group as such
                target.requireNoLoss(effective, applicable);
            }
            // The watcher of access.file waits until the file is stable, and reports errors only to the log.
            apply(now, !now.get(AccessKeys.FILE).isEmpty());
            failedListeners = target.failedListeners();
            effective = withoutFailedListeners(effective); // so that a corrected address counts as a new listener
        } catch (ConfigurationException invalid) {
            throw logged(new ConfigurationException(invalid.getMessage() + "; the previous version stays in effect"));
        }
        findHiddenKeys(key -> true);
        List<String> later = restartRequired;
        if (!later.isEmpty()) {
            LOG.warn("changed settings require a restart; keys={}", String.join(", ", later));
        }
        try {
            target.checkUsers();
        } catch (ConfigurationException invalid) {
            throw logged(new PartialReloadException(invalid.getMessage()
                    + "; everything else was reloaded, but here the previous version stays in effect"));
        }
        return later;
    }

    private static ConfigurationException logged(ConfigurationException failure) {
        LOG.warn("reload failed: {}", failure.getMessage());
        return failure;
    }

    /**
     * Applies changed descriptors, Kafka properties and event bus certificates, without reading the configuration file.
     * Blocks.
     *
     * @throws ConfigurationException if one is invalid; the next call retries
     */
    public synchronized void pollFiles() {
        if (!checksums(effective).equals(appliedFiles)) {
            apply(withoutFailedListeners(loaded), false);
        }
    }

    private static List<String> checksums(Configuration configuration) {
        return configuration.keys().stream()
                .filter(POLLED_FILE.asMatchPredicate())
                .map(key -> FileChecksum.of(configuration.text(key)))
                .toList();
    }

    private Configuration withOverrides(Map<String, String> overrides) {
        return withoutFailedListeners(loaded.withOverrides(overrides));
    }

    private Configuration withoutFailedListeners(Configuration configuration) {
        Configuration rest = configuration;
        for (String listener : failedListeners) {
            rest = rest.without("listeners." + listener);
        }
        return rest;
    }

    private void checkSinkChange(Configuration wanted) {
        target.checkSinkChange(ReloadScope.of(effective, wanted).applicable());
    }

    /** Applies all keys that need no restart, or none. No component sees the new value of any other key. */
    private void apply(Configuration wanted, boolean rereadRules) {
        Configuration before = effective;
        ReloadScope next = ReloadScope.of(before, wanted);
        Configuration now = next.applicable();
        List<String> files = checksums(now);
        Runnable applyValidations = target.prepareValidations(now);
        Runnable applyGroups = target.prepareGroups(now);
        Runnable applySinks = target.prepareSinks(now);
        PreparedChange node = target.prepareNode(wanted, now);
        try {
            target.reconfigureBridges(now);
            useOrRevert(now, before, rereadRules);
        } catch (ConfigurationException invalid) {
            node.discard();
            throw invalid;
        }
        applyValidations.run();
        applyGroups.run();
        applySinks.run(); // only now, because a rule that was removed for a moment would have missed messages
        node.apply(); // last, so that the clients of a new listener meet the new rules

        loaded = wanted;
        restartRequired = Stream.concat(next.restartRequired().stream(), changedStartupFiles.stream())
                .distinct()
                .toList();
        appliedFiles = files;
    }

    private void useOrRevert(Configuration now, Configuration before, boolean rereadRules) {
        try {
            use(now, rereadRules);
        } catch (ConfigurationException invalid) {
            target.reconfigureBridges(before);
            use(before, false);
            throw invalid;
        }
    }

    /**
     * Applies everything except bridges and sinks. The ACL rules come first, because only they can fail, and messages
     * that a lowered queue limit has dropped cannot be restored.
     */
    private void use(Configuration now, boolean rereadRules) {
        if (rereadRules || RULES.stream().anyMatch(key -> !ruleSetting(now, key).equals(activeRules.get(key.name())))) {
            target.changeRules(now);
            RULES.forEach(key -> activeRules.put(key.name(), ruleSetting(now, key)));
            LOG.info("ACL rules reloaded");
        }
        setLevel(now);
        target.changeLimits(now);
        effective = now;
    }

    @Override
    public Configuration effective() {
        return effective;
    }

    @Override
    public synchronized Configuration preview(Map<String, String> values) {
        Map<String, String> all = new TreeMap<>(changes);
        all.putAll(values);
        Configuration now = load(this::withOverrides, stored, all, values.keySet());
        requireChangeable(values.keySet());
        return ReloadScope.of(effective, now).applicable();
    }

    @Override
    public synchronized ReloadScope preview(Overrides.Edit edit, boolean reloads) {
        if (!reloads && edit.keys().isEmpty()) {
            return new ReloadScope(effective, restartRequired);
        }
        Map<String, String> ofCluster = new TreeMap<>(stored);
        ofCluster.keySet().removeAll(edit.reset());
        ofCluster.putAll(edit.set());
        Map<String, String> ofNode = new TreeMap<>(changes);
        edit.keys().forEach(ofNode::remove);
        Configuration now = load(
                reloads ? source : this::withOverrides,
                ofCluster,
                ofNode,
                edit.restores() ? Set.of() : edit.set().keySet());
        requireChangeable(edit.set().keySet());
        return ReloadScope.of(effective, now);
    }

    @Override
    public synchronized void change(Map<String, String> values) {
        Map<String, String> all = new TreeMap<>(changes);
        all.putAll(values);
        Configuration now = load(this::withOverrides, stored, all, values.keySet());
        requireChangeable(values.keySet());
        checkSinkChange(now);
        apply(now, false);
        changes = all;
        findHiddenKeys(values::containsKey);
        LOG.info("runtime override, lost on restart: {}", String.join(", ", values.keySet()));
    }

    /**
     * Replaces the overrides that the cluster stores. If any is invalid, none is applied.
     *
     * @param requested the keys that an operator is setting now
     */
    public synchronized void applyStored(Map<String, String> values, Set<String> requested) {
        Set<String> changed = new TreeSet<>(stored.keySet());
        changed.addAll(values.keySet());
        changed.removeIf(key -> Objects.equals(stored.get(key), values.get(key)));
        Map<String, String> remaining = new TreeMap<>(changes);
        remaining.keySet().removeAll(changed);
        Configuration now = load(this::withOverrides, values, remaining, requested);
        requireChangeable(values.keySet());
        if (!requested.isEmpty()) {
            checkSinkChange(now);
        }
        apply(now, false);
        stored = Map.copyOf(values);
        changes = remaining;
        LOG.info("applied the cluster's runtime overrides; changed={}", String.join(",", changed));
        findHiddenKeys(changed::contains);
    }

    @Override
    public List<String> restartRequired() {
        return restartRequired;
    }

    @Override
    public List<String> hiddenKeys() {
        return hiddenKeys;
    }

    /** Compares the overrides with the values that are configured explicitly, and logs those that match the filter. */
    private void findHiddenKeys(Predicate<String> isLogged) {
        Configuration now = effective;
        List<String> hidden = new ArrayList<>(now.keys());
        hidden.removeIf(key -> !Configuration.RUNTIME_OVERRIDE.equals(now.source(key)));
        if (!hidden.isEmpty()) {
            try {
                Configuration configured = loaded.withOverrides(Map.of());
                hidden.removeIf(
                        key -> !configured.isSet(key) || configured.text(key).equals(now.text(key)));
                hidden.stream().filter(isLogged).forEach(key -> logHidden(key, configured, now));
            } catch (ConfigurationException invalid) {
                LOG.warn("the configuration is invalid without its runtime overrides: {}", invalid.getMessage());
            }
        }
        hiddenKeys = List.copyOf(hidden);
    }

    private static void logHidden(String key, Configuration configured, Configuration now) {
        LOG.warn(
                "a runtime override hides a configured value; key={} source={}{}; remove it with `covey configuration"
                        + " --reset {}`",
                key,
                configured.source(key),
                key.equals(AccessKeys.RULES.name()) // may be thousands of lines
                        ? ""
                        : " configured=" + configured.shown(key) + " effective=" + now.shown(key),
                key);
    }

    /** @param from loads the sources of the configuration, with the given overrides on top */
    private Configuration load(
            Function<Map<String, String>, Configuration> from,
            Map<String, String> ofCluster,
            Map<String, String> ofNode,
            Set<String> requested) {
        Map<String, String> all = new TreeMap<>(ofCluster);
        all.putAll(ofNode);
        Set<String> orphans = OrphanedOverrides.find(all, requested, () -> from.apply(Map.of()));
        if (!orphans.isEmpty()) {
            LOG.warn(
                    "ignoring the overrides of bridges, sinks, groups or validations that are not configured; keys={}; remove"
                            + " them with `covey configuration --reset KEY`",
                    String.join(",", orphans));
            all.keySet().removeAll(orphans);
        }
        Configuration wanted = from.apply(all);
        return isDrill ? Drill.isolate(wanted) : wanted;
    }

    private static void requireChangeable(Set<String> keys) {
        for (String key : keys) {
            if (!Configuration.isChangeable(key)) {
                throw new ConfigurationException(
                        key + ": this key cannot be changed at runtime; set it in the configuration file and "
                                + (Configuration.isReloadable(key) ? "run `covey reload`" : "restart the node"));
            }
        }
    }
}
