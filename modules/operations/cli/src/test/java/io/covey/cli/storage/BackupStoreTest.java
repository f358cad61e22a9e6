package io.covey.cli.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.storage.backup.BackupContents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupStoreTest {
    private static final String UNMARKED = "mq-20200101T020000Z.backup";
    private static final String OLDER = "mq-20200102T020000Z-0000000a.backup";
    private static final String NEWER = "mq-20200103T020000Z-0000000a.backup";
    private static final String OF_A_COPY = "mq-20200104T020000Z-0000000b.backup";
    private static final String OTHER_RELEASE = "mq-2-20300101T020000Z-0000000a.backup";
    private static final List<String> ALL =
            List.of(NEWER, UNMARKED, OF_A_COPY, OLDER, OTHER_RELEASE, OLDER + ".1.partial");

    private static String select(String wanted, String... files) {
        StoreOptions store = new StoreOptions();
        store.prefix = "mq";
        return store.select(wanted, List.of(files));
    }

    @Test
    void aClusterDeletesOnlyItsOwnOldFiles() {
        Instant now = Instant.parse("2020-02-01T00:00:00Z");

        assertThat(BackupName.of("mq", now, "0000000a").expired(ALL, 2)).containsExactly(OLDER);
        assertThat(BackupName.of("mq", now, "0000000b").expired(ALL, 1)).containsExactly(OF_A_COPY);
        assertThat(BackupName.of("mq", now, "").expired(ALL, 1)).isEmpty();
    }

    @Test
    void theNewFileStaysAlthoughTheClockWentBack() {
        BackupName name = BackupName.of("mq", Instant.EPOCH, "0000000a");

        assertThat(name.expired(List.of(name.file(), OLDER, NEWER), 2)).containsExactly(OLDER);
    }

    @Test
    void latestFindsTheFilesOfEveryRelease() {
        assertThat(select("latest", UNMARKED, OTHER_RELEASE, NEWER + ".partial"))
                .isEqualTo(UNMARKED);
        assertThat(select("latest", UNMARKED, NEWER, OLDER)).isEqualTo(NEWER);
        assertThatThrownBy(() -> select("yesterday", OLDER))
                .hasMessageContainingAll("'yesterday' was not found", OLDER);
    }

    @Test
    void latestDoesNotChooseBetweenClusters() {
        assertThatThrownBy(() -> select("latest", OLDER, NEWER, OF_A_COPY))
                .hasMessageContainingAll("ambiguous", NEWER, OF_A_COPY);
        assertThatThrownBy(() -> select("latest", NEWER, "mq-20210101T020000Z.backup"))
                .hasMessageContaining("ambiguous");
        assertThat(select(NEWER, NEWER, OF_A_COPY)).isEqualTo(NEWER);
    }

    @Test
    void latestTakesTheClusterThatHasReplacedTheOriginal() {
        String replacesA = "mq-20200103T120000Z-0000000b-from-0000000a.restored";
        assertThat(select("latest", UNMARKED, OLDER, NEWER, OF_A_COPY, replacesA))
                .isEqualTo(OF_A_COPY);
        assertThat(select("latest", OLDER, NEWER, replacesA))
                .as("its files were deleted")
                .isEqualTo(NEWER);

        String third = "mq-20200105T020000Z-0000000c.backup";
        assertThat(select(
                        "latest",
                        NEWER,
                        OF_A_COPY,
                        third,
                        replacesA,
                        "mq-20200104T120000Z-0000000c-from-0000000a.restored"))
                .isEqualTo(third);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "mq-20200102T120000Z-0000000b-from-0000000a.restored", // the original was still running
                "mq-20200103T120000Z-0000000b-from-0000000c.restored", // another original
                "mq-2-20200103T120000Z-0000000b-from-0000000a.restored"
            })
    void latestDoesNotTakeACopyForASuccessor(String marker) {
        assertThatThrownBy(() -> select("latest", OLDER, NEWER, OF_A_COPY, marker))
                .hasMessageContainingAll("ambiguous", NEWER, OF_A_COPY);
    }

    @Test
    void aUrlOrAMissingDirectoryIsNoStore(@TempDir Path directory) {
        StoreOptions store = new StoreOptions();
        for (String location :
                List.of("s3://bucket", "", directory.resolve("missing").toString())) {
            store.location = location;
            assertThatThrownBy(() -> store.open(directory)).hasMessageContaining("such as :s3:BUCKET/PATH");
        }
    }

    @Test
    void aBackupDeletesOnlyAbandonedTemporaryFiles(@TempDir Path directory) throws IOException {
        for (String old : List.of(OLDER, OLDER + ".1.partial", OLDER + ".partial", "notes.partial")) {
            Files.setLastModifiedTime(Files.createFile(directory.resolve(old)), FileTime.fromMillis(1));
        }
        Files.createFile(directory.resolve(OF_A_COPY + ".2.partial"));
        DirectoryStore store = new DirectoryStore(directory);

        store.add(NEWER, file -> new BackupContents(1, 1, 0, 0, 0, 0, 0));

        assertThat(store.list()).containsExactlyInAnyOrder(OLDER, "notes.partial", OF_A_COPY + ".2.partial");
    }
}
