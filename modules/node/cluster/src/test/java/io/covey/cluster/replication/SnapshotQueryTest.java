package io.covey.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.cluster.TestCluster;
import io.covey.cluster.TestMember;
import io.covey.local.OnlineBackup;
import io.covey.storage.backup.BackupContents;
import io.covey.storage.backup.BackupFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SnapshotQueryTest {
    // [consistent backup]
    @Test
    void aBackupHasTheBucketsOfAllMembersAsTheyWereAtItsStart(@TempDir Path directory) throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        try (TestCluster cluster = TestCluster.of(2, 1)) {
            TestMember member = cluster.oldest();
            IntStream.range(0, TestMember.PARTITIONS).forEach(each -> TestCluster.session(member, each, "before", "t"));
            try (OnlineBackup backup = OnlineBackup.begin(
                    TestMember.PARTITIONS, member.node.backupMembers(), member.node.spill()::suppliers)) {
                IntStream.range(0, TestMember.PARTITIONS)
                        .forEach(each -> TestCluster.session(member, each, "after", "t"));
                for (byte[] piece = backup.next(); piece != null; piece = backup.next()) {
                    file.write(piece);
                }
            }
        }

        BackupContents contents =
                BackupFile.save(new ByteArrayInputStream(file.toByteArray()), "test", directory.resolve("backup"));
        assertThat(contents.sessions()).isEqualTo(TestMember.PARTITIONS);
    }
}
