package io.covey.server.reload;

import io.covey.config.Configuration;
import io.covey.management.retention.RetentionKeys;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The settings that a node has applied last, as far as a later start must compare its file with them (ADR 0053).
 *
 * @param limits see {@link RetentionKeys#deletingLimits}
 * @param targets see {@link RetentionKeys#targets}; includes those of the removed sinks and bridges
 * @param removed their sections, oldest first
 */
record RetentionRecord(Map<String, Long> limits, Map<String, String> targets, List<String> removed) {
    private static final int REMOVED_MAX = 256;

    /** Decodes a record. The empty string yields one without entries. */
    static RetentionRecord decode(String text) {
        Map<String, Long> limits = new TreeMap<>();
        Map<String, String> targets = new TreeMap<>();
        if (text.isEmpty()) {
            return new RetentionRecord(limits, targets, List.of());
        }
        JsonObject json = new JsonObject(text);
        json.getJsonObject("limits").forEach(each -> limits.put(each.getKey(), ((Number) each.getValue()).longValue()));
        json.getJsonObject("targets").forEach(each -> targets.put(each.getKey(), (String) each.getValue()));
        return new RetentionRecord(
                limits,
                targets,
                json.getJsonArray("removed").stream().map(String.class::cast).toList());
    }

    String encode() {
        return JsonObject.of(
                        "limits", new JsonObject(new TreeMap<String, Object>(limits)),
                        "targets", new JsonObject(new TreeMap<String, Object>(targets)),
                        "removed", new JsonArray(removed))
                .encode();
    }

    /**
     * Returns the former values of the limits that a configuration lowers. Data without a record come from an earlier
     * format version. Their limits are unknown, and a queue's size does not reveal them: it may exceed its limit.
     */
    static Map<String, String> lowered(String stored, Configuration now) {
        return stored.isEmpty()
                ? Map.of()
                : RetentionKeys.lowered(decode(stored).limits(), RetentionKeys.deletingLimits(now));
    }

    /** Returns the record after a node has applied a configuration. */
    RetentionRecord after(Configuration applied) {
        Map<String, String> current = RetentionKeys.targets(applied);
        List<String> gone = new ArrayList<>(removed);
        targets.keySet().stream().filter(section -> !removed.contains(section)).forEach(gone::add);
        gone.removeIf(current::containsKey);
        List<String> newest = List.copyOf(gone.subList(Math.max(0, gone.size() - REMOVED_MAX), gone.size()));
        Map<String, String> all = new TreeMap<>(targets);
        all.keySet().retainAll(newest);
        all.putAll(current);
        return new RetentionRecord(RetentionKeys.deletingLimits(applied), all, newest);
    }
}
