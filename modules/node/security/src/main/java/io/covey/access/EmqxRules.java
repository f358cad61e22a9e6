package io.covey.access;

import io.covey.access.ErlangTerms.Term;
import io.covey.access.ErlangTerms.Tuple;
import io.covey.config.ConfigurationException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Reads EMQX's {@code acl.conf}, whose rules are Erlang tuples such as {@code {allow, {username, "ann"}, subscribe, ["news/#"]}.} */
final class EmqxRules {
    private static final Map<String, String> WHO =
            Map.of("user", "user", "username", "user", "client", "client", "clientid", "client", "ipaddr", "address");

    private static final Map<String, String> ACTIONS =
            Map.of("publish", " publish", "subscribe", " subscribe", "all", "", "pubsub", "");

    private EmqxRules() {}

    /** Returns whether a line is in EMQX's format. The line must not be empty or a {@code #} comment. */
    static boolean isLine(String line) {
        return line.startsWith("{") || line.startsWith("%");
    }

    static List<Rule> read(List<String> lines, String file) {
        List<Rule> rules = new ArrayList<>();
        RuleLocation begin = RuleLocation.line(file, 0);
        try {
            for (Term term : ErlangTerms.read(lines)) {
                rules.addAll(rules(term, begin.at(term.line())));
            }
        } catch (IllegalArgumentException error) {
            throw new ConfigurationException(file + error.getMessage());
        }
        return rules;
    }

    private static List<Rule> rules(Term term, RuleLocation location) {
        if (!(term.value() instanceof Tuple rule)
                || rule.parts().size() < 2
                || rule.parts().size() > 4
                || !List.of("allow", "deny").contains(rule.parts().get(0))) {
            throw new ConfigurationException(
                    location + ": not an ACL rule; expected tuples such as {allow, {username, \"ann\"}, subscribe,"
                            + " [\"news/#\"]}.");
        }
        List<Object> parts = rule.parts();
        boolean allTopics = parts.size() < 4 || parts.get(3).equals("all");
        String topics = allTopics ? " #" : " " + topics(parts.get(3), term, location);
        List<Rule> rules = new ArrayList<>();
        for (String who : who(parts.get(1), term, location)) {
            for (String action : actions(parts.size() < 3 ? "all" : parts.get(2), term, location)) {
                Rule read = RuleParser.parse(parts.get(0) + who + action + topics, location);
                if (allTopics && read.allow()) {
                    rules.add(eventsDenied(read, term, location));
                }
                // A rule without topics covers all other topics, including those that start with $.
                List<TopicPattern> meant =
                        allTopics ? List.of(new TopicPattern("#", false, false, true)) : read.topics();
                rules.add(
                        new Rule(location, term.text(), read.allow(), read.clients(), read.operations(), meant, false));
            }
        }
        return rules;
    }

    /** EMQX has no such topics, so a catch-all written for it must not expose other clients' addresses and messages. */
    private static Rule eventsDenied(Rule allowAll, Term term, RuleLocation location) {
        return new Rule(
                location,
                term.text() + " (does not cover $events/#; allow that in an earlier rule)",
                false,
                allowAll.clients(),
                allowAll.operations(),
                List.of(new TopicPattern("$events/#", false, false, false)),
                false);
    }

    /** Translates a client condition into a list of alternatives, any of which may match. */
    private static List<String> who(Object who, Term term, RuleLocation location) {
        if (who.equals("all")) {
            return List.of("");
        }
        if (who instanceof Tuple tuple && tuple.parts().size() == 2) {
            Object kind = tuple.parts().get(0);
            Object value = tuple.parts().get(1);
            if (value instanceof List<?> list && (kind.equals("and") || kind.equals("or") || kind.equals("ipaddrs"))) {
                List<String> any = new ArrayList<>(kind.equals("and") ? List.of("") : List.of());
                for (Object each : list) {
                    List<String> next =
                            who(kind.equals("ipaddrs") ? new Tuple(List.of("ipaddr", each)) : each, term, location);
                    any = kind.equals("and") ? both(any, next) : joined(any, next);
                }
                return any;
            }
            String condition = WHO.get(String.valueOf(kind));
            if (condition != null && value instanceof String text) {
                return List.of(" " + condition + " " + quoted(text, term, location));
            }
            boolean isPattern = value instanceof Tuple given
                    && given.parts().size() == 2
                    && given.parts().get(0).equals("re");
            if (condition != null && isPattern && !condition.equals("address")) {
                String pattern = String.valueOf(((Tuple) value).parts().get(1));
                return List.of(" " + condition + " matching " + quoted(pattern, term, location));
            }
        }
        throw error(term, location, "all, username, clientid, ipaddr, ipaddrs, 'and' or 'or' as the client condition");
    }

