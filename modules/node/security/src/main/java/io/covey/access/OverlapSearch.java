package io.covey.access;

import io.covey.access.RuleTree.Entry;
import io.covey.access.RuleTree.Node;
import io.covey.access.RuleTree.TemplateEdge;
import io.covey.routing.LevelKey;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the rules whose topics overlap a topic filter. Visits a bounded number of tree nodes, because it runs on an
 * event loop.
 */
final class OverlapSearch {
    private static final int NODES_MAX = 10_000;

    private final String filter;
    private final PlaceholderValues values;
    private final OverlapListener sink;
    private final LevelKey probe = new LevelKey();
    private int nodes;

    /** Receives the overlapping rules. */
    interface OverlapListener {
        /**
         * @param common a filter for the intersection of the rule's topics and the searched filter
         * @return true to stop the search
         */
        boolean found(Entry entry, String common);
    }

    OverlapSearch(String filter, PlaceholderValues values, OverlapListener sink) {
        this.filter = filter;
        this.values = values;
        this.sink = sink;
    }

    /** Returns whether the search was aborted at the node limit. */
    boolean isIncomplete() {
        return nodes >= NODES_MAX;
    }

    void in(List<RuleTree> trees) {
        for (RuleTree tree : trees) {
            if (in(tree)) {
                return;
            }
        }
    }

    private boolean in(RuleTree tree) {
        Node dollar = tree.dollar;
        return filter.startsWith("$")
                ? levels(tree.root, 0, "", false) || dollar != null && visit(dollar, 0, "")
                : visit(tree.root, 0, "");
    }

    /** @param path the levels that lead to the node, each followed by a slash */
    private boolean visit(Node node, int from, String path) {
        if (++nodes >= NODES_MAX) {
            return false;
        }
        if (from > filter.length()) {
            return offer(node.own, ended(path)) || offer(node.rest, ended(path));
        }
        if (isLevel(from, '#')) {
            return below(node, path);
        }
        return offer(node.rest, path + filter.substring(from)) || levels(node, from, path, true);
    }

    private boolean levels(Node node, int from, String path, boolean wildcards) {
        int end = LevelKey.endOfLevel(filter, from);
        if (isLevel(from, '+')) {
            return children(node, path, (child, longer) -> visit(child, end + 1, longer));
        }
        String longer = path + filter.substring(from, end) + '/';
        if (wildcards && node.plus != null && visit(node.plus, end + 1, longer)) {
            return true;
        }
        Node child = node.child(filter, from, end, probe);
        if (child != null && visit(child, end + 1, longer)) {
            return true;
        }
        for (TemplateEdge templated : node.templates) {
            if (RuleTree.isLevel(templated.template(), filter, from, end, values)
                    && visit(templated.node(), end + 1, longer)) {
                return true;
            }
        }
        return false;
    }

    /** Visits a whole subtree, because the filter ends with {@code #} at this node. */
    private boolean below(Node node, String path) {
        if (++nodes >= NODES_MAX) {
            return false;
        }
        return !path.isEmpty() && offer(node.own, ended(path))
                || offer(node.rest, path + '#')
                || children(node, path, this::below);
    }

    private interface ChildVisitor {
        boolean visit(Node child, String path);
    }

    private boolean children(Node node, String path, ChildVisitor next) {
        if (node.plus != null && next.visit(node.plus, path + "+/")) {
            return true;
        }
        for (Map.Entry<LevelKey, Node> child : node.children().entrySet()) {
            if (mayFollow(path, child.getKey().toString())
                    && next.visit(child.getValue(), path + child.getKey() + '/')) {
                return true;
            }
        }
        for (TemplateEdge templated : node.templates) {
            String level = templated.template().with(values);
            if (level != null && mayFollow(path, level) && next.visit(templated.node(), path + level + '/')) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether a wildcard matches the level. A leading wildcard does not match a name that starts with $
     * [MQTT-4.7.2-1].
     */
    private static boolean mayFollow(String path, @Nullable String level) {
        return level != null && !(path.isEmpty() && level.startsWith("$"));
    }

    private boolean isLevel(int from, char wildcard) {
        return from < filter.length() && filter.charAt(from) == wildcard;
    }

    private static String ended(String path) {
        return path.substring(0, path.length() - 1);
    }

    private boolean offer(Entry[] entries, String common) {
        for (Entry entry : entries) {
            if (sink.found(entry, common)) {
                return true;
            }
        }
        return false;
    }
}
