package io.covey.server.reload;

import io.covey.config.Configuration;
import io.covey.config.OptionSection;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Finds the overrides of bridges, sinks, groups, sources and validations that the configuration file has lost. Such an
 * override, for example that of a sink that was once paused, is incomplete by itself and would keep the node from
 * starting.
 */
final class OrphanedOverrides {
    private OrphanedOverrides() {}

    /**
     * Returns the orphaned keys.
     *
     * @param requested the keys that an operator is setting now. Their entries are not orphans, so that a misspelled
     *     name is an error
     * @param files loads the configuration without overrides
     */
    static Set<String> find(Map<String, String> overrides, Set<String> requested, Supplier<Configuration> files) {
        Set<String> orphans = new TreeSet<>();
        for (String key : overrides.keySet()) {
            String entry = Configuration.entryOf(key) + ".";
            if (!isComplete(
                            entry,
                            name -> overrides.getOrDefault(entry + name, "").strip())
                    && requested.stream().noneMatch(each -> each.startsWith(entry))) {
                orphans.add(key);
            }
        }
        if (!orphans.isEmpty()) {
            Set<String> configured = files.get().keys(); // has every key of each entry, except options
            orphans.removeIf(key ->
                    configured.contains(OptionSection.isOption(key) ? Configuration.entryOf(key) + ".type" : key));
        }
        return orphans;
    }

    /** Returns whether the overrides define an entry without any file. */
    private static boolean isComplete(String entry, UnaryOperator<String> valueOf) {
        Predicate<String> has = name -> !valueOf.apply(name).isEmpty();
        if (entry.startsWith("bridges.")) {
            return has.test("address") && has.test("topics");
        }
        if (entry.startsWith("groups.")) {
            return has.test("filter");
        }
        if (entry.startsWith("validations.")) {
            return has.test("topics") && (has.test("schema") || has.test("schema-file") || has.test("condition"));
        }
        if (entry.startsWith("sources.")) {
            return has.test("servers") && has.test("topic") && (has.test("sql") || has.test("topics"));
        }
        if (!entry.startsWith("sinks.")) {
            return true;
        }
        boolean hasTarget = switch (valueOf.apply("type").toLowerCase(Locale.ROOT)) {
            case "" -> has.test("url") && !valueOf.apply("url").startsWith("jdbc:"); // the default type is http
            case "http" -> has.test("url");
            case "sql" -> has.test("url") && has.test("statement");
            case "kafka" -> has.test("servers") && has.test("topic");
            case "plugin" -> has.test("plugin");
            case "republish" -> has.test("topic");
            default -> true; // validation reports it
        };
        return hasTarget && (has.test("sql") || has.test("topics"));
    }
}
