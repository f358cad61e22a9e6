package io.covey.protocol.topic;

import io.covey.protocol.Utf8;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validates and matches Topic Names, Topic Filters [MQTT 5.0, 4.7] and Shared Subscription filters [MQTT 5.0, 4.8.2].
 * The methods do not allocate, except for returned strings.
 */
public final class TopicFilters {
    private static final String SHARE_PREFIX = "$share/";
    private static final String QUEUE_PREFIX = "$queue/";

    private TopicFilters() {}

    /**
     * Returns whether this may be the Topic Name of a PUBLISH: not empty, no wildcards, no U+0000, at most 65,535
     * bytes.
     */
    public static boolean isValidName(String name) {
        return !name.isEmpty() // [MQTT-4.7.3-1]
                && !hasWildcard(name) // [MQTT-3.3.2-2]
                && Utf8.isSendable(name); // [MQTT-4.7.3-2] [MQTT-4.7.3-3]
    }

    /** Returns whether the topic has a {@code +} or {@code #} anywhere. */
    public static boolean hasWildcard(String topic) {
        return topic.indexOf('+') >= 0 || topic.indexOf('#') >= 0;
    }

    /** Returns whether this is a valid Topic Filter, of a Shared Subscription or not. */
    public static boolean isValid(String filter) {
        return isShared(filter) ? isValidShared(filter) : isValidFilter(filter);
    }

    /**
     * Returns whether this is a valid Topic Filter without a share prefix: each wildcard occupies a whole level, and
     * {@code #} comes last.
     *
     * <p>If {@link #isShared} is true, use {@link #isValidShared} instead.
     */
    public static boolean isValidFilter(String filter) {
        return hasValidLevels(filter, 0) && Utf8.isSendable(filter); // [MQTT-4.7.3-2] [MQTT-4.7.3-3]
    }

    private static boolean hasValidLevels(String filter, int from) {
        int end = filter.length();
        if (from >= end) {
            return false; // [MQTT-4.7.3-1]
        }
        for (int i = from; i < end; i++) {
            char c = filter.charAt(i);
            if (!isWildcard(c)) {
                continue;
            }
            boolean startsLevel = i == from || filter.charAt(i - 1) == '/';
            boolean endsFilter = i + 1 == end;
            boolean endsLevel = endsFilter || c == '+' && filter.charAt(i + 1) == '/';
            if (!startsLevel || !endsLevel) {
                return false; // [MQTT-4.7.1-1] [MQTT-4.7.1-2]
            }
        }
        return true;
    }

    /**
     * Returns whether the filter starts with {@code $share/}, whether or not the rest is well formed [MQTT-4.8.2-1].
     */
    public static boolean isShared(String filter) {
        return filter.startsWith(SHARE_PREFIX);
    }

    /**
     * Replaces EMQX's form {@code $queue/t} of a Shared Subscription by {@code $share/$queue/t}, and returns other
     * filters unchanged.
     */
    public static String canonical(String filter) {
        return filter.startsWith(QUEUE_PREFIX) ? SHARE_PREFIX + filter : filter;
    }

    /**
     * Returns whether this is {@code $share/name/filter} with a Share Name of at least one character and a valid Topic
     * Filter.
     */
    public static boolean isValidShared(String filter) {
        if (!isShared(filter)) {
            return false;
        }
        int slash = filter.indexOf('/', SHARE_PREFIX.length());
        if (slash <= SHARE_PREFIX.length()) {
            return false; // [MQTT-4.8.2-1]: the Share Name or the filter is missing
        }
        for (int i = SHARE_PREFIX.length(); i < slash; i++) {
            if (isWildcard(filter.charAt(i))) {
                return false; // [MQTT-4.8.2-2]
            }
        }
        return hasValidLevels(filter, slash + 1) && Utf8.isSendable(filter);
    }

