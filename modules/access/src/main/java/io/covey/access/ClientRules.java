package io.covey.access;

import io.covey.access.RuleTree.Entry;
import io.covey.protocol.QoS;
import io.covey.routing.LevelKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rules that apply to one client. Only one thread may use it. */
final class ClientRules {
    private final List<RuleTree> trees;
    private final PlaceholderValues values;
    private final LevelKey probe = new LevelKey();

    ClientRules(List<RuleTree> trees, PlaceholderValues values) {
        this.trees = trees;
        this.values = values;
    }

    /**
     * What the rules say.
     *
     * @param rule the rule that decides, or null if there is none; nothing is allowed then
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

    /** Whether the client may do this on a topic. */
    boolean allow(String topic, int operation) {
        Entry entry = first(topic, operation);
        return entry != null && entry.rule().allow();
    }

    /** The same with the rule that decides. */
    Decision decide(String topic, int operation) {
        return Decision.by(first(topic, operation));
    }

    private @Nullable Entry first(String topic, int operation) {
        Entry best = null;
        for (int i = 0; i < trees.size(); i++) {
            best = trees.get(i).first(topic, operation, values, best, probe);
        }
        return best;
    }

    /**
     * Whether the client may subscribe. One rule has to allow all that the filter matches. Where only a part of that is denied, the client gets the
     * rest; a member of a Shared Subscription has to be allowed everything.
     *
     * @param filter without the prefix of a Shared Subscription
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

    /** A denial of some of the topics that comes before the rule that allows them all, or null. */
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

    /** A rule by which the client may have some of the topics, if the rules are such that this is enough; else null. */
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
