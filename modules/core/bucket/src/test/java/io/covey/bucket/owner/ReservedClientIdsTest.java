package io.covey.bucket.owner;

import static io.covey.bucket.command.Command.OpenSession.ANONYMOUS;
import static io.covey.bucket.command.Command.OpenSession.NO_TICKET;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.command.AccessCommand;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QueueLimits;
import io.covey.protocol.QoS;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReservedClientIdsTest {
    private static final Result DENIED = new Result.BoundToOtherUser();

    private static final int BYTES_MAX = 256 << 10;

    private final TestBucket bucket = new TestBucket();

    private Result open(String clientId, String user, long expirySeconds) {
        return bucket.runQuietly(new Command.OpenSession(
                clientId, bucket.sender, true, expirySeconds, 10, null, NO_TICKET, QueueLimits.BUCKET_DEFAULTS, user));
    }

    private void visit(String clientId, String user, long expirySeconds, boolean reserves) {
        long epoch = ((Result.SessionOpened) open(clientId, user, expirySeconds)).epoch();
        if (reserves) {
            bucket.runQuietly(new AccessCommand.ReserveClientId(clientId, user, BYTES_MAX));
        }
        bucket.closeQuietly(clientId, epoch);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 60})
    void anIdOutlivesItsSessionAndARestart(long expirySeconds) {
        visit("door", "ann", expirySeconds, true);
        assertThat(open("door", "bob", 0)).isEqualTo(DENIED);
        bucket.advanceSeconds(61);
        assertThat(open("door", "bob", 0)).isEqualTo(DENIED);
        bucket.tick();
        bucket.restart();

        assertThat(open("door", "bob", 60)).isEqualTo(DENIED);
        assertThat(open("door", ANONYMOUS, 0)).isEqualTo(DENIED);
        assertThat(open("door", "ann", 0)).isInstanceOf(Result.SessionOpened.class);
    }

    @Test
    void aNodeThatDiesBeforeItConfirmsTheReservationKeepsIt() {
        visit("door", "ann", 0, true);
        open("door", "ann", 0);

        bucket.run(new Command.NodeDeparted(TestBucket.NODE_A));

        bucket.sender = TestBucket.SHARD_B;
        assertThat(open("door", "bob", 0)).isEqualTo(DENIED);
    }

    @Test
    void aConnectionWhoseRulesIgnoreTheIdReleasesIt() {
        visit("door", "ann", 0, true);
        visit("door", "ann", 0, false);

        assertThat(open("door", "bob", 0)).isInstanceOf(Result.SessionOpened.class);
    }

    @Test
    void anOperatorReassignsOrReleasesAnId() {
        visit("door", "ann", 0, true);

        bucket.run(new Command.BindSession("door", "bob"));
        assertThat(bucket.answer(new AccessCommand.FindReservation("door")))
                .isEqualTo(new Result.Owners(true, List.of("bob")));
        assertThat(open("door", "ann", 0)).isEqualTo(DENIED);

        bucket.run(new Command.BindSession("door", ANONYMOUS));
        assertThat(open("door", "ann", 0)).isInstanceOf(Result.SessionOpened.class);
    }

    @Test
    void aSessionThatIsPreparedForTheFirstUserBelongsToTheOwnerOfItsId() {
        visit("door", "ann", 0, true);

        bucket.run(new Command.PrepareSession(
                "door", 60, ANONYMOUS, List.of(TestBucket.subscription("t", QoS.AT_LEAST_ONCE))));

        assertThat(open("door", "bob", 60)).isEqualTo(DENIED);
    }

    @Test
    void theIdsOfATenantEndWithIt() {
        visit("$tenants/acme/door", "ann", 0, true);
        visit("$tenants/acme2/door", "ann", 0, true);

        bucket.run(new MaintenanceCommand.DeleteTenant("acme"));

        assertThat(open("$tenants/acme/door", "bob", 0)).isInstanceOf(Result.SessionOpened.class);
        assertThat(open("$tenants/acme2/door", "bob", 0)).isEqualTo(DENIED);
    }

    private void visitWithRandomIds(int users, int idCharacters) {
        for (int i = 0; i < 20_000; i++) {
            bucket.nowMillis++;
            visit(Integer.toHexString(i * 0x9E3779B1).repeat(idCharacters / 8), "web" + i % users, 0, true);
        }
        bucket.tick();
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 200})
    @Tag("slow")
    void aUserWithRandomIdsEvictsOnlyItsOwn(int idCharacters) {
        for (int i = 0; i < 2_000; i++) {
            visit(i + "-door", i % 2 == 0 ? "fleet" : "device" + i, 0, true);
        }

        visitWithRandomIds(1, idCharacters);

        assertThat(bucket.owner.statistics().losses().reservedIds()).isGreaterThan(15_000);
        for (int i = 0; i < 2_000; i++) {
            assertThat(open(i + "-door", "web0", 0)).isEqualTo(DENIED);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 2_000})
    @Tag("slow")
    void manyUsersWithRandomIdsStayWithinTheLimit(int users) {
        visitWithRandomIds(users, 24);

        assertThat(bucket.owner.statistics().bytes()).isBetween(BYTES_MAX / 2L, BYTES_MAX + 4_096L);
    }
}
