package io.covey.protocol.topic;

import java.util.List;

/** The topics on which the broker publishes client events. No client may publish to them. */
public final class EventTopics {
    static final String PREFIX = "$events/";

    private static final String ROOT = "$events";
    private static final String SYSTEM_PREFIX = "$SYS/";
    private static final String BROKERS = "$SYS/brokers/";
    private static final String ANY = "+";
    private static final List<EventKind> KINDS = List.of(EventKind.values());

    private EventTopics() {}

    /** Returns whether a Topic Name or Topic Filter is {@code $events} or below it. */
    public static boolean isUnderEvents(String topic) {
        return topic.startsWith(ROOT) && (topic.length() == ROOT.length() || topic.charAt(ROOT.length()) == '/');
    }

    /** Returns whether a message on this topic is a client event, in either form and of any tenant. */
    public static boolean isEvent(String topic) {
        String local = Namespace.local(topic);
        return local.startsWith(PREFIX) || local.startsWith(BROKERS);
    }

    /**
     * Returns the <em>interest</em> of a Topic Filter: the {@link EventKind#bit} and {@link EventKind#systemBit} of
     * each event topic that it can match. A leading wildcard matches none [MQTT-4.7.2-1].
     *
     * @param filter a valid Topic Filter without the prefix of a Shared Subscription
     */
    public static int interestOf(String filter) {
        if (!Namespace.isScoped(filter)) {
            return interestOfLocal(filter);
        }
        String local = Namespace.local(filter);
        return interestOfLocal(Namespace.isSystem(filter) && local.equals("#") ? PREFIX + local : local);
    }

    private static int interestOfLocal(String filter) {
        if (!filter.startsWith(PREFIX) && !filter.startsWith(SYSTEM_PREFIX)) {
            return 0;
        }
        int interest = 0;
        for (EventKind kind : KINDS) {
            interest |= TopicFilters.matches(filter, kind.topic()) ? kind.bit() : 0;
            interest |= overlaps(filter, "$SYS", "brokers", ANY, "clients", ANY, kind.action()) ? kind.systemBit() : 0;
        }
        return interest;
    }

    private static boolean overlaps(String filter, String... pattern) {
        String[] levels = filter.split("/", -1);
        for (int i = 0; i < levels.length; i++) {
            if (levels[i].equals("#")) {
                return true;
            }
            if (i == pattern.length
                    || !(levels[i].equals(ANY) || pattern[i].equals(ANY) || levels[i].equals(pattern[i]))) {
                return false;
            }
        }
        return levels.length == pattern.length;
    }

    /** Translates an event topic of EMQX 5.10 or later, such as {@code $events/client/connected}. Keeps other filters. */
    public static String canonical(String filter) {
        for (EventKind kind : KINDS) {
            if (kind.namespacedTopic().equals(filter)) {
                return kind.topic();
            }
        }
        return filter;
    }

    /**
     * Returns the topic of a connection event under {@code $SYS/brokers/}. It is not a valid Topic Name if the client id
     * is too long.
     */
    public static String systemTopic(EventKind kind, String node, String clientId) {
        return BROKERS + level(node) + "/clients/" + level(clientId) + "/" + kind.action();
    }

    /** Percent-encodes a name into one level, so that no client id yields another client's topic. */
    private static String level(String name) {
        return name.replace("%", "%25").replace("/", "%2F").replace("+", "%2B").replace("#", "%23");
    }
}
