package io.covey.access;

import io.covey.access.RuleTree.Entry;
import io.covey.routing.LevelKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds new rules that do not work as written, because the first matching rule decides. */
public final class ShadowedRules {
    /** Each check visits all earlier rules. */
    private static final int CHECKED_MAX = 100;

    private static final RuleLocation NOWHERE = new RuleLocation("", 0, "");
    private static final PlaceholderValues NO_VALUES =
            new PlaceholderValues(new ClientIdentity("", null, "", Map.of()));

    private ShadowedRules() {}

    /** Returns a warning for each added rule that an earlier one overrules or makes needless. All must be valid. */
    public static List<String> warnings(List<String> before, List<String> after) {
        Set<String> known = Set.copyOf(before);
        List<Rule> rules =
                after.stream().map(text -> RuleParser.parse(text, NOWHERE)).toList();
        List<String> warnings = new ArrayList<>();
        for (int i = 0, checked = 0; i < rules.size() && checked < CHECKED_MAX; i++) {
            if (!known.contains(after.get(i))) {
                checked++;
                String warning = warning(rules.get(i), rules.subList(0, i));
                if (warning != null) {
                    warnings.add(warning);
                }
            }
        }
        return warnings;
    }

    private static @Nullable String warning(Rule rule, List<Rule> earlier) {
        RuleTree tree = covering(rule, earlier);
        LevelKey probe = new LevelKey();
        Rule shadow = null;
        boolean isNeeded = false;
        for (TopicPattern topics : rule.topics()) {
            for (int operation = 1; operation <= Operation.RECEIVE; operation <<= 1) {
                if ((rule.operations() & operation) == 0) {
                    continue;
                }
                Entry first = topics.filter().startsWith("$share/")
                        ? tree.firstNaming(topics.filter(), operation, NO_VALUES, null, probe)
                        : tree.first(topics.filter(), operation, NO_VALUES, null, probe);
                // A leading wildcard of a deny rule also covers the topics with $, which no such allow rule does.
                isNeeded |= first == null || (topics.dollar() && first.rule().allow());
                if (first != null && (shadow == null || shadow.allow() == rule.allow())) {
                    shadow = first.rule();
                }
            }
        }
        if (shadow == null || (isNeeded && shadow.allow() == rule.allow())) {
            return null;
        }
        return "the rule '" + rule.text() + "' " + (isNeeded ? "is partly overruled" : "has no effect")
                + ", because the earlier rule '" + shadow.text() + "' decides first";
    }

    /** Returns the rules that apply to all clients of a rule, with their placeholders as plain text. */
    private static RuleTree covering(Rule rule, List<Rule> earlier) {
        RuleTree tree = new RuleTree();
        for (int i = 0; i < earlier.size(); i++) {
            Rule each = earlier.get(i);
            if (each.clients().equals(ClientMatcher.ANYBODY) || each.clients().equals(rule.clients())) {
                for (TopicPattern topics : each.topics()) {
                    if (!topics.exact()) {
                        tree.add(
                                new Entry(i, each.operations(), each),
                                new TopicPattern(topics.filter(), false, false, topics.dollar()));
                    }
                }
            }
        }
        return tree;
    }
}
