package io.covey.admin;

import io.covey.config.ConfigurationException;
import io.covey.config.MemoryLimits;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The configuration keys that the cluster overrides, including ACL rules, bridges and sinks. Methods that change
 * anything must run in {@link Administration#run}.
 */
public final class Overrides {
    /** How the problem of a node begins if the overrides are invalid there. */
    public static final String REJECTED = "cannot apply the runtime overrides: ";

    private static final Logger LOG = LoggerFactory.getLogger(Overrides.class);
    private static final String VALUE = "value";

    private final AdminStore store;
    private final Administration.Node node;
    private Map<String, String> applied = Map.of();
    private volatile String problem = "";

    Overrides(AdminStore store, Administration.Node node) {
        this.store = store;
        this.node = node;
    }

    /** Returns the stored overrides by key. Secrets are not masked. */
    public Map<String, String> stored() {
        Map<String, String> values = new TreeMap<>();
        store.records(RecordKind.SETTING)
                .forEach((key, record) ->
                        values.put(key, RecordCache.json(record).getString(VALUE)));
        return values;
    }

    /** Returns the keys of the stored overrides of a key or a section. */
    public Set<String> storedKeys(String keyOrSection) {
        return stored().keySet().stream()
                .filter(key -> key.equals(keyOrSection) || key.startsWith(keyOrSection + "."))
                .collect(Collectors.toSet());
    }

    /** Returns why this node cannot apply the stored overrides, or the empty string. */
    public String problem() {
        return problem;
    }

    /** Applies the stored overrides if this node has others. A failure is retried, since it may be a missing file. */
    void reconcile() {
        try {
            apply(stored(), Set.of());
            problem = "";
        } catch (ConfigurationException invalid) {
            String why = REJECTED + invalid.getMessage();
            if (!why.equals(problem)) {
                LOG.error("{}; correct this node's files, or run `covey configuration --reset KEY`", why);
            }
            problem = why;
        }
    }

    private void apply(Map<String, String> values, Set<String> requested) {
        if (!values.equals(applied)) {
            node.applyOverrides(values, requested);
            applied = values;
        }
    }

    /**
     * A change of overrides: the keys to set with their values, and the keys to reset.
     *
     * @param restores whether the values were stored before, and so may belong to a bridge or sink that has been removed
     */
    public record Edit(Map<String, String> set, Set<String> reset, boolean restores) {
        /** Creates a change that an operator has requested. */
        public Edit(Map<String, String> set, Set<String> reset) {
            this(set, reset, false);
        }

        /** Returns all affected keys, sorted. */
        public List<String> keys() {
            return Stream.concat(set.keySet().stream(), reset.stream()).sorted().toList();
        }
    }

    /** Throws a {@link ConfigurationException} if this node's heap is too small for the result of an edit. */
    public void requireCapacity(Edit edit) {
        if (edit.set.size() == 1 && edit.set.keySet().iterator().next().matches(".*\\.(paused|suspended|deleted)")) {
            return; // an operator needs these during an incident
        }
        Map<String, String> before = stored();
        Map<String, String> after = new TreeMap<>(before);
        after.keySet().removeAll(edit.reset);
        after.putAll(edit.set);
        MemoryLimits.checkOverrides(before, after, Runtime.getRuntime().maxMemory());
    }

    /**
     * Stores overrides, after this node has applied them.
     *
     * @return the edit that reverts this one
     * @throws ConfigurationException if the resulting configuration is invalid
     */
    public Edit change(Edit edit) {
        if (!edit.restores) {
            requireCapacity(edit);
        }
        Map<String, String> values = stored();
        Edit undo = new Edit(new TreeMap<>(), new TreeSet<>(), true);
        List<Change> records = new ArrayList<>();
        for (String key : edit.keys()) {
            String value = edit.set.get(key);
            String before = value == null ? values.remove(key) : values.put(key, value);
            if (before == null) {
                undo.reset.add(key);
            } else {
                undo.set.put(key, before);
            }
            records.add(
                    value == null
                            ? Change.delete(RecordKind.SETTING, key)
                            : Change.put(RecordKind.SETTING, key, new JsonObject().put(VALUE, value)));
        }
        // If several overrides are invalid here, it must be possible to reset them one by one.
        boolean repairs = !problem.isEmpty() && edit.set.isEmpty();
        try {
            if (!repairs) {
                apply(values, edit.restores ? Set.of() : edit.set.keySet());
            }
            store.write(records);
        } finally {
            reconcile(); // reverts this node if the write has failed
        }
        return undo;
    }
}
