package io.covey.bucket.retained;

import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A few Topic Filters that together match a set of topics, whatever its size. A level keeps its names while they are
 * few, and otherwise becomes {@code +}: the retained messages of a fleet have shapes such as {@code device/+/status}.
 * From these, a subscriber to {@code device/7/#} can derive which topics may exist, and so which partitions to read.
 *
 * <p>Shapes are replicated state. No release may change how a topic is added without a new format version.
 */
public final class TopicShapes {
    /** The maximum number of names that a level keeps below one parent. */
    static final int NAMES_MAX = 16;
    /** A longer name becomes {@code +}. */
    static final int NAME_CHARS_MAX = 64;
    /** Further levels become {@code #}. */
    static final int LEVELS_MAX = 12;
    /** Above this length of all shapes together, the level with the most names becomes {@code +}. */
    static final int TEXT_CHARS_MAX = 8_192;

    private static final String ANY = "+";
    private static final String REST = "#";
    private static final String SEPARATOR = "\u0000";

    private final Level root = new Level();
    private String text = "";

    /** A node in the trie of the shapes. */
    private static final class Level {
        private final TreeMap<String, Level> names = new TreeMap<>();
        /** Whether a shape ends here. */
        private boolean ends;

        /** Returns the child that covers a name, which is created if necessary. */
        Level child(String name) {
            Level child = names.get(name);
            child = child == null ? names.get(ANY) : child;
            return child == null ? names.computeIfAbsent(name, first -> new Level()) : child;
        }

        /** Adds the shapes below another node to those below this one. */
        void merge(Level other) {
            ends |= other.ends;
            other.names.forEach((name, below) -> child(name).merge(below));
            if (names.size() > NAMES_MAX) {
                generalize();
            }
        }

        /** Replaces all names with {@code +}. */
        void generalize() {
            Level any = new Level();
            names.values().forEach(any::merge);
            names.clear();
            names.put(ANY, any);
        }

        Level widest() {
            Level widest = this;
            for (Level child : names.values()) {
                Level below = child.widest();
                widest = below.names.size() > widest.names.size() ? below : widest;
            }
            return widest;
        }

        void list(String prefix, StringJoiner shapes) {
            names.forEach((name, child) -> {
                if (child.ends) {
                    shapes.add(prefix + name);
                }
                child.list(prefix + name + "/", shapes);
            });
        }
    }

    TopicShapes() {}

    /** Restores the shapes from their {@link #text}. */
    public static TopicShapes parse(String text) {
        TopicShapes shapes = new TopicShapes();
        shapes.text = text;
        for (String shape : text.isEmpty() ? new String[0] : text.split(SEPARATOR, -1)) {
            Level level = shapes.root;
            for (String name : shape.split("/", -1)) {
                level = level.names.computeIfAbsent(name, first -> new Level());
            }
            level.ends = true;
        }
        return shapes;
    }

    /** Returns the shapes, sorted and separated by U+0000. */
    String text() {
        return text;
    }

    /** Extends the shapes so that they match the topic. Returns whether they have changed. */
    boolean add(String topic) {
        Level level = root;
        for (int depth = 0, from = 0; from <= topic.length(); depth++) {
            int slash = depth == LEVELS_MAX ? -1 : topic.indexOf('/', from);
            int end = slash < 0 ? topic.length() : slash;
            String name = depth == LEVELS_MAX ? REST : end - from > NAME_CHARS_MAX ? ANY : topic.substring(from, end);
            level = level.child(name);
            from = end + 1;
        }
        if (level.ends) {
            return false;
        }
        level.ends = true;
        do {
            Level widest = root.widest();
            if (widest.names.size() > NAMES_MAX || text.length() > TEXT_CHARS_MAX) {
                widest.generalize();
            }
            StringJoiner shapes = new StringJoiner(SEPARATOR);
            root.list("", shapes);
            text = shapes.toString();
        } while (text.length() > TEXT_CHARS_MAX);
        return true;
    }

    /**
     * Lists the topics that match both a filter and one of the shapes.
     *
     * @param filter the levels of the filter
     * @return false if there is no such list, because a wildcard of the filter meets a wildcard of a shape
     */
    public boolean listTopics(String[] filter, Consumer<String> topics) {
        return listTopics(root, filter, 0, new StringBuilder(), topics);
    }

    /** @param path the levels so far, each followed by a slash */
    private static boolean listTopics(
            Level level, String[] filter, int index, StringBuilder path, Consumer<String> topics) {
        boolean rest = index < filter.length && filter[index].equals(REST);
        if (level.ends && (rest || index == filter.length)) { // "a/#" matches "a" [MQTT 5.0, 4.7.1.2]
            topics.accept(path.substring(0, path.length() - 1));
        }
        if (index == filter.length) {
            return true;
        }
        if (level.names.containsKey(REST)) {
            return false;
        }
        String wanted = filter[index];
        if (!rest && !wanted.equals(ANY)) {
            return descend(level.names.get(wanted), wanted, filter, index + 1, path, topics)
                    && descend(level.names.get(ANY), wanted, filter, index + 1, path, topics);
        }
        for (Map.Entry<String, Level> child : level.names.entrySet()) {
            String name = child.getKey();
            if (name.equals(ANY) || !descend(child.getValue(), name, filter, rest ? index : index + 1, path, topics)) {
                return false;
            }
        }
        return true;
    }

    private static boolean descend(
            @Nullable Level child,
            String name,
            String[] filter,
            int index,
            StringBuilder path,
            Consumer<String> topics) {
        int length = path.length();
        boolean listed = child == null
                || listTopics(child, filter, index, path.append(name).append('/'), topics);
        path.setLength(length);
        return listed;
    }
}
