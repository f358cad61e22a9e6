package io.covey.bucket;

import static io.covey.bucket.BucketState.DEPARTURE_SESSIONS_MAX;
import static io.covey.bucket.TestBucket.NEVER_EXPIRES;
import static io.covey.bucket.TestBucket.NODE_A;
import static io.covey.bucket.TestBucket.NODE_B;
import static io.covey.bucket.TestBucket.SHARD_B;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.replay.ReplayedFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SlicedDepartureTest {
    private static final int CLIENTS = 3 * DEPARTURE_SESSIONS_MAX + 100;
    private static final Command DEPARTED = new Command.NodeDeparted(NODE_A);

    private final TestBucket bucket = new TestBucket();

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void eachWillIsPublishedOnceWhileClientsReconnectAndReplicasAreCopied(int seed) {
        Random random = new Random(seed);
        connectAll();

        int slices = 0;
        for (boolean more = true; more; slices++) {
            int before = connectedToA();
            more = bucket.answer(DEPARTED) instanceof Result.NodeList;
            assertThat(before - connectedToA()).isEqualTo(Math.min(before, DEPARTURE_SESSIONS_MAX));
            assertThat(more).isEqualTo(connectedToA() > 0);
            for (int i = 0; i < 10; i++) {
                bucket.openQuietly("c" + random.nextInt(CLIENTS), NEVER_EXPIRES);
            }
            if (slices == seed - 1) {
                bucket.backup = TestBucket.copy(bucket.backup, bucket.limits);
            }
        }

        assertThat(slices).isEqualTo(4);
        assertThat(wills())
                .hasSize(CLIENTS)
                .containsAll(IntStream.of(0, CLIENTS - 1).mapToObj(i -> "c" + i).toList())
                .doesNotHaveDuplicates();
        assertThat(bucket.<Result.NodeList>run(new Command.ReadNodes()).nodes()).containsExactly(NODE_B);
    }

    @Test
    void anEarlierFormatDisconnectsAllSessionsInOneCommand() {
        bucket.format = ReplayedFormat.SLICED_DEPARTURES - 1;
        connectAll();

        assertThat(bucket.answer(DEPARTED)).isInstanceOf(Result.Done.class);
        assertThat(connectedToA()).isZero();
    }

    private void connectAll() {
        for (int i = 0; i < CLIENTS; i++) {
            bucket.runQuietly(new Command.OpenSession(
                    "c" + i,
                    bucket.sender,
                    false,
                    i % 5 == 0 ? 0 : NEVER_EXPIRES,
                    10,
                    bucket.will("w/" + i, 0),
                    Command.OpenSession.IMMEDIATE));
        }
        bucket.sender = SHARD_B;
    }

    private int connectedToA() {
        Result.PendingSessions sessions =
                bucket.runQuietly(new MaintenanceCommand.ListPendingSessions(TestBucket.SHARD_A));
        return sessions.connected();
    }

    private List<String> wills() {
        List<String> clientIds = new ArrayList<>();
        long after = 0;
        do {
            Result.WillPage page = bucket.runQuietly(new MaintenanceCommand.ReadWills(after, Long.MAX_VALUE));
            page.wills().forEach(entry -> clientIds.add(TestBucket.will(entry).clientId()));
            after = page.after();
        } while (after != 0);
        return clientIds;
    }
}
