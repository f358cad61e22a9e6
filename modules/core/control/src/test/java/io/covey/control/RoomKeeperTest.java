package io.covey.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class RoomKeeperTest {
    private record Submitted(int partition, Command command, Consumer<Result> confirmed) {}

    private final List<Submitted> submitted = new ArrayList<>();
    private final boolean[] beyond = new boolean[3];
    private long now = 100_000;

    private final LimitEnforcer keeper = new LimitEnforcer(
            new BucketCommands() {
                @Override
                public int partitionCount() {
                    return 3;
                }

                @Override
                public void submit(int partition, Command command, boolean urgent, Consumer<Result> confirmed) {
                    submitted.add(new Submitted(partition, command, confirmed));
                }

                @Override
                public boolean exceedsLimits(int partition) {
                    return beyond[partition];
                }

                @Override
                public long tickDueMillis(int partition) {
                    return 0;
                }

                @Override
                public void publishWills(int partition, long createdBeforeMillis) {}

                @Override
                public void publish(int partition, OutboxEntry entry, Runnable done) {
                    throw new AssertionError("nothing is published");
                }
            },
            () -> 600);

    private void later(int millis) {
        for (int passed = 0; passed < millis; passed += 10) {
            now += 10;
            keeper.tick(now);
        }
    }

    private void answer(int messages) {
        submitted.remove(0).confirmed.accept(new Result.MessagesDropped(messages));
    }

    @Test
    void limitsAreEnforcedInOwnedBucketsUntilTheyHold() {
        keeper.owned(new int[] {0, 1});
        beyond[1] = true;
        beyond[2] = true;
        later(500);
        assertThat(submitted).extracting(Submitted::partition).containsExactly(1);
        assertThat(submitted.get(0).command).isEqualTo(new MaintenanceCommand.EnforceLimits(600));

        answer(3);
        later(100);
        assertThat(submitted).hasSize(1);
        beyond[1] = false;
        answer(1);
        later(100);

        assertThat(submitted).isEmpty();
    }

    @Test
    void aBucketWithNothingToDropIsLeftAloneForATime() {
        keeper.owned(new int[] {0});
        beyond[0] = true;
        later(100);
        answer(0);

        later(LimitEnforcer.BACKOFF_MILLIS - 200);
        assertThat(submitted).isEmpty();
        later(300);

        assertThat(submitted).hasSize(1);
    }
}
