package io.covey.config;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * Reads the keys and values of a YAML file. Values are kept as text, because their type depends on the key: YAML would
 * turn the text 1.10 into the number 1.1.
 */
final class YamlFile {
    /** The maximum file size, which is far more than any configuration needs. */
    private static final int BYTES_MAX = 1 << 20;

    /** The maximum number of keys. It bounds memory, because each flattened key repeats the names of its sections. */
    private static final int KEYS_MAX = 10_000;

    private static final int KEY_LENGTH_MAX = 200;

    private static final Set<String> NULL_LITERALS = Set.of("", "~", "null", "Null", "NULL");

    /** Characters that would terminate a quoted value or a list item. */
    private static final Pattern UNQUOTABLE = Pattern.compile("[\"“”„;\\n\\r]");

    /** The lists whose items cannot contain a comma, by their last level. One YAML item may hold several of them. */
    private static final Set<String> WITHOUT_COMMAS = Set.of(
            "address",
            "allowed-hosts",
            "allowed-origins",
            "auth-plugins",
            "chain",
            "cipher-suites",
            "dns",
            "members",
            "plugins",
            "proxy-addresses",
            "reject-statuses",
            "scopes",
            "servers",
            "tenants",
            "tls-versions");

    private static final Pattern INDENTATION = Pattern.compile("^\\p{Zs}+");

    /**
     * Matches whitespace after a dash or a key's colon, and before a comment. The possessive quantifier keeps matching
     * linear for long runs of whitespace.
     */
    private static final Pattern GAPS = Pattern.compile(
            "(?<=^[\\p{Zs}\\t]{0,99}(?:-|[\\w.\"'-]{1,99}:))[\\p{Zs}\\t]+|(?<![\\p{Zs}\\t])[\\p{Zs}\\t]++(?=#)");

    private static final Pattern INDENTED_BY_TAB = Pattern.compile("^ *\\t\\s*\\S.*");

    /**
     * A key with its value.
     *
     * @param text the value, or null if the key has none
     * @param isList whether the value was a list, whose items {@code text} joins by commas
     */
    record Entry(String key, @Nullable String text, boolean isList, int line) {}

    private final Path file;
    private final List<Entry> entries = new ArrayList<>();
    private final Map<String, Integer> lines = new HashMap<>();

    private YamlFile(Path file) {
        this.file = file;
    }

    /** Reads all keys, in the order of the file. */
    static List<Entry> read(Path file) {
        List<String> lines;
        try {
            lines = TextFile.lines(file, BYTES_MAX);
        } catch (IOException e) {
            throw new ConfigurationException("cannot read the configuration file " + file + ": " + TextFile.reason(e));
        }
        YamlFile yaml = new YamlFile(file);
        Node root = yaml.compose(lines.stream().map(YamlFile::withPlainSpaces).toList());
        if (root instanceof MappingNode mapping) {
            yaml.flatten("", mapping);
        } else if (root != null && !isNull(root)) {
            throw new ConfigurationException(file + " line " + line(root)
                    + ": the file must contain keys and values, each as 'key: value' with a space after the" + " colon"
                    + OtherBroker.hint(lines));
        }
        return yaml.entries;
    }

    /**
     * Replaces the no-break and other Unicode spaces that editors and web pages insert with plain spaces. Tabs in
     * indentation are kept.
     */
    private static String withPlainSpaces(String line) {
        int end = line.length();
        while (end > 0 && TextFile.isBlank(line.charAt(end - 1))) {
            end--;
        }
        String indented = INDENTATION.matcher(line.substring(0, end)).replaceFirst(found -> plain(found.group()));
        return GAPS.matcher(indented).replaceAll(found -> plain(found.group()));
    }

    private static String plain(String blanks) {
        return " ".repeat(blanks.length());
    }

