package io.covey.auth;

import io.covey.access.ShadowedRules;
import io.covey.config.AccessKeys;
import io.covey.config.Configuration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Detects the changes of ACL rules after which clients may do more than before. */
public final class AccessWidening {
    private AccessWidening() {}

    /**
     * Returns warnings if deny rules were removed or moved behind an allow rule, or if a new rule is shadowed.
     *
     * @param owner names the list of rules, such as "the role 'meter'"
     */
    public static List<String> ofRules(String owner, List<String> before, List<String> after) {
        List<String> warnings = new ArrayList<>(ofRemoval(owner, before, after));
        warnings.addAll(ofOrder(owner, before, after));
        warnings.addAll(ShadowedRules.warnings(before, after));
        return warnings;
    }

    private static boolean isDeny(String rule) {
        return rule.toLowerCase(Locale.ROOT).startsWith("deny");
    }

    /** Finds an allow rule that has overtaken a deny rule. The first match decides, so duplicates do not count. */
    private static List<String> ofOrder(String owner, List<String> before, List<String> after) {
        Map<String, Integer> positions = new HashMap<>();
        for (int i = 0; i < before.size(); i++) {
            positions.putIfAbsent(before.get(i), i);
        }
        int latestAllow = -1;
        for (String rule : after) {
            Integer position = positions.remove(rule);
            if (position != null && !isDeny(rule)) {
                latestAllow = Math.max(latestAllow, position);
            } else if (position != null && position < latestAllow) {
                return List.of(owner + " now has '" + before.get(latestAllow) + "' before '" + rule
                        + "', so clients may gain access");
            }
        }
        return List.of();
    }

    private static List<String> ofRemoval(String owner, List<String> before, List<String> after) {
        Set<String> kept = Set.copyOf(after);
        List<String> removed = before.stream()
                .filter(rule -> isDeny(rule) && !kept.contains(rule))
                .toList();
        if (removed.isEmpty()) {
            return List.of();
        }
        return List.of(owner + " no longer has the rule '" + removed.get(0) + "'"
                + (removed.size() > 1 ? " and " + (removed.size() - 1) + " more deny rules" : "")
                + ", so clients may gain access");
    }

    /** Returns the warnings for a change of the node-wide ACL. */
    public static List<String> ofSettings(Configuration before, Configuration after) {
        List<String> warnings = new ArrayList<>(
                ofRules(AccessKeys.RULES.name(), before.get(AccessKeys.RULES), after.get(AccessKeys.RULES)));
        String file = before.get(AccessKeys.FILE);
        if (!file.isEmpty() && !file.equals(after.get(AccessKeys.FILE))) {
            warnings.add("the rules in " + file + " no longer apply, so clients may gain access");
        }
        return warnings;
    }
}
