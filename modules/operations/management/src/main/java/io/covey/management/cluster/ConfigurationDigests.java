package io.covey.management.cluster;

import io.covey.api.ClusterApi.ConfigurationDifference;
import io.covey.api.ClusterApi.NodeStatus;
import io.covey.api.ClusterApi.PluginStatus;
import io.covey.auth.hash.Digest;
import io.covey.config.Configuration;
import io.covey.config.OptionSection;
import io.covey.config.WatchedFile.FileStamp;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Detects configuration drift. Each node has a digest per key: of its value, or of the content of the file that it
 * names. Only digests travel between nodes, and the REST API shows neither them nor the values. Thread-safe.
 */
public final class ConfigurationDigests {
    /** The keys that identify a node or size it for its machine, and the secrets that a rotation changes in turn. */
    private static final Pattern PER_NODE = Pattern.compile(
            "node\\..*|listeners\\.[^.]+\\.(host|port|socket-file)" + "|log\\.file|plugins\\.[^.]+\\.directory"
                    + "|management\\.(host|port|allowed-hosts)|mqtt\\.(server-reference|memory-limit)|auth\\.password-threads"
                    + "|storage\\.(directory|max-size)|cluster\\.(host|port|event-bus-port|zone|members|dns|initial-members"
                    + "|recovery-members|drain-on-stop|secret|former-secret)");

    /** Each node may have a certificate of its own, so it only matters whether these keys are set. */
    private static final Pattern CERTIFICATE =
            Pattern.compile("(?!auth\\.).*\\.(certificate-file|chain-file|key-file|key-password|certificates)");

    /** Excludes the options of plugins, which may name a file that they write. */
    private static final Pattern FILE = Pattern.compile("(?![^.]+\\.[^.]+\\.options\\.).*[.-]file");

    private static final Pattern NAMED_SECTION =
            Pattern.compile("(listeners|bridges|sinks|sources|plugins|validations|groups|tenants)\\..*");

    /** Enough to notice a difference, and too few to identify a secret. */
    private static final int DIGEST_BYTES = 4;

    private static final int CHUNK_BYTES = 64 << 10;

    /** Marks a key whose files are not in effect. */
    private static final String OVERRIDDEN = "overridden";

    private final Supplier<Configuration> configuration;
    private Map<String, FileDigest> files = Map.of();
    private volatile Snapshot snapshot = new Snapshot(Map.of(), "");

    /**
     * The digests of one node.
     *
     * @param summary the digest of all keys, or the empty string if they have not been computed yet
     */
    record Snapshot(Map<String, Object> byKey, String summary) {}

    private record FileDigest(FileStamp stamp, String digest) {}

    /** @param configuration returns the effective configuration */
    public ConfigurationDigests(Supplier<Configuration> configuration) {
        this.configuration = configuration;
    }

    Snapshot snapshot() {
        return snapshot;
    }

    /** Recomputes the digests. Reads only the files that have changed. Blocks on disk I/O. */
    public synchronized void refresh() {
        Configuration now = configuration.get();
        Map<String, FileDigest> used = new HashMap<>();
        Map<String, Object> byKey = new TreeMap<>();
        for (String key : now.keys()) {
            String value = now.text(key);
            if (Configuration.RUNTIME_OVERRIDE.equals(now.source(key))
                    && !FILE.matcher(key).matches()) {
                byKey.put(key, OVERRIDDEN);
            } else if (value.isEmpty() || PER_NODE.matcher(key).matches()) {
                byKey.put(key, "");
            } else if (CERTIFICATE.matcher(key).matches()) {
                byKey.put(key, "set");
            } else if (FILE.matcher(key).matches()) {
                byKey.put(key, used.computeIfAbsent(value, this::digestOfFile).digest());
            } else {
                byKey.put(key, digest(value.getBytes(StandardCharsets.UTF_8)));
            }
        }
        files = used;
        snapshot = new Snapshot(byKey, digest(byKey.toString().getBytes(StandardCharsets.UTF_8)));
    }

