package io.covey.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.storage.Durability;
import io.covey.storage.MemoryDisk;
import io.covey.storage.StorageEvents;
import io.covey.storage.StorageSettings;
import io.covey.storage.disk.PageCacheState;
import io.covey.storage.log.DiskJournal;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** When a member's directory counts as one that may have lost confirmed writes. */
class UnsyncedWritesTest {
    private final List<DiskJournal> journals = new ArrayList<>();
    private MemoryDisk disk = new MemoryDisk();

    @AfterEach
    void close() {
        journals.forEach(DiskJournal::close);
    }

    private StorageDirectory start(Durability durability) {
        StorageDirectory directory = StorageDirectory.open(disk, "node", "cluster", 2);
        directory.recover(TestNode.LIMITS);
        journals.add(directory.begin(StorageSettings.of(durability), StorageEvents.NONE));
        return directory;
    }

    private void kill() {
        disk = disk.afterKill();
    }

    private void cutPower() {
        disk = disk.afterPowerLoss(new Random(1));
    }

    @Test
    void theDurabilityOfTheInterruptedRunDecides() {
        start(Durability.FSYNC);
        cutPower();
        assertThat(start(Durability.OS).mayLackWrites()).isFalse();
        cutPower();
        assertThat(start(Durability.FSYNC).mayLackWrites()).isTrue();
    }

    @Test
    void withFsyncADiskIsIncompleteWhileAnotherMemberDoesNotSync() {
        StorageDirectory upgraded = start(Durability.FSYNC);
        upgraded.recordCachesWrites(true);
        upgraded.recordCachesWrites(false);
        cutPower();
        StorageDirectory mixed = start(Durability.FSYNC);
        assertThat(mixed.mayLackWrites()).isFalse();

        mixed.recordCachesWrites(true);
        cutPower();
        StorageDirectory restarted = start(Durability.FSYNC);
        restarted.recordCachesWrites(false);
        assertThat(restarted.mayLackWrites()).isTrue();
    }

    @Test
    void aKilledProcessLosesNothing() {
        start(Durability.OS);
        kill();
        assertThat(start(Durability.FSYNC).mayLackWrites()).isFalse();
        cutPower();
        assertThat(start(Durability.OS).mayLackWrites()).isFalse();
    }

    @Test
    void aRebootAfterACleanShutdownLosesNothing() {
        start(Durability.OS);
        close();
        cutPower();
        assertThat(start(Durability.OS).mayLackWrites()).isFalse();
    }

    @Test
    void aFailedSyncCountsAsAPowerLoss() {
        start(Durability.OS);
        kill();
        PageCacheState.markSyncFailed(disk);
        assertThat(start(Durability.OS).mayLackWrites()).isTrue();
    }

    @Test
    void theLossOutlastsRestartsUntilTheClusterHasCaughtUp() {
        start(Durability.OS);
        cutPower();
        start(Durability.OS);
        close();
        StorageDirectory restarted = start(Durability.OS);
        assertThat(restarted.mayLackWrites()).isTrue();

        restarted.recordCaughtUp();
        assertThat(restarted.mayLackWrites()).isFalse();
        cutPower();
        assertThat(start(Durability.OS).mayLackWrites()).isTrue();
    }
}
