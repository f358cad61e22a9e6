package io.covey.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.storage.disk.DiskReserve;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Timeout(120)
@Tag("slow")
class StoredConfigurationTest {
    private static JsonObject sink(String name, String sql, String topic) {
        String prefix = "sinks." + name;
        return JsonObject.of(
                prefix + ".type",
                "republish",
                prefix + ".sql",
                sql,
                prefix + ".topic",
                topic,
                prefix + ".retain",
                true);
    }

    /** Copies the files of a running node, which leaves what a crash would. */
    private static void copy(Path from, Path to) throws IOException {
        for (Map.Entry<Path, byte[]> file : readConsistently(from).entrySet()) {
            Path target = to.resolve(from.relativize(file.getKey()));
            Files.createDirectories(target.getParent());
            Files.write(target, file.getValue());
        }
    }

    /**
     * Retries if the node created, renamed or extended a file meanwhile. Otherwise the copy could hold a manifest that
     * is newer than its log, which no crash leaves.
     */
    private static Map<Path, byte[]> readConsistently(Path directory) {
        Exception changed = null;
        for (int attempt = 0; attempt < 1_000; attempt++) {
            try {
                Map<Path, Long> sizes = fileSizes(directory);
                Map<Path, byte[]> contents = new HashMap<>();
                for (Path file : sizes.keySet()) {
                    contents.put(file, Files.readAllBytes(file));
                }
                if (sizes.equals(fileSizes(directory))) {
                    return contents;
                }
            } catch (IOException | UncheckedIOException e) {
                changed = e;
            }
        }
        throw new AssertionError("the files keep changing", changed);
    }

    private static Map<Path, Long> fileSizes(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> !file.endsWith(DiskReserve.FILE)) // slow to read, and recreated at the start
                    .collect(
                            Collectors.toMap(file -> file, file -> file.toFile().length()));
        }
    }

    @Test
    void storedSinksAndRulesApplyToWhatACrashLeaves(@TempDir Path data, @TempDir Path crashed) throws Exception {
        try (ManagedNode node = new ManagedNode(data)) {
            node.api(
                    "PATCH",
                    "configuration",
                    sink("wills", "SELECT username FROM \"status/#\"", "seen/will/${username}")
                            .mergeIn(sink("due", "SELECT topic FROM \"due\"", "seen/due"))
                            .mergeIn(sink(
                                    "events",
                                    "SELECT clientid FROM \"$events/client_disconnected\"",
                                    "seen/event/${clientid}")));
            node.connectWithWill("ann");
            node.connectWithWill("bob");
            node.api("PATCH", "configuration", JsonObject.of("access.rules", "deny publish status/bob; allow all"));
            node.api("POST", "publish", JsonObject.of("topic", "$delayed/1/due", "payload", "1"));
            copy(data, crashed);
        }

        try (ManagedNode node = new ManagedNode(crashed)) {
            assertThat(node.await("/api/v1/retained", "seen/will/ann", "seen/due", "seen/event/ann", "seen/event/bob"))
                    .doesNotContain("status/bob", "seen/will/bob");
            node.await("/api/v1/traffic", "status/ann", "seen/will/ann");
        }
    }

    @Test
    void theOverridesOfARemovedSinkBlockNeitherAStartNorAnImport(@TempDir Path data) throws Exception {
        try (ManagedNode node =
                new ManagedNode(data, "sinks.old.type=republish", "sinks.old.topics=a", "sinks.old.topic=b")) {
            node.api("PATCH", "configuration", JsonObject.of("sinks.old.topics", "c", "sinks.old.topic", "d"));
        }

        try (ManagedNode node = new ManagedNode(data)) {
            JsonObject export = node.api("GET", "export", "");
            node.api("DELETE", "configuration?key=sinks.old", "");

            assertThat(node.api("POST", "import", export).getJsonArray("ignored"))
                    .containsExactly("sinks.old.topic", "sinks.old.topics");
            assertThat(node.send("PATCH", "/api/v1/configuration", JsonObject.of("sinks.typo.paused", true))
                            .status())
                    .isEqualTo(400);
        }
    }
}
