package io.covey.access;

import io.covey.routing.LevelKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A topic trie of the rules that apply to the same clients. Finds the first matching rule without scanning all rules.
 * Once built, it is immutable and any thread may read it.
 */
final class RuleTree {
    private static final Entry[] NONE = {};
    private static final TemplateEdge[] NO_TEMPLATES = {};

    final Node root = new Node();

    /** The position of this tree's first rule in the whole ACL. */
    private int firstOrder = Integer.MAX_VALUE;

    /** The trie of deny rules whose leading wildcard also matches topics that start with $. */
    @Nullable
    Node dollar;

    /** The {@code eq} rules, which match a SUBSCRIBE with exactly one filter, indexed by that filter. */
    private @Nullable Map<String, Entry[]> exact;

    /** Deny rules with placeholders, in their order. */
    private @Nullable List<Denial> denials;

    /** A hash of the rules for {@link Operation#RECEIVE}, which is 0 without any. */
    private long receiveHash;

    /** The names of the placeholders in these rules. */
    private List<String> placeholders = List.of();

    private boolean dependsOnClientId;

    private record Denial(Entry entry, TopicPattern topics) {}

    /**
     * A rule as stored for one of its topic filters.
     *
     * @param order the position of the rule in the whole ACL; the first match wins
     * @param operations a bit set of {@link Operation}
     */
    record Entry(int order, int operations, Rule rule) {}

    /** A trie node, which represents a sequence of topic levels. */
    static final class Node {
        /** Rules whose filter ends at this node. */
        Entry[] own = NONE;
        /** Rules whose filter ends with {@code #} after this node. */
        Entry[] rest = NONE;

        @Nullable
        Node plus;

        /** The key of the only literal child. Per-user trees mostly have one child per node, so this avoids a map. */
        private @Nullable LevelKey onlyKey;

        private @Nullable Node only;

        /** The literal children, if there is more than one. */
        private @Nullable Map<LevelKey, Node> several;

        /** The children for levels with placeholders. */
        TemplateEdge[] templates = NO_TEMPLATES;

        /** Returns whether this node has no children. */
        private boolean isLast() {
            return onlyKey == null && plus == null && several == null && templates.length == 0;
        }

        /** Returns the literal child for a level of a topic, or null. */
        @Nullable
        Node child(String topic, int start, int end, LevelKey probe) {
            if (several != null) {
                return several.get(probe.point(topic, start, end));
            }
            return onlyKey != null && onlyKey.isLevelOf(topic, start, end) ? only : null;
        }

        /** Returns all literal children. */
        Map<LevelKey, Node> children() {
            return several != null ? several : onlyKey != null && only != null ? Map.of(onlyKey, only) : Map.of();
        }

        private Node childOf(String level) {
            LevelKey key = LevelKey.of(level, 0, level.length());
            Node present = child(level, 0, level.length(), new LevelKey());
            if (present != null) {
                return present;
            }
            Node added = new Node();
            if (several == null && onlyKey == null) {
                onlyKey = key;
                only = added;
            } else {
                several = several == null ? new HashMap<>(children()) : several;
                several.put(key, added);
            }
            return added;
        }
    }

    record TemplateEdge(LevelTemplate template, Node node) {}

    /** Adds a rule. Rules must be added in ACL order. */
    void add(Entry entry, TopicPattern topics) {
        firstOrder = Math.min(firstOrder, entry.order);
        dependsOnClientId |= topics.hasClientId() || entry.rule.clients().dependsOnClientId();
        if ((entry.operations & Operation.RECEIVE) != 0) {
            hashReceiveRule(entry, topics);
        }
        if (topics.exact()) {
            Map<String, Entry[]> filters = exact == null ? new HashMap<>() : exact;
            exact = filters;
            filters.merge(topics.filter(), with(NONE, entry), (present, added) -> with(present, entry));
            if (entry.rule.allow()) { // also allow receiving that subscription's messages, but no other SUBSCRIBE
                link(root, new Entry(entry.order, entry.operations & Operation.RECEIVE, entry.rule), topics);
            }
            return;
        }
        if (topics.placeholders() && !entry.rule.allow()) {
            denials = denials == null ? new ArrayList<>(1) : denials;
            denials.add(new Denial(entry, topics));
        }
        link(root, entry, topics);
        if (topics.dollar()) {
            dollar = dollar == null ? new Node() : dollar;
            link(dollar, entry, topics);
        }
    }

