package io.covey.access;

import io.covey.access.RuleTree.Entry;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.LevelKey;
import io.covey.routing.ReadScope;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The rules that apply to one client. Not thread-safe. */
final class ClientRules {
    private final List<RuleTree> trees;
    private final PlaceholderValues values;
    private final LevelKey probe = new LevelKey();

    ClientRules(List<RuleTree> trees, PlaceholderValues values) {
        this.trees = trees;
        this.values = values;
    }

    /**
     * The result of evaluating the rules.
     *
     * @param rule the deciding rule, or null if none matches, which means deny
     */
    record Decision(boolean allowed, @Nullable Rule rule) {
        private static final Decision NO_RULE = new Decision(false, null);

        private static Decision by(@Nullable Entry entry) {
            return entry == null ? NO_RULE : new Decision(entry.rule().allow(), entry.rule());
        }

        private static Decision refused(Entry entry) {
            return new Decision(false, entry.rule());
        }
    }

    /** Returns whether the client may perform the operation on a topic. */
    boolean allow(String topic, int operation) {
        Entry entry = first(topic, operation);
        return entry != null && entry.rule().allow();
    }

    /** Evaluates an operation on a topic, and returns the result together with the deciding rule. */
    Decision decide(String topic, int operation) {
        return Decision.by(first(topic, operation));
    }

    /** Returns a hash, other than 0, of all that decides {@link Operation#RECEIVE}. */
    long fingerprint() {
        long sum = 0; // the order of the trees is arbitrary
        for (int i = 0; i < trees.size(); i++) {
            sum += trees.get(i).fingerprint(values);
        }
        return sum | Long.MIN_VALUE;
    }

    private @Nullable Entry first(String topic, int operation) {
        Entry best = null;
        for (int i = 0; i < trees.size(); i++) {
            best = trees.get(i).first(topic, operation, values, best, probe);
        }
        return best;
    }

    /**
     * Decides whether the client may subscribe. A single rule must allow every topic that the filter matches. If some
     * of those topics are denied, the client receives the rest; a shared subscription, however, is then denied.
     *
     * @param filter the topic filter without the shared subscription prefix
     */
    Decision decideSubscribe(String filter, QoS qos, boolean shared) {
        int operation = Operation.subscribe(qos);
        Entry whole = first(filter, operation);
        for (RuleTree tree : trees) {
            whole = tree.firstExact(filter, operation, whole);
        }
        if (whole != null && whole.rule().allow()) {
            Entry denied = shared ? earlierDenial(filter, operation, whole) : null;
            return denied == null ? Decision.by(whole) : Decision.refused(denied);
        }
        Entry partial = shared ? null : partial(filter, operation);
        return Decision.by(partial == null ? whole : partial);
    }

    /** Returns the topics of a filter that the client may receive, or all if there are too many rules to search. */
    ReadScope readScope(String filter) {
        record Overlap(Entry entry, String topics) {}
        List<Overlap> overlaps = new ArrayList<>(1);
        OverlapSearch search = new OverlapSearch(filter, values, (entry, common) -> {
            if ((entry.operations() & Operation.RECEIVE) != 0) {
                overlaps.add(new Overlap(entry, common));
            }
            return false;
        });
        search.in(trees);
        if (search.isIncomplete()) {
            return ReadScope.ALL;
        }
        overlaps.sort(Comparator.comparingInt(each -> each.entry.order()));
        List<String> denied = new ArrayList<>();
        List<ReadScope.Grant> grants = new ArrayList<>();
        for (Overlap each : overlaps) {
            boolean isWhole = each.topics.equals(filter);
            if (!each.entry.rule().allow()) {
                denied.add(each.topics);
            } else if (isWhole && denied.isEmpty()) {
                return ReadScope.ALL;
            } else if (denied.stream().noneMatch(topics -> TopicFilters.covers(topics, each.topics))) {
                grants.add(new ReadScope.Grant(
                        each.topics,
                        denied.stream()
                                .map(topics -> TopicFilters.intersection(topics, each.topics))
                                .filter(Objects::nonNull)
                                .toList()));
            }
            if (isWhole) {
                break; // no later rule decides anything
            }
        }
        return ReadScope.of(grants);
    }

    /**
     * Returns the first rule that covers a group, or null. Only rules that start with {@code $share} count: {@code deny #} at
     * the end of an ACL must not deny every group.
     */
    @Nullable
    Rule groupRule(String group, int operation) {
        Entry best = null;
        for (RuleTree tree : trees) {
            best = tree.firstExact(group, operation, tree.firstNaming(group, operation, values, best, probe));
        }
        return best == null ? null : best.rule();
    }

    /** Returns a deny rule that precedes the allowing rule and overlaps the filter, or null. */
    private @Nullable Entry earlierDenial(String filter, int operation, Entry allowed) {
        @Nullable Entry[] found = {null};
        OverlapSearch search = new OverlapSearch(filter, values, (entry, common) -> {
            boolean denies =
                    !entry.rule().allow() && entry.order() < allowed.order() && (entry.operations() & operation) != 0;
            found[0] = denies ? entry : null;
            return denies;
        });
        search.in(trees);
        return found[0] == null && search.isIncomplete() ? allowed : found[0];
    }

    /** Returns a rule that allows some of the filter's topics and accepts partial matches, or null. */
    private @Nullable Entry partial(String filter, int operation) {
        @Nullable Entry[] found = {null};
        OverlapSearch search = new OverlapSearch(filter, values, (entry, common) -> {
            boolean candidate = entry.rule().partial() && (entry.operations() & operation) != 0;
            Entry decides = candidate ? first(common, operation) : null;
            found[0] = decides != null && decides.rule().allow() ? decides : null;
            return found[0] != null;
        });
        search.in(trees);
        return found[0];
    }
}