    private @Nullable Node compose(List<String> lines) {
        LoadSettings settings = LoadSettings.builder()
                .setLabel(file.toString())
                .setSchema(YamlToJson.TYPED)
                .build();
        String text = String.join("\n", lines);
        try {
            Bounds bounds = new Bounds(2L * BYTES_MAX);
            for (Event event : new Parse(settings).parseString(text)) {
                String exceeded = bounds.exceededBy(event);
                if (!exceeded.isEmpty()) {
                    int line =
                            event.getStartMark().map(mark -> mark.getLine() + 1).orElse(0);
                    throw new ConfigurationException(file + " line " + line + ": " + exceeded);
                }
            }
            return new Compose(settings).composeString(text).orElse(null);
        } catch (MarkedYamlEngineException e) {
            int line = e.getProblemMark().map(mark -> mark.getLine() + 1).orElse(0);
            boolean isTab = line > 0
                    && line <= lines.size()
                    && INDENTED_BY_TAB.matcher(lines.get(line - 1)).matches();
            throw new ConfigurationException(file + (line == 0 ? "" : " line " + line) + ": not valid YAML: "
                    + (isTab
                            ? "the line is indented with a tab; use spaces"
                            : e.getProblem() + OtherBroker.hint(lines)));
        } catch (YamlEngineException e) {
            throw new ConfigurationException(file + ": not valid YAML: "
                    + String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
        }
    }

    private void flatten(String prefix, MappingNode mapping) {
        if (mapping.isRecursive()) {
            throw new ConfigurationException(file + " line " + line(mapping) + ": '" + prefix + "' contains itself");
        }
        for (NodeTuple pair : mapping.getValue()) {
            int line = line(pair.getKeyNode());
            if (!(pair.getKeyNode() instanceof ScalarNode name)) {
                throw new ConfigurationException(file + " line " + line + ": a key must be a plain string");
            }
            String key = prefix + TextFile.strip(name.getValue());
            if (key.length() > KEY_LENGTH_MAX || lines.size() >= KEYS_MAX) {
                throw new ConfigurationException(file + " line " + line + ": a file may have at most " + KEYS_MAX
                        + " keys of at most " + KEY_LENGTH_MAX + " characters");
            }
            Integer earlier = lines.putIfAbsent(key, line);
            if (earlier != null) {
                throw new ConfigurationException(file + " line " + line + ": the key '" + key
                        + "' is already set in line " + earlier + "; remove one of them");
            }
            add(key, pair.getValueNode(), line);
        }
    }

    private void add(String key, Node value, int line) {
        if (!(value instanceof ScalarNode) && YamlToJson.appliesTo(key)) {
            entries.add(new Entry(key, YamlToJson.convert(value, file + " line " + line + ": " + key), false, line));
        } else if (value instanceof MappingNode mapping) {
            flatten(key + ".", mapping);
            if (mapping.getValue().isEmpty() && key.startsWith(PluginKeys.SECTION + ".")) {
                entries.add(new Entry(key, null, false, line));
            }
        } else if (value instanceof SequenceNode list) {
            entries.add(new Entry(key, items(key, list), true, line));
        } else {
            entries.add(new Entry(key, isNull(value) ? null : ((ScalarNode) value).getValue(), false, line));
        }
    }

    private String items(String key, SequenceNode list) {
        Setting setting = Settings.find(key);
        List<String> parts = setting == null ? List.of() : setting.allowed();
        List<String> items = new ArrayList<>();
        for (Node item : list.getValue()) {
            if (item instanceof MappingNode mapping && !parts.isEmpty()) {
                items.add(words(key, mapping, parts));
            } else if (item instanceof ScalarNode scalar && !isNull(item)) {
                items.add(scalar.getValue());
            } else {
                String expected = setting == null
                        ? "nested keys, one per line as 'key: value'"
                        : parts.isEmpty()
                                ? "a list of strings or numbers"
                                : "strings (quoted if they start with #), or mappings with the keys "
                                        + String.join(", ", parts);
                throw new ConfigurationException(key + ": item " + (items.size() + 1) + " of the list (from " + file
                        + " line " + line(item) + ") is not allowed; expected " + expected);
            }
        }
        return join(setting, items);
    }

    /** Returns the one-line form of a list. The setting is null for an unknown key. */
    static String join(@Nullable Setting setting, List<String> items) {
        return String.join(
                setting != null && setting.type() == Setting.Type.LINES ? "; " : ",",
                keepsCommas(setting) ? items.stream().map(YamlFile::escaped).toList() : items);
    }

    private static boolean keepsCommas(@Nullable Setting setting) {
        return setting != null
                && setting.type() == Setting.Type.LIST
                && !WITHOUT_COMMAS.contains(
                        setting.key().substring(setting.key().lastIndexOf('.') + 1));
    }

    /** Escapes the commas of an item. The space keeps a final backslash from escaping the separator. */
    private static String escaped(String item) {
        return item.replace(",", "\\,") + (item.endsWith("\\") ? " " : "");
    }

    /** Converts a list item written as a mapping to its one-line form: the quoted values in field order. */
    private String words(String key, MappingNode item, List<String> parts) {
        Map<String, String> values = new HashMap<>();
        for (NodeTuple pair : item.getValue()) {
            String part = pair.getKeyNode() instanceof ScalarNode name ? TextFile.strip(name.getValue()) : "";
            String value = isNull(pair.getValueNode())
                    ? ""
                    : pair.getValueNode() instanceof ScalarNode scalar ? scalar.getValue() : "\"";
            boolean known = parts.contains(part);
            if (!known || UNQUOTABLE.matcher(value).find() || values.putIfAbsent(part, value) != null) {
                throw new ConfigurationException(key + ": '" + part + "' (from " + file + " line "
                        + line(pair.getKeyNode()) + ") is not allowed" + (known ? " with this value, or twice" : "")
                        + "; expected " + String.join(", ", parts)
                        + (known ? ", each once, with a value that has no quotes or semicolons" : ""));
            }
        }
        return parts.stream()
                .map(part -> '"' + values.getOrDefault(part, "") + '"')
                .collect(Collectors.joining(" "));
    }

    private static boolean isNull(Node node) {
        return node instanceof ScalarNode scalar
                && scalar.getScalarStyle() == ScalarStyle.PLAIN
                && NULL_LITERALS.contains(scalar.getValue());
    }

    private static int line(Node node) {
        return node.getStartMark().map(mark -> mark.getLine() + 1).orElse(0);
    }

    /**
     * Guards against YAML bombs, in which a few nested aliases ({@code *name}) expand to gigabytes. Measures the depth and
     * the expanded length of a document before it is loaded.
     */
    static final class Bounds {
        /** The maximum nesting depth, which exceeds that of any valid key. */
        static final int DEPTH_MAX = 20;

        private final long lengthMax;
        private final int depthMax;
        private final Map<Anchor, Long> lengths = new HashMap<>();

        /** The lengths of the currently open mappings and lists, innermost first. {@link #anchors} holds their anchors. */
        private final Deque<Long> open = new ArrayDeque<>();

        private final Deque<Anchor> anchors = new ArrayDeque<>();

        private static final Anchor NONE = new Anchor("none");

        /** @param lengthMax the maximum total length of all keys and values, counting one extra character for each */
        Bounds(long lengthMax) {
            this(lengthMax, DEPTH_MAX);
        }

        Bounds(long lengthMax, int depthMax) {
            this.depthMax = depthMax;
            this.lengthMax = lengthMax;
            open.push(0L);
        }

        /** Accounts for the next parser event. Returns a description of the exceeded limit, or the empty string. */
        String exceededBy(Event event) {
            switch (event.getEventId()) {
                case MappingStart, SequenceStart -> {
                    open.push(1L);
                    anchors.push(((NodeEvent) event).getAnchor().orElse(NONE));
                }
                case MappingEnd, SequenceEnd -> {
                    long length = open.pop();
                    lengths.put(anchors.pop(), length);
                    add(length);
                }
                case Scalar -> {
                    ScalarEvent scalar = (ScalarEvent) event;
                    long length = 1L + scalar.getValue().length();
                    scalar.getAnchor().ifPresent(anchor -> lengths.put(anchor, length));
                    add(length);
                }
                case Alias -> add(lengths.getOrDefault(((AliasEvent) event).getAlias(), 0L));
                default -> {
                    // Other events have no content.
                }
            }
            if (open.size() > depthMax) {
                return "the document is nested more than " + depthMax + " levels deep";
            }
            return open.element() > lengthMax
                    ? "with its aliases expanded, the document is longer than " + lengthMax + " characters"
                    : "";
        }

        private void add(long length) {
            open.push(open.pop() + length);
        }
    }
}