    /** Returns whether a rule selects its clients by their id, or has a placeholder for it. */
    boolean dependsOnClientId() {
        return dependsOnClientId;
    }

    /** Returns whether the topics of a rule have this level. */
    boolean hasLevel(String level) {
        return hasLevel(root, level, new LevelKey());
    }

    private static boolean hasLevel(Node node, String level, LevelKey probe) {
        return node.child(level, 0, level.length(), probe) != null
                || (node.plus != null && hasLevel(node.plus, level, probe))
                || node.children().values().stream().anyMatch(child -> hasLevel(child, level, probe))
                || Arrays.stream(node.templates).anyMatch(edge -> hasLevel(edge.node, level, probe));
    }

    private void hashReceiveRule(Entry entry, TopicPattern topics) {
        int flags = (entry.rule.allow() ? 1 : 0)
                | (topics.placeholders() ? 2 : 0)
                | (topics.exact() ? 4 : 0)
                | (topics.dollar() ? 8 : 0);
        receiveHash = hash(mix(mix(receiveHash, entry.order), flags), topics.filter());
        if (!topics.placeholders()
                || !(topics.filter().contains("%") || topics.filter().contains("${"))) {
            return;
        }
        for (String level : topics.filter().split("/", -1)) {
            LevelTemplate template = LevelTemplate.of(level);
            for (int i = 1; template != null && i < template.parts().size(); i += 2) {
                placeholders = Stream.concat(
                                placeholders.stream(),
                                Stream.of(template.parts().get(i)))
                        .distinct()
                        .toList();
            }
        }
    }

    /** Returns a hash of the rules for {@link Operation#RECEIVE}, with a client's values. It is equal in all processes. */
    long fingerprint(PlaceholderValues values) {
        long hash = receiveHash;
        for (String name : placeholders) {
            hash = hash(hash, Objects.requireNonNullElse(values.get(name), ""));
        }
        return hash;
    }

    private static long hash(long previous, String text) {
        long hash = mix(previous, text.length());
        for (int i = 0; i < text.length(); i++) {
            hash = mix(hash, text.charAt(i));
        }
        return hash;
    }

    private static long mix(long hash, int value) {
        long mixed = (hash + value + 1) * 0x9E37_79B9_7F4A_7C15L;
        return mixed ^ (mixed >>> 32);
    }

    /** Returns the deny rules that this tree would miss because of a client's unusable values, or null if none. */
    @Nullable
    RuleTree denialsFor(ClientIdentity client) {
        if (denials == null) {
            return null;
        }
        RuleTree missed = null;
        for (Denial denial : denials) {
            TopicPattern topics = denial.topics.denialFor(client);
            if (topics != null) {
                missed = missed == null ? new RuleTree() : missed;
                missed.add(denial.entry, topics);
            }
        }
        return missed;
    }

    private static void link(Node from, Entry entry, TopicPattern topics) {
        String filter = topics.filter().equals("+/#") ? "#" : topics.filter(); // both filters match the same topics
        Node node = from;
        for (int start = 0; start <= filter.length(); ) {
            int end = LevelKey.endOfLevel(filter, start);
            String level = filter.substring(start, end);
            if (level.equals("#")) {
                node.rest = with(node.rest, entry);
                return;
            }
            node = next(node, level, topics.placeholders());
            start = end + 1;
        }
        node.own = with(node.own, entry);
    }

    /**
     * Appends an entry, unless earlier entries already cover all its operations. An array therefore never has more
     * entries than there are operations.
     */
    private static Entry[] with(Entry[] entries, Entry entry) {
        int decided = 0;
        for (Entry earlier : entries) {
            decided |= earlier.operations;
        }
        if ((entry.operations & ~decided) == 0) {
            return entries;
        }
        Entry[] longer = Arrays.copyOf(entries, entries.length + 1);
        longer[entries.length] = entry;
        return longer;
    }

