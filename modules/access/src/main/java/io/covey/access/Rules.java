package io.covey.access;

import io.covey.access.RuleTree.Entry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** All rules in their order: the first one that applies decides, and without one nothing is allowed. Immutable. */
final class Rules {
    /** Stands for a configuration without access.rules and access.file. An empty file, in contrast, denies everything. */
    static final Rules NOT_CONFIGURED = new Rules(List.of());

    final boolean fromMosquittoFile;
    private final int size;

    /** Those for one User Name, by that name. */
    private final Map<String, List<Group>> ofUsers = new HashMap<>();

    /** Those for one client id and any User Name, by that client id. */
    private final Map<String, List<Group>> ofClients = new HashMap<>();

    private final Map<ClientMatcher, Group> others = new HashMap<>();

    /** The rules for the same clients. */
    private record Group(ClientMatcher who, RuleTree tree) {}

    Rules(List<Rule> rules) {
        this(rules, false);
    }

    Rules(List<Rule> rules, boolean fromMosquittoFile) {
        this.fromMosquittoFile = fromMosquittoFile;
        size = rules.size();
        for (int i = 0; i < rules.size(); i++) {
            Rule rule = rules.get(i);
            RuleTree tree = treeOf(rule.who());
            for (TopicPattern topics : rule.topics()) {
                tree.add(new Entry(i, rule.operations(), rule), topics);
            }
        }
    }

    private RuleTree treeOf(ClientMatcher who) {
        return who.userName() != null
                ? treeOf(who, ofUsers, who.userName())
                : who.clientId() != null
                        ? treeOf(who, ofClients, who.clientId())
                        : others.computeIfAbsent(who, first -> new Group(first, new RuleTree())).tree;
    }

    /** A user has few groups, and mostly one: lists without spare room take least memory. */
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

    /** How many there are, for the log. */
    @Override
    public String toString() {
        return "rules=" + size;
    }

    /** The rules that apply to a client. */
    ClientRules of(ClientIdentity client) {
        return of(client, null);
    }

    /** @param own rules that came with the client, or null */
    ClientRules of(ClientIdentity client, @Nullable RuleTree own) {
        List<RuleTree> trees = new ArrayList<>();
        if (own != null) {
            trees.add(own);
        }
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
