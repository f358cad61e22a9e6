package io.covey.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.deadletter.MessageLetter;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import org.junit.jupiter.api.Test;

class ProtectedDeadLettersTest {
    private static final String ID = SessionKind.BRIDGE_DEAD_LETTERS.clientId("hub");

    private final TestBucket bucket = new TestBucket(BucketLimits.DEFAULT);

    private void storeOneLetter() {
        long epoch = bucket.connect(ID).epoch();
        bucket.subscribe(ID, epoch, "t", QoS.AT_LEAST_ONCE);
        bucket.close(ID, epoch);
        bucket.publish("t", "letter");
    }

    @Test
    void onlyAnOperatorWhoNamesThemRemovesThem() {
        storeOneLetter();

        bucket.batch(
                new MaintenanceCommand.EvictMessages(1 << 20),
                new MaintenanceCommand.EnforceLimits(1),
                new MaintenanceCommand.DeleteSessions(SessionSelection.OFFLINE));
        assertThat(bucket.describe(ID).queue().messages()).isEqualTo(1);
        assertThat(bucket.describe(ID).expirySeconds()).isGreaterThan(1);

        bucket.batch(new MaintenanceCommand.DeleteSessions(new SessionSelection(ID, false, 0)));
        assertThat(bucket.owner.statistics().sessions().all()).isZero();
    }

    @Test
    void theEarlierFormatEvictsThemLikeAReplicaOfTheEarlierRelease() {
        bucket.format = ReplayedFormat.PROTECTED_DEAD_LETTERS - 1;
        storeOneLetter();

        bucket.batch(new MaintenanceCommand.EvictMessages(1 << 20));

        assertThat(bucket.describe(ID).queue().messages()).isZero();
    }

    @Test
    void aBridgeMayBeNamedLikeTheSuffix() {
        assertThat(SessionKind.of("$bridge/dead-letters")).isEqualTo(SessionKind.BRIDGE);
        assertThat(SessionKind.of(ID).nameOf(ID)).isEqualTo("hub");
    }

    @Test
    void aBridgesLetterIsStoredOnceAndNoOtherCountsAsItsDuplicate() {
        TestBucket letters = new TestBucket();
        letters.close(ID, letters.connect(ID).epoch());
        Message message = letters.message("t", "same", QoS.AT_LEAST_ONCE);
        Message entry = new MessageLetter("rejected", message).encode(QoS.AT_LEAST_ONCE, Message.NEVER);

        for (int packetId : new int[] {2_049, 2, 2_049, 1_025, 1, 1, 2}) {
            letters.run(new DeclarationCommand.AppendDeadLetter(
                    ID, entry, DeduplicationId.ofQueuedMessage(ID, packetId, message), Long.MAX_VALUE));
            letters.restart();
        }

        assertThat(letters.describe(ID).queue().messages()).isEqualTo(4);
    }
}
