package io.covey.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.bucket.model.BucketVersion;
import io.covey.cluster.membership.AgreedSize;
import io.covey.cluster.membership.ReplicaInventory;
import io.covey.cluster.membership.ReplicaInventory.Copy;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RecoveryPlanTest {
    private static final RecoveryPlan.Rules THREE = new RecoveryPlan.Rules(3, 0, 1, false);
    private static final RecoveryPlan.Rules SALVAGE = new RecoveryPlan.Rules(3, 0, 1, true);
    private static final RecoveryPlan.Rules TWO_ARE_ENOUGH = new RecoveryPlan.Rules(3, 2, 1, false);
    private static final Copy ABSENT = new Copy(Copy.ABSENT, BucketVersion.ZERO);

    private final Map<String, ReplicaInventory> disks = new LinkedHashMap<>();

    private void disk(String node, String formation, Copy... copies) {
        disks.put(
                node,
                new ReplicaInventory(formation, List.of((long) node.charAt(0)), List.of(copies), 0, false, 0, false));
    }

    private static Copy sound(long generation, long number) {
        return new Copy(Copy.SOUND, new BucketVersion(generation, number));
    }

    private static Copy damaged(long generation, long number) {
        return new Copy(Copy.DAMAGED, new BucketVersion(generation, number));
    }

    @Test
    void theHighestGenerationWinsThenTheHighestNumberThenTheOldestMember() throws Exception {
        disk("a", "f", sound(1, 900), sound(2, 5), sound(1, 1), ABSENT);
        disk("b", "f", sound(2, 100), sound(2, 6), sound(1, 1), ABSENT);
        disk("c", "f", ABSENT, ABSENT, ABSENT, ABSENT);

        RecoveryPlan plan = RecoveryPlan.of(disks, 4, THREE);

        assertThat(plan.sources()).containsExactly("b", "b", "a", "");
        assertThat(plan.formation()).isEqualTo("f");
        assertThat(plan.earlier()).containsExactly(97L, 98L, 99L);
        assertThat(RecoveryPlan.read(plan.toBytes())).isEqualTo(plan);
    }

    @Test
    void aNodeThatWasScaledAwayIsNotAwaitedIfTheOthersHaveAllData() throws Exception {
        disk("a", "f", sound(1, 5));
        disk("b", "f", sound(1, 6));

        assertThatThrownBy(() -> RecoveryPlan.of(disks, 1, THREE, 3)).hasMessageContaining("2 of 3 are present");
        assertThat(RecoveryPlan.of(disks, 1, THREE, 2).sources()).containsExactly("b");
        assertThatThrownBy(() -> RecoveryPlan.of(disks, 1, new RecoveryPlan.Rules(4, 0, 1, false), 2))
                .hasMessageContainingAll("had 4 nodes when it stopped", "scale it to its previous size");
    }

    private void diskAfterPowerLoss(String node, Copy copy) {
        disks.put(node, new ReplicaInventory("f", List.of(), List.of(copy), 1, false, 0, true));
    }

    @Test // [durable before ack]
    void aDiskThatLostPowerDoesNotStandInForAMissingOne() throws Exception {
        diskAfterPowerLoss("a", sound(1, 5));
        disk("c", "f", ABSENT);

        assertThatThrownBy(() -> RecoveryPlan.of(disks, 1, THREE))
                .hasMessageContainingAll("2 of 3 are present", "recovery-members=2", "may LOSE DATA");
        assertThatThrownBy(() -> RecoveryPlan.of(disks, 1, THREE, 2))
                .as("scaled down")
                .hasMessageContaining("1 of those may have lost writes in a power failure");
        disk("new", "", ABSENT);
        assertThatThrownBy(() -> RecoveryPlan.of(disks, 1, THREE)).hasMessageContaining("in a power failure");

        assertThat(RecoveryPlan.of(disks, 1, TWO_ARE_ENOUGH).sources()).containsExactly("a");
        assertThat(RecoveryPlan.of(disks, 1, SALVAGE).sources()).containsExactly("a");
        assertThat(RecoveryPlan.of(disks, 1, new RecoveryPlan.Rules(3, 0, 2, false))
                        .sources())
                .as("a third replica is complete")
                .containsExactly("a");
    }

    @Test
    void disksThatAllLostPowerAreUsedOnceNoneIsMissing() throws Exception {
        diskAfterPowerLoss("a", sound(1, 5));
        diskAfterPowerLoss("b", sound(1, 6));
        diskAfterPowerLoss("c", ABSENT);

        assertThat(RecoveryPlan.of(disks, 1, THREE, 3).sources()).containsExactly("b");
    }

    @Test
    void aDrainedNodeThatStillCountsIsNotAwaitedWhenAllPodsArePresent() throws Exception {
        disk("a", "f", sound(1, 5));
        disk("b", "f", sound(1, 6));
        disk("c", "f", sound(1, 1));
        disks.computeIfPresent("c", (node, disk) -> disk.asDrained());

        assertThat(RecoveryPlan.of(disks, 1, THREE, 3).sources()).containsExactly("b");
    }

    @Test
    void aRestoreWaitsForEmptyMembersAndAcceptsTheSameBackupTwice() throws Exception {
        disk("empty", "", ABSENT, ABSENT);
        disk("restored", "", sound(1, 5), sound(1, 7));

        assertThatThrownBy(() -> RecoveryPlan.of(disks, 2, THREE))
                .hasMessage("the restore waits for all members: 2 of 3 are present; start the others with empty"
                        + " directories");
        disk("same", "", sound(1, 5), sound(1, 7));
        assertThat(RecoveryPlan.of(disks, 2, THREE).sources()).containsExactly("restored", "restored");
    }

    @Test
    void anInterruptedRestoreDoesNotAdviseContinuingWithoutTheRestoredNode() {
        disk("b", "", ABSENT, ABSENT);
        disk("c", "", ABSENT, ABSENT);
        assertThatThrownBy(() -> RecoveryPlan.of(disks, 2, THREE))
                .hasMessage("the nodes with the data left before they had distributed it; start them again");

        // The same nodes after a restart.
        disk("b", "f", sound(1, 5), ABSENT);
        disk("c", "f", ABSENT, ABSENT);

        assertThatThrownBy(() -> RecoveryPlan.of(disks, 2, THREE))
                .hasMessageStartingWith("the restore was interrupted")
                .hasMessageNotContaining("cluster.recovery-members");
    }

    @Test
    void aRestoreIsNeverMixedWithOtherData() {
        disk("restored", "", sound(1, 5), sound(1, 7));
        disk("empty", "", ABSENT, ABSENT);
        for (String formation : List.of("f", "")) {
            for (Copy other : List.of(sound(1, 6), sound(1, 8), damaged(2, 1))) {
                disk("other", formation, ABSENT, other);

                assertThatThrownBy(() -> RecoveryPlan.of(disks, 2, THREE))
                        .hasMessageStartingWith(
                                "one member was restored from a backup, but another has different data");
            }
        }
    }

    @Test
    void whatADiskHoldsIsReadAsItWasWritten() {
        ReplicaInventory inventory = new ReplicaInventory(
                "f", List.of(5L, -7L), List.of(ABSENT, sound(3, 4), damaged(1, 2)), 77, true, 1_800_000_000_000L, true);

        assertThat(ReplicaInventory.read(inventory.toBytes())).isEqualTo(inventory);
        assertThat(inventory.isEmpty()).isFalse();
    }

    @Test
    void membersAreWaitedForUnlessTheOperatorSaysHowManyAreEnough() throws Exception {
        disk("a", "f", sound(1, 1));
        disk("b", "f", sound(1, 2));

        assertThatThrownBy(() -> RecoveryPlan.of(disks, 1, THREE))
                .hasMessage("recovery waits for the members that hold the data: 2 of 3 are present;"
                        + " start the missing members. If they are permanently lost,"
                        + " cluster.recovery-members=2 continues"
                        + " without them and loses no data, since every partition has a replica here");
        assertThat(RecoveryPlan.of(disks, 1, TWO_ARE_ENOUGH).sources()).containsExactly("b");
    }

    @Test
    void aDamagedCopyIsPassedOverWhereASoundOneIsAsFar() throws Exception {
        disk("a", "f", damaged(1, 5));
        disk("b", "f", sound(1, 5));
        disk("c", "f", ABSENT);

        assertThat(RecoveryPlan.of(disks, 1, THREE).sources()).containsExactly("b");
    }

    @Test
    void aDamagedCopyThatIsAheadIsForTheOperatorToDecide() throws Exception {
        disk("a", "f", damaged(1, 6));
        disk("b", "f", sound(1, 5));
        disk("c", "f", ABSENT);

        assertThatThrownBy(() -> RecoveryPlan.of(disks, 1, THREE))
                .hasMessageStartingWith("the newest replica of partition 0 is corrupt");
        assertThat(RecoveryPlan.of(disks, 1, SALVAGE).sources()).containsExactly("b");
    }

    @Test
    void withoutASoundCopyNothingBeginsEmptyByItself() throws Exception {
        disk("a", "f", damaged(1, 6));
        disk("b", "f", ABSENT);
        disk("c", "f", ABSENT);

        assertThatThrownBy(() -> RecoveryPlan.of(disks, 1, THREE))
                .hasMessageStartingWith("no intact replica of partition 0 is left");
        assertThat(RecoveryPlan.of(disks, 1, SALVAGE).sources()).containsExactly("a");
    }

    @Test
    void aPartitionThatIsOnNoDiskBeginsEmptyOnlyWhereItsReplicasMustBeAmongThem() {
        disk("a", "f", sound(1, 1), ABSENT);
        RecoveryPlan.Rules one = new RecoveryPlan.Rules(3, 1, 1, false);

        assertThatThrownBy(() -> RecoveryPlan.of(disks, 2, one))
                .hasMessageStartingWith("no replica of partition 1 is on the disks of the running nodes");
    }

    /** What it had is on those that are counted; one that comes first after a stop of all must not stand for one that is not there yet. */
    @Test
    void aNodeThatWasDrainedIsNotCountedAndItsCopiesAreNotUsed() throws Exception {
        disk("a", "f", sound(1, 5), ABSENT);
        disks.put("drained", new ReplicaInventory("f", List.of(7L), List.of(sound(1, 6), ABSENT), 0, true, 0, false));
        disks.put("too", new ReplicaInventory("f", List.of(8L), List.of(ABSENT, ABSENT), 0, true, 0, false));

        assertThatThrownBy(() -> RecoveryPlan.of(disks, 2, THREE))
                .hasMessageStartingWith(
                        "recovery waits for the members that hold the data: 1 of 3 are present, and 2 drained,"
                                + " whose disks are ignored;")
                .hasMessageContaining("cluster.recovery-members=1 continues without them and LOSES DATA");
        disk("b", "f", ABSENT, sound(1, 3));
        disk("c", "f", sound(1, 4), sound(1, 3));

        RecoveryPlan plan = RecoveryPlan.of(disks, 2, THREE);
        assertThat(plan.sources()).containsExactly("a", "b");
        assertThat(plan.earlier()).contains(7L);
    }

    /** As when a StatefulSet becomes larger while it is down, or several disks are replaced. */
    @Test
    void nodesWithEmptyDisksDoNotStandForThoseThatHoldTheData() throws Exception {
        long three = new AgreedSize.VersionedSize(1, 3).encoded();
        disks.put("a", new ReplicaInventory("f", List.of(), List.of(sound(1, 5), ABSENT), three, false, 0, false));
        disk("new", "", ABSENT, ABSENT);
        disk("newer", "", ABSENT, ABSENT);

        assertThatThrownBy(() -> RecoveryPlan.of(disks, 2, THREE))
                .hasMessageStartingWith(
                        "recovery waits for the members that hold the data: 1 of 3 are present, 2 with an empty disk;")
                .hasMessageContaining("cluster.recovery-members=1 continues without them and LOSES DATA");
        disks.put("b", new ReplicaInventory("f", List.of(), List.of(ABSENT, sound(1, 3)), three, false, 0, false));
        assertThat(RecoveryPlan.of(disks, 2, THREE).sources())
                .as("all but one, and each partition has a copy on two")
                .containsExactly("a", "b");
    }

    @Test
    void aFormationThatNobodyHadHeardTheEndOfBeginsEmpty() throws Exception {
        disk("a", "f", ABSENT);
        disk("b", "", ABSENT);
        disk("c", "", ABSENT);

        assertThat(RecoveryPlan.of(disks, 1, THREE).sources()).containsExactly("");
    }

    @Test
    void disksOfDifferentLivesAreNotMixed() {
        disk("a", "f", sound(1, 1));
        disk("b", "g", sound(1, 2));
        disk("c", "", ABSENT);

        assertThatThrownBy(() -> RecoveryPlan.of(disks, 1, THREE))
                .hasMessageContaining("belong to different formations of the cluster [f, g]");
    }

    @Test
    void aPartitionWhoseSnapshotsAreMissingStartsEmptyOnlyWithSalvage() throws Exception {
        disk("a", "f", damaged(0, 0));
        disk("b", "f", damaged(0, 0));
        disk("c", "f", ABSENT);

        assertThatThrownBy(() -> RecoveryPlan.of(disks, 1, THREE)).hasMessageContaining("no intact replica");
        assertThat(RecoveryPlan.of(disks, 1, SALVAGE).sources()).containsExactly("");
    }
}
