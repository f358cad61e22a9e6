package io.covey.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.bucket.Redistribution;
import io.covey.bucket.model.BucketLimits;
import io.covey.storage.Durability;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.StorageException;
import io.covey.storage.StorageSettings;
import io.covey.storage.backup.BackupFile;
import io.covey.storage.backup.BackupRestore;
import io.covey.storage.disk.NioDisk;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DoctorTest {
    private static final StorageSettings SETTINGS = new StorageSettings(Durability.OS, 0, 1 << 20, 8_192);

    @TempDir
    Path temporary;

    private TestNode filled(Path directory) {
        TestNode node = new TestNode(NioDisk.open(directory), 3, SETTINGS, 1);
        for (int i = 0; i < 300; i++) {
            node.step();
        }
        return node;
    }

    @Test
    void aSoundDirectoryIsDescribedAndNotChanged() throws Exception {
        Path data = temporary.resolve("data");
        filled(data).abandon();
        List<String> before = names(data);

        StorageCheck doctor = StorageCheck.examine(data);

        assertThat(doctor.isIntact()).isTrue();
        assertThat(doctor.faults()).isEmpty();
        assertThat(doctor.lines())
                .contains("node        node-1", "no faults")
                .anyMatch(line -> line.endsWith("intact"));
        assertThat(names(data)).isEqualTo(before);
    }

    private static List<String> names(Path directory) throws Exception {
        try (var files = Files.list(directory)) {
            return files.map(file -> file.getFileName() + " " + file.toFile().length())
                    .sorted()
                    .toList();
        }
    }

    @Test
    void aDirectorySaysThatItsNodeWasDrainedUntilItIsToldOtherwise() {
        Path data = temporary.resolve("data");
        TestNode node = filled(data);
        assertThat(node.directory.hasLeft()).isFalse();
        node.directory.recordLeft(true);
        node.directory.recordAgreed(77);
        node.abandon();
        assertThat(StorageCheck.examine(data).lines()).anyMatch(line -> line.startsWith("drained     yes"));

        TestNode again = new TestNode(NioDisk.open(data), 3, SETTINGS, 2);
        assertThat(again.directory.hasLeft()).isTrue();
        assertThat(again.directory.agreed()).isEqualTo(77);
        again.directory.recordLeft(false);
        again.abandon();
        assertThat(StorageCheck.examine(data).lines()).noneMatch(line -> line.startsWith("drained"));
    }

    @Test
    void damageIsNamedAndARunningNodesDirectoryIsLeftAlone() throws Exception {
        Path data = temporary.resolve("data");
        TestNode node = filled(data);
        assertThatThrownBy(() -> StorageCheck.examine(data)).hasMessageContaining("is in use by a running node");
        node.abandon();
        assertThatThrownBy(() -> StorageCheck.examine(temporary)).hasMessageContaining("is not a node's directory");
        Path snapshot = data.resolve(names(data).stream()
                .filter(name -> name.startsWith("p00002-"))
                .findFirst()
                .orElseThrow()
                .split(" ")[0]);
        Files.write(snapshot, new byte[10]);

        StorageCheck doctor = StorageCheck.examine(data);

        assertThat(doctor.isIntact()).isFalse();
        assertThat(doctor.lines()).anyMatch(line -> line.startsWith("damage    " + snapshot.getFileName()));
        Path file = temporary.resolve("backup");
        assertThatThrownBy(() -> BackupFile.write(List.of(data), file)).hasMessageContaining("partition 2 is damaged");
    }

    @Test
    void aBackupOfTheNewestCopiesIsRestoredToAnEmptyDirectory() throws Exception {
        Path data = temporary.resolve("data");
        filled(data).abandon();
        Path older = temporary.resolve("older");
        TestNode behind = new TestNode(NioDisk.open(older), 3, SETTINGS, 1);
        for (int i = 0; i < 30; i++) {
            behind.step();
        }
        behind.abandon();
        Path file = temporary.resolve("backup");

        assertThat(BackupFile.write(List.of(older, data), file).summary()).contains("in 3 of 3 partitions");
        assertThatThrownBy(() -> BackupFile.write(List.of(data), file)).hasMessageStartingWith("cannot write " + file);
        Path restored = temporary.resolve("restored");
        BackupRestore.restore(file, restored, "node-1", "");

        List<RecoveredReplica> expected = StorageCheck.examine(data).copies();
        StorageDirectory directory = StorageDirectory.open(restored, "node-1", "", 3);
        List<RecoveredReplica> copies = directory.recover(BucketLimits.DEFAULT);
        directory.close();
        for (int i = 0; i < 3; i++) {
            new Redistribution(3, 3).resume(i, expected.get(i).bucket());
            assertThat(copies.get(i).bucket().digest())
                    .isEqualTo(expected.get(i).bucket().digest());
        }
        assertThatThrownBy(() -> BackupRestore.restore(file, restored, "node-1", ""))
                .hasMessageContaining("is not empty");
    }

    @Test
    void directoriesOfDifferentFormationsAreNotMixedIntoOneBackup() throws Exception {
        List<Path> directories = List.of(temporary.resolve("a"), temporary.resolve("b"));
        for (Path each : directories) {
            StorageDirectory directory = StorageDirectory.open(each, "n", "shop", 3);
            directory.recordFormation(each.toString());
            directory.close();
        }
        Path file = temporary.resolve("backup");

        assertThatThrownBy(() -> BackupFile.write(directories, file))
                .hasMessageContaining("different cluster formation");
        assertThat(file).doesNotExist();
    }

    private void assertRejected(byte[] content, String message) throws Exception {
        Path file = Files.write(temporary.resolve("invalid"), content);
        Path volume = Files.createDirectories(temporary.resolve("volume"));
        for (Path directory : List.of(volume, volume.resolve("new/data"))) {
            assertThatThrownBy(() -> BackupRestore.restore(file, directory, "n", ""))
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining(message);
            assertThat(volume).isEmptyDirectory();
        }
    }

    private static byte[] withInt(byte[] bytes, int offset, int value) {
        return ByteBuffer.wrap(bytes.clone()).putInt(offset, value).array();
    }

    @Test
    void anInvalidBackupIsRejectedAndLeavesNothingBehind() throws Exception {
        Path data = temporary.resolve("data");
        filled(data).abandon();
        Path file = temporary.resolve("backup");
        BackupFile.write(List.of(data), file);
        byte[] bytes = Files.readAllBytes(file);

        assertRejected(withInt(bytes, bytes.length - 8, 0x1234_5678), "fails its checksum at partition 2");
        assertRejected(Arrays.copyOf(bytes, bytes.length - 1), "is truncated");
        assertRejected(Arrays.copyOf(bytes, bytes.length + 1), "data after the last partition");
        assertRejected(withInt(bytes, 8, 999), "has format 999");
        assertRejected(withInt(bytes, 12, -1), "has a corrupt header"); // the partition count
        assertRejected(withInt(bytes, 20, 1), "unexpected partition 1"); // the first bucket's partition
        assertRejected(withInt(bytes, 20, 3), "unexpected partition 3");
        assertRejected(withInt(bytes, 24, -1), "is corrupt at partition 0"); // its length
        assertRejected(withInt(withInt(bytes, 24, 0), 28, 0), "is corrupt at partition 0"); // no bytes, valid checksum
        assertRejected(new byte[0], "is not a backup");
        assertRejected(new byte[] {(byte) 0xFD, '7', 'z'}, "is not a backup; decompress it first");
    }
}