    private static List<String> both(List<String> some, List<String> others) {
        return some.stream()
                .flatMap(one -> others.stream().map(other -> one + other))
                .toList();
    }

    private static List<String> joined(List<String> some, List<String> others) {
        List<String> all = new ArrayList<>(some);
        all.addAll(others);
        return all;
    }

    private static List<String> actions(Object action, Term term, RuleLocation location) {
        if (action instanceof Tuple limited
                && limited.parts().size() == 2
                && limited.parts().get(1) instanceof List<?> limits) {
            String name = String.valueOf(limited.parts().get(0));
            List<String> levels = List.of();
            boolean limitsQos = false;
            String retain = "";
            for (Object limit : limits) {
                List<Object> pair = limit instanceof Tuple tuple ? tuple.parts() : List.of();
                if (pair.size() == 2 && pair.get(0).equals("qos")) {
                    List<?> values = pair.get(1) instanceof List<?> list ? list : List.of(pair.get(1));
                    levels = joined(
                            levels,
                            values.stream().map(level -> " qos " + level).toList());
                    limitsQos = true;
                } else if (pair.size() == 2 && pair.get(0).equals("retain") && !name.equals("subscribe")) {
                    retain = pair.get(1).equals("all") ? "" : " retain " + pair.get(1);
                } else {
                    throw error(term, location, "qos, and retain for publish, as conditions of an action");
                }
            }
            return limited(actions(name, term, location), limitsQos ? levels : List.of(""), retain);
        }
        String known = ACTIONS.get(String.valueOf(action));
        if (known == null) {
            throw error(term, location, "publish, subscribe or all for the action");
        }
        return List.of(known);
    }

    /** Adds limits to an action. For the action {@code all}, the retain flag limits only publishing. */
    private static List<String> limited(List<String> action, List<String> levels, String retain) {
        return retain.isEmpty() || !action.contains("")
                ? both(both(action, levels), List.of(retain))
                : joined(limited(List.of(" publish"), levels, retain), both(List.of(" subscribe"), levels));
    }

    private static String topics(Object topics, Term term, RuleLocation location) {
        if (!(topics instanceof List<?> list) || list.isEmpty()) {
            throw error(term, location, "a list of topics at the end");
        }
        List<String> texts = new ArrayList<>();
        for (Object topic : list) {
            boolean exact = topic instanceof Tuple tuple
                    && tuple.parts().size() == 2
                    && tuple.parts().get(0).equals("eq");
            Object filter = exact ? ((Tuple) topic).parts().get(1) : topic;
            if (!(filter instanceof String text)) {
                throw error(term, location, "strings and {eq, \"...\"} as topics");
            }
            boolean prefixed = !exact && text.startsWith("eq ");
            texts.add((exact || prefixed ? "eq " : "")
                    + quoted(prefixed ? text.substring("eq ".length()) : text, term, location));
        }
        return String.join(", ", texts);
    }

    private static String quoted(String value, Term term, RuleLocation location) {
        if (value.indexOf('"') >= 0) {
            throw error(term, location, "names and topics without double quotes");
        }
        return '"' + value + '"';
    }

    private static ConfigurationException error(Term term, RuleLocation location, String takes) {
        return new ConfigurationException(location + ": '" + term.text() + "' is not allowed; expected " + takes);
    }
}
