package io.covey.bridge.settings;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The changes to the bridges after a configuration reload.
 *
 * @param all the current bridges; unchanged ones keep their old settings objects, which hold the reloaded file contents
 * @param added the names of new bridges
 * @param changed the names of bridges with changed settings
 * @param removed the names of removed or disabled bridges
 */
public record BridgeChanges(List<BridgeSettings> all, List<String> added, List<String> changed, List<String> removed) {
    /** Compares the running bridges with those of a reloaded configuration. */
    public static BridgeChanges between(List<BridgeSettings> before, List<BridgeSettings> now) {
        Map<String, BridgeSettings> known =
                before.stream().collect(Collectors.toMap(BridgeSettings::name, Function.identity()));
        List<BridgeSettings> all = new ArrayList<>();
        List<String> added = new ArrayList<>();
        List<String> changed = new ArrayList<>();
        for (BridgeSettings bridge : now) {
            BridgeSettings old = known.remove(bridge.name());
            if (old == null) {
                added.add(bridge.name());
            } else if (!old.equals(bridge)) {
                changed.add(bridge.name());
            }
            all.add(old != null && old.equals(bridge) ? old : bridge);
        }
        List<String> removed = before.stream()
                .map(BridgeSettings::name)
                .filter(known::containsKey)
                .toList();
        return new BridgeChanges(List.copyOf(all), List.copyOf(added), List.copyOf(changed), removed);
    }

    public boolean isEmpty() {
        return added.isEmpty() && changed.isEmpty() && removed.isEmpty();
    }

    /** Formats the changes for the log. */
    @Override
    public String toString() {
        return "added=" + added + " changed=" + changed + " removed=" + removed;
    }
}
