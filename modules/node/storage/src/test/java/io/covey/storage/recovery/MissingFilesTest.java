package io.covey.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.storage.Durability;
import io.covey.storage.MemoryDisk;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.StorageSettings;
import io.covey.storage.format.FileManifest;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Recovery notices files that were deleted while the node was stopped. */
class MissingFilesTest {
    private static final StorageSettings SETTINGS = new StorageSettings(Durability.FSYNC, 0, 1 << 20, 4_096);

    private final MemoryDisk disk = new MemoryDisk();
    private long seed;

    private TestNode run(int batches) {
        TestNode node = new TestNode(disk, 3, SETTINGS, ++seed);
        for (int i = 0; i < batches; i++) {
            node.step();
        }
        node.abandon();
        return node;
    }

    private List<String> files(String pattern) throws IOException {
        return disk.list().stream().filter(name -> name.matches(pattern)).toList();
    }

    private void delete(List<String> names) throws IOException {
        assertThat(names).isNotEmpty();
        for (String name : names) {
            disk.delete(name);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"log-.*", "log-0+.seg", "p0.*", "log-.*|p0.*", "log-.*|covey.files", "newest"})
    void everyStartReportsTheLossUntilItIsAccepted(String pattern) throws IOException {
        run(200);
        List<String> segments = files("log-.*");
        delete(pattern.equals("newest") ? segments.subList(segments.size() - 2, segments.size()) : files(pattern));

        assertThat(run(0).copies).allMatch(replica -> replica.damage() != null);
        disk.reboot();
        assertThat(run(0).copies).allMatch(replica -> replica.damage() != null);

        run(50);
        assertThat(run(0).copies).allMatch(RecoveredReplica::isIntact);
    }

    @Test
    void filesThatAnEarlierReleaseHasDeletedAreNotMissing() throws IOException {
        run(50);
        byte[] manifest = disk.read(FileManifest.FILE);
        TestNode node = new TestNode(disk, 3, new StorageSettings(Durability.FSYNC, 0, 0, 4_096), ++seed);
        IntStream.range(0, 3).forEach(node.journal::forget);
        Awaitility.await().until(() -> files("p0.*|log-0+.seg").isEmpty());
        node.abandon();
        disk.put(FileManifest.FILE, manifest);

        TestNode upgraded = run(0);

        assertThat(upgraded.directory.faults()).isEmpty();
        assertThat(upgraded.copies).allMatch(replica -> replica.damage() == null);
    }
}
