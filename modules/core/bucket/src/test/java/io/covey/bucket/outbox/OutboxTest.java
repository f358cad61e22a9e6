package io.covey.bucket.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.Result;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.Will;
import io.covey.bucket.replay.ReplayedFormat;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class OutboxTest {
    private final MemoryAccount account = new MemoryAccount(BucketLimits.DEFAULT);
    private final Outbox outbox = new Outbox(account);
    private final Will will = new TestBucket().will("will", 0);

    private void publish(int wills, IntFunction<String> clientId) {
        for (int i = 0; i < wills; i++) {
            outbox.publish(clientId.apply(i), will, 1_000);
            outbox.takeCreated();
        }
    }

    @Test
    void theWillsOfAnyNumberOfClientsAreKeptAndDisplaceNothing() {
        publish(2 * Outbox.ENTRIES_MAX, i -> "c" + i);

        assertThat(outbox.entries()).hasSize(2 * Outbox.ENTRIES_MAX);
        assertThat(outbox.add(new OutboxEffect.ReturnToGroup("$share/g/a", "c", 1, List.of(), true)))
                .isPositive();
        assertThat(outbox.dropped()).isZero();
    }

    @Test
    void aClientWithPendingWillsMayNotAddOneAtTheLimit() {
        publish(2 * Outbox.ENTRIES_MAX + 5, i -> "c" + i % Outbox.ENTRIES_MAX);
        assertThat(outbox.dropped()).isZero();
        assertThat(outbox.admitsWill("c0")).isFalse();
        assertThat(outbox.admitsWill("other")).isTrue();
    }

    @Test
    void aBucketAtFormat14DropsFurtherWillsOfTheSameClients() {
        account.setFormat(ReplayedFormat.ACCEPTED_MESSAGES - 1);
        publish(2 * Outbox.ENTRIES_MAX + 5, i -> "c" + i % Outbox.ENTRIES_MAX);

        assertThat(outbox.dropped()).isEqualTo(5);
    }

    @Test
    void aBucketAtFormat9DropsTheSameWillsAsAnOlderRelease() {
        account.setFormat(ReplayedFormat.WILL_BACKLOGS - 1);
        publish(Outbox.ENTRIES_MAX + 5, i -> "c" + i);

        assertThat(outbox.dropped()).isEqualTo(5);
    }

    @Test
    void aWillIsLeftToTheShardThatHasGotItInAResult() {
        int wills = 50_000;
        for (int i = 0; i < wills; i++) {
            outbox.publish("c" + i, will, 1_000);
        }
        int listed = outbox.takeCreated().size();
        assertThat(countRead(1_000)).isPositive().isEqualTo(wills - listed);

        outbox.relistWills("c" + (wills - 1));
        assertThat(countRead(1_000)).isEqualTo(wills - listed - 1);
        assertThat(countRead(1_001)).isEqualTo(wills);
    }

    private int countRead(long createdBeforeMillis) {
        int count = 0;
        long after = 0;
        do {
            Result.WillPage page = outbox.readWills(new MaintenanceCommand.ReadWills(after, createdBeforeMillis));
            count += page.wills().size();
            after = page.after();
        } while (after != 0);
        return count;
    }
}