    private static Node next(Node node, String level, boolean placeholders) {
        if (level.equals("+")) {
            Node plus = node.plus == null ? new Node() : node.plus;
            node.plus = plus;
            return plus;
        }
        LevelTemplate template = placeholders ? LevelTemplate.of(level) : null;
        if (template != null) {
            return behind(node, template);
        }
        return node.childOf(level);
    }

    private static Node behind(Node node, LevelTemplate template) {
        for (TemplateEdge templated : node.templates) {
            if (templated.template.equals(template)) {
                return templated.node;
            }
        }
        TemplateEdge added = new TemplateEdge(template, new Node());
        node.templates = Arrays.copyOf(node.templates, node.templates.length + 1);
        node.templates[node.templates.length - 1] = added;
        return added.node;
    }

    /**
     * Finds the first rule for an operation that covers a topic name, or everything that a topic filter matches.
     *
     * @param best the first such rule found in other trees, or null
     * @param probe a reusable lookup key that is not stored in any map
     * @return the earlier of {@code best} and this tree's match
     */
    @Nullable
    Entry first(String topic, int operation, PlaceholderValues values, @Nullable Entry best, LevelKey probe) {
        if (best != null && best.order < firstOrder) {
            return best;
        }
        if (!topic.startsWith("$")) {
            return match(root, topic, 0, operation, values, best, probe);
        }
        Entry found = firstNaming(topic, operation, values, best, probe); // [MQTT-4.7.2-1]
        return dollar == null ? found : match(dollar, topic, 0, operation, values, found, probe);
    }

    /** Like {@link #first}, but ignores the rules that start with a wildcard. */
    @Nullable
    Entry firstNaming(String topic, int operation, PlaceholderValues values, @Nullable Entry best, LevelKey probe) {
        return descend(root, topic, 0, operation, values, best, probe);
    }

    private static @Nullable Entry match(
            Node node,
            String topic,
            int from,
            int operation,
            PlaceholderValues values,
            @Nullable Entry best,
            LevelKey probe) {
        Entry found = earlier(node.rest, operation, best); // "sport/#" matches "sport", too
        if (from > topic.length()) {
            return earlier(node.own, operation, found);
        }
        if (node.isLast() || from < topic.length() && topic.charAt(from) == '#') {
            return found; // only a rule with # can cover a filter with #
        }
        if (node.plus != null) {
            int end = LevelKey.endOfLevel(topic, from);
            found = match(node.plus, topic, end + 1, operation, values, found, probe);
        }
        return descend(node, topic, from, operation, values, found, probe);
    }

    private static @Nullable Entry descend(
            Node node,
            String topic,
            int from,
            int operation,
            PlaceholderValues values,
            @Nullable Entry best,
            LevelKey probe) {
        int end = LevelKey.endOfLevel(topic, from);
        Node child = node.child(topic, from, end, probe);
        Entry found = child == null ? best : match(child, topic, end + 1, operation, values, best, probe);
        for (TemplateEdge templated : node.templates) {
            if (isLevel(templated.template, topic, from, end, values)) {
                found = match(templated.node, topic, end + 1, operation, values, found, probe);
            }
        }
        return found;
    }

    /**
     * Returns whether a template matches a level. A client must not reach $ topics by choosing a client id or user name
     * that starts with $.
     */
    static boolean isLevel(LevelTemplate template, String topic, int from, int end, PlaceholderValues values) {
        return template.matches(topic, from, end, values)
                && !(from == 0 && topic.startsWith("$") && template.beginsWithValue());
    }

    private static @Nullable Entry earlier(Entry[] entries, int operation, @Nullable Entry best) {
        for (Entry entry : entries) {
            if (best != null && best.order <= entry.order) {
                return best;
            }
            if ((entry.operations & operation) != 0) {
                return entry;
            }
        }
        return best;
    }

    /** Returns the earlier of {@code best} and this tree's first {@code eq} rule for the filter. */
    @Nullable
    Entry firstExact(String filter, int operation, @Nullable Entry best) {
        Entry[] entries = exact == null ? null : exact.get(filter);
        return entries == null ? best : earlier(entries, operation, best);
    }
}