    /**
     * Strips {@code $share/} and the Share Name from a Shared Subscription filter, and returns other filters unchanged.
     *
     * @param filter a filter that satisfies {@link #isValid}
     */
    public static String plainFilter(String filter) {
        return isShared(filter) ? filter.substring(filter.indexOf('/', SHARE_PREFIX.length()) + 1) : filter;
    }

    /** Returns how many levels a Topic Name or Topic Filter has: one more than its slashes. */
    public static int levels(String topic) {
        int levels = 1;
        for (int slash = topic.indexOf('/'); slash >= 0; slash = topic.indexOf('/', slash + 1)) {
            levels++;
        }
        return levels;
    }

    /**
     * Returns whether the name matches the filter; a name that starts with {@code $} is not matched by a leading
     * wildcard [MQTT-4.7.2-1].
     *
     * @param filter a valid Topic Filter without a share prefix
     * @param name a valid Topic Name
     */
    public static boolean matches(String filter, String name) {
        if (name.startsWith("$") && !filter.isEmpty() && isWildcard(filter.charAt(0))) {
            return false; // [MQTT-4.7.2-1]
        }
        return matchesRest(filter, 0, name, 0);
    }

    /**
     * Returns whether the rest of a name matches the rest of a filter. Each start index must be 0 or the end of a
     * level.
     */
    public static boolean matchesRest(String filter, int filterFrom, String name, int nameFrom) {
        int filterEnd = filter.length();
        int nameEnd = name.length();
        int n = nameFrom;
        for (int f = filterFrom; f < filterEnd; f++) {
            char c = filter.charAt(f);
            if (c == '#') {
                return true;
            }
            if (c == '+') {
                int slash = name.indexOf('/', n);
                n = slash < 0 ? nameEnd : slash;
            } else if (n < nameEnd && name.charAt(n) == c) {
                n++;
            } else {
                // "sport/#" matches "sport", the parent level, too.
                return n == nameEnd && c == '/' && f + 2 == filterEnd && filter.charAt(f + 1) == '#';
            }
        }
        return n == nameEnd;
    }

    private static boolean isWildcard(char c) {
        return c == '+' || c == '#';
    }

    /** Returns whether some topic matches both filters. */
    public static boolean overlap(String one, String other) {
        String[] first = one.split("/", -1);
        String[] second = other.split("/", -1);
        if (excludes(first[0], second[0]) || excludes(second[0], first[0])) {
            return false;
        }
        for (int i = 0; i < Math.max(first.length, second.length); i++) {
            String a = i < first.length ? first[i] : null;
            String b = i < second.length ? second[i] : null;
            if ("#".equals(a) || "#".equals(b)) {
                return true;
            }
            if (a == null || b == null || !(a.equals("+") || b.equals("+") || a.equals(b))) {
                return false;
            }
        }
        return true;
    }

    /** Returns the filter for the topics that match both filters, or null if there are none. */
    public static @Nullable String intersection(String one, String other) {
        if (!overlap(one, other)) {
            return null;
        }
        List<String> first = List.of(one.split("/", -1));
        List<String> second = List.of(other.split("/", -1));
        List<String> common = new ArrayList<>();
        for (int i = 0; i < Math.min(first.size(), second.size()); i++) {
            if (first.get(i).equals("#") || second.get(i).equals("#")) {
                List<String> narrower = first.get(i).equals("#") ? second : first;
                common.addAll(narrower.subList(i, narrower.size()));
                break;
            }
            common.add(first.get(i).equals("+") ? second.get(i) : first.get(i));
        }
        return String.join("/", common);
    }

    /** Returns whether the first filter matches every topic that the second one matches. */
    public static boolean covers(String wider, String narrower) {
        return narrower.equals(intersection(wider, narrower));
    }

    /** Returns whether the first level of a filter is a wildcard that does not match the other first level. */
    public static boolean excludes(String firstLevel, String otherFirstLevel) {
        return hasWildcard(firstLevel) && otherFirstLevel.startsWith("$"); // [MQTT-4.7.2-1]
    }
}
