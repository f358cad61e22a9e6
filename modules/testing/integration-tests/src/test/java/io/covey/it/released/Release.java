package io.covey.it.released;

import io.covey.it.Authority;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The fixtures of one release or development build: a directory that is named after its version. */
public record Release(String version) {
    static final Path ROOT = Path.of(System.getProperty("covey.root"));
    static final Path FIXTURES = ROOT.resolve("modules/testing/integration-tests/src/test/resources/released");
    static final Path KEYS = ROOT.resolve("modules/node/config/src/test/resources/released-keys.tsv");

    /** The release with the fixtures {@code held-*}, which it has written with {@code cluster.format-version: 14}. */
    public static final Release HELD = new Release("0.6.0");

    /** The Packet Identifier of the stored QoS 2 publishes that await PUBREL. */
    public static final int UNRELEASED_ID = 777;

    /** The fixtures that describe an interface instead of stored data. Only the latest release keeps them. */
    private static final Set<String> LATEST_ONLY = Set.of("names.txt", "values.yaml");

    /** The builds that predate a fixture. Every other one must have it. */
    private static final Map<String, Set<String>> PREDATING = Map.of(
            "one.backup.xz",
            Set.of("dev-9183d44"),
            "features.tar.xz",
            Set.of("dev-9183d44", "dev-bb93239"),
            "queues.tar.xz",
            Set.of("dev-9183d44", "dev-bb93239", "0.1.0", "0.2.0"),
            "fleet.tar.xz",
            Set.of("dev-9183d44", "dev-bb93239", "0.1.0", "0.2.0", "0.3.0"),
            "outcomes.tar.xz",
            Set.of("dev-9183d44", "dev-bb93239", "0.1.0", "0.2.0", "0.3.0", "0.4.0"),
            "owners.tar.xz",
            Set.of("dev-9183d44", "dev-bb93239", "0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0"));

    public static List<Release> all() throws IOException {
        try (Stream<Path> entries = Files.list(FIXTURES)) {
            return entries.filter(Files::isDirectory)
                    .sorted()
                    .map(directory -> new Release(directory.getFileName().toString()))
                    .toList();
        }
    }

    public static Release latest() throws IOException {
        return latestOf(all());
    }

    /** Returns the releases that must have this fixture, whether or not the file exists. */
    public static List<Release> with(String fixture) throws IOException {
        if (LATEST_ONLY.contains(fixture)) {
            return List.of(latest());
        }
        Set<String> predating = PREDATING.getOrDefault(fixture, Set.of());
        return all().stream()
                .filter(release -> !predating.contains(release.version()))
                .toList();
    }

    /**
     * Returns the releases whose fixture a test with the tag {@code sampled} opens. The gate opens the latest, and the
     * suite {@code search} opens all, including development builds.
     */
    public static List<Release> sampleWith(String fixture) throws IOException {
        return Boolean.getBoolean("covey.sample") ? List.of(latestOf(with(fixture))) : with(fixture);
    }

    static Release latestOf(List<Release> builds) {
        return builds.stream()
                .filter(build -> !build.version().startsWith("dev-"))
                .max(Comparator.comparing(release -> ModuleDescriptor.Version.parse(release.version())))
                .orElseThrow();
    }

    /** Returns the rows of one kind in {@code clients.tsv}, which describes every one-node, three-node and backup fixture. */
    public static Stream<String[]> clients(String kind) throws IOException {
        return Files.readAllLines(FIXTURES.resolve("clients.tsv")).stream()
                .map(line -> line.split("\t", -1))
                .filter(columns -> columns[0].equals(kind));
    }

    public Path file(String fixture) {
        return FIXTURES.resolve(version).resolve(fixture);
    }

    /** Extracts an archive into a directory, and returns that directory. */
    public Path unpack(String archive, Path directory) throws IOException, InterruptedException {
        Authority.run(List.of("tar", "-xJf", file(archive).toString(), "--no-same-owner", "-C", directory.toString()));
        return directory;
    }

    /** Decompresses the backup file into a directory, and returns the file. */
    public Path unpackBackup(Path directory) throws IOException, InterruptedException {
        Path copy = Files.copy(file("one.backup.xz"), directory.resolve("one.backup.xz"));
        Authority.run(List.of("xz", "--decompress", copy.toString()));
        return directory.resolve("one.backup");
    }

    @Override
    public String toString() {
        return version;
    }
}
