package io.covey.access;

import io.covey.access.RuleTree.Entry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An ordered ACL: the first matching rule decides, and the default is deny. Immutable. */
final class Rules {
    static final Rules NONE = new Rules(List.of());

    final boolean fromMosquittoFile;

    /** The file that the rules come from, or null. */
    final @Nullable AclFileListing listing;

    /** Null unless this stands for a configuration without access.rules and access.file. An empty file denies everything. */
    final @Nullable WithoutRules unconfigured;

    private final int size;

    /** Whether any rule depends on the client id, for any client. */
    final boolean dependOnClientId;

    /** The rules for a specific user name, indexed by that name. */
    private final Map<String, List<Group>> ofUsers = new HashMap<>();

    /** The rules for a specific client id and any user name, indexed by client id. */
    private final Map<String, List<Group>> ofClients = new HashMap<>();

    private final Map<ClientMatcher, Group> others = new HashMap<>();

    /** The rules that share a client matcher. */
    private record Group(ClientMatcher who, RuleTree tree) {}

    Rules(List<Rule> rules) {
        this(rules, false, null);
    }

    Rules(List<Rule> rules, boolean fromMosquittoFile, @Nullable AclFileListing listing) {
        this(rules, fromMosquittoFile, listing, null);
    }

    private Rules(
            List<Rule> rules,
            boolean fromMosquittoFile,
            @Nullable AclFileListing listing,
            @Nullable WithoutRules unconfigured) {
        this.unconfigured = unconfigured;
        this.listing = listing;
        this.fromMosquittoFile = fromMosquittoFile;
        size = rules.size();
        boolean byClientId = false;
        for (int i = 0; i < rules.size(); i++) {
            Rule rule = rules.get(i);
            RuleTree tree = treeOf(rule.clients());
            for (TopicPattern topics : rule.topics()) {
                tree.add(new Entry(i, rule.operations(), rule), topics);
            }
            byClientId |= tree.dependsOnClientId();
        }
        dependOnClientId = byClientId;
    }

    /** Returns the rules of a configuration without an ACL file. */
    static Rules configured(List<Rule> rules, WithoutRules otherwise) {
        return new Rules(rules, false, null, rules.isEmpty() ? otherwise : null);
    }

    private RuleTree treeOf(ClientMatcher who) {
        return who.userName() != null
                ? treeOf(who, ofUsers, who.userName())
                : who.clientId() != null
                        ? treeOf(who, ofClients, who.clientId())
                        : others.computeIfAbsent(who, first -> new Group(first, new RuleTree())).tree;
    }

    /**
     * Returns the tree for a matcher, creating it if needed. Most users have one group, so exact-size lists use the
     * least memory.
     */
    private static RuleTree treeOf(ClientMatcher who, Map<String, List<Group>> named, String name) {
        List<Group> present = named.getOrDefault(name, List.of());
        for (Group group : present) {
            if (group.who.equals(who)) {
                return group.tree;
            }
        }
        Group added = new Group(who, new RuleTree());
        List<Group> longer = new ArrayList<>(present);
        longer.add(added);
        named.put(name, List.copyOf(longer));
        return added.tree;
    }

    /** Returns the number of rules, for the log. */
    @Override
    public String toString() {
        return "rules=" + size;
    }

    /** Returns the rules that apply to a client. */
    ClientRules of(ClientIdentity client) {
        return of(client, List.of());
    }

    /** @param own the per-client rules */
    ClientRules of(ClientIdentity client, List<RuleTree> own) {
        List<RuleTree> trees = new ArrayList<>(own);
        if (client.userName() != null) {
            add(ofUsers.getOrDefault(client.userName(), List.of()), client, trees);
        }
        add(ofClients.getOrDefault(client.clientId(), List.of()), client, trees);
        add(others.values(), client, trees);
        for (RuleTree tree : List.copyOf(trees)) {
            RuleTree denials = tree.denialsFor(client);
            if (denials != null) {
                trees.add(denials);
            }
        }
        return new ClientRules(List.copyOf(trees), new PlaceholderValues(client));
    }

    private static void add(Collection<Group> groups, ClientIdentity client, List<RuleTree> trees) {
        for (Group group : groups) {
            if (group.who.matches(client)) {
                trees.add(group.tree);
            }
        }
    }
}