    private FileDigest digestOfFile(String name) {
        try {
            Path path = Path.of(name);
            FileStamp stamp = FileStamp.of(path);
            FileDigest known = files.get(name);
            if (known != null && known.stamp().equals(stamp)) {
                return known;
            }
            // Reading a pipe or a device could block.
            return new FileDigest(stamp, Files.isRegularFile(path) ? digestOfContent(path) : "no file");
        } catch (IOException | InvalidPathException unreadable) { // reported as a difference from readable files
            return new FileDigest(new FileStamp(0, 0, 0, null), "unreadable");
        }
    }

    private static String digestOfContent(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] chained = {};
            for (byte[] chunk = in.readNBytes(CHUNK_BYTES); chunk.length > 0; chunk = in.readNBytes(CHUNK_BYTES)) {
                chained = Digest.of("SHA-256", chained, chunk);
            }
            return digest(chained);
        }
    }

    private static String digest(byte[] bytes) {
        return HexFormat.of().formatHex(Digest.of("SHA-256", bytes), 0, DIGEST_BYTES);
    }

    /**
     * Lists the keys that differ, each with the groups of nodes that agree. A listener, bridge or sink that some nodes
     * lack is one entry.
     *
     * @param nodes the digests by key, by node name
     */
    static List<ConfigurationDifference> differences(SortedMap<String, Map<String, Object>> nodes) {
        Set<String> keys = new TreeSet<>();
        nodes.values().forEach(digests -> keys.addAll(digests.keySet()));
        Map<String, Set<String>> sections = new TreeMap<>();
        nodes.forEach((node, digests) -> digests.keySet().stream()
                .filter(key -> NAMED_SECTION.matcher(key).matches())
                .forEach(key -> sections.computeIfAbsent(Configuration.entryOf(key), name -> new TreeSet<>())
                        .add(node)));
        List<ConfigurationDifference> differences = new ArrayList<>();
        sections.forEach((section, owners) ->
                addIfDifferent(differences, section, "presence", nodes.keySet(), owners::contains));
        for (String key : keys) {
            if (nodes.values().stream().noneMatch(digests -> OVERRIDDEN.equals(digests.get(key)))) {
                boolean isFile =
                        FILE.matcher(key).matches() && !CERTIFICATE.matcher(key).matches();
                // A node without the key lacks its section, or runs another release. Only options have no default.
                Set<String> expected = OptionSection.isOption(key)
                        ? sections.getOrDefault(Configuration.entryOf(key), Set.of())
                        : Set.of();
                addIfDifferent(differences, key, isFile ? "content" : "value", nodes.keySet(), node -> {
                    Object digest = nodes.getOrDefault(node, Map.of()).get(key);
                    return digest == null && expected.contains(node) ? "" : digest;
                });
            }
        }
        return differences;
    }

    /** Lists the plugins whose version or jars differ between the nodes that have them. */
    static List<ConfigurationDifference> pluginDifferences(List<NodeStatus> nodes) {
        Map<String, Map<String, String>> builds = new TreeMap<>();
        for (NodeStatus node : nodes) {
            for (PluginStatus plugin : Objects.requireNonNullElse(node.plugins(), List.<PluginStatus>of())) {
                builds.computeIfAbsent("plugins." + plugin.name(), first -> new TreeMap<>())
                        .put(node.name(), plugin.version() + " " + plugin.checksum());
            }
        }
        List<ConfigurationDifference> differences = new ArrayList<>();
        builds.forEach((key, byNode) -> addIfDifferent(differences, key, "content", byNode.keySet(), byNode::get));
        return differences;
    }

    private static void addIfDifferent(
            List<ConfigurationDifference> differences,
            String key,
            String kind,
            Set<String> nodes,
            Function<String, @Nullable Object> valueOf) {
        Map<Object, List<String>> groups = new LinkedHashMap<>();
        for (String node : nodes) {
            Object value = valueOf.apply(node);
            if (value != null) {
                groups.computeIfAbsent(value, first -> new ArrayList<>()).add(node);
            }
        }
        if (groups.size() > 1) {
            differences.add(new ConfigurationDifference(key, kind, List.copyOf(groups.values())));
        }
    }
}
