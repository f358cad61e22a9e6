package io.covey.broker.operator;

import static io.covey.broker.operator.PreparationOutcome.Kind.CREATED;
import static io.covey.broker.operator.PreparationOutcome.Kind.DIFFERS;
import static io.covey.broker.operator.PreparationOutcome.Kind.EXISTS;
import static io.covey.broker.operator.PreparationOutcome.Kind.INVALID;
import static io.covey.broker.operator.PreparationOutcome.Kind.REJECTED;
import static io.covey.broker.operator.PreparationOutcome.Kind.UNCONFIRMED;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.tenant.TenantQuota;
import io.covey.broker.tenant.TenantQuotas;
import io.covey.broker.tenant.TenantResource;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

@NullMarked
class SessionPreparationTest {
    private static final String COMMANDS = "cmd/${clientid}/#";

    private TestCluster cluster = new TestCluster();
    private TestCluster.TestNode node = cluster.start(1, 2);

    private static PreparedSession session(String clientId, String... filters) {
        return new PreparedSession(clientId, List.of(filters), QoS.AT_LEAST_ONCE, null, "");
    }

    private static List<PreparedSession> fleet(String prefix, int size) {
        return IntStream.range(0, size)
                .mapToObj(i -> session(prefix + i, COMMANDS))
                .toList();
    }

    private List<PreparationOutcome> start(List<PreparedSession> sessions, boolean dryRun) {
        List<PreparationOutcome> outcomes = new ArrayList<>();
        node.node.prepareSessions(sessions, dryRun, outcomes::addAll);
        cluster.time.pass(2_000);
        return outcomes;
    }

    private List<PreparationOutcome.Kind> prepare(List<PreparedSession> sessions) {
        return start(sessions, false).stream().map(PreparationOutcome::kind).toList();
    }

    @Test
    void devicesFindTheirCommandsAfterARestoreToAnotherPartitionCount() {
        List<PreparedSession> fleet = fleet("d", 2 * SessionPreparation.SLICE_FILTERS + 1);
        assertThat(start(fleet, true)).containsOnly(PreparationOutcome.CREATED);
        assertThat(prepare(fleet)).hasSameSizeAs(fleet).containsOnly(CREATED);
        node.client().connect("backend", true, 0).publish("cmd/d1000/a", "before", QoS.AT_LEAST_ONCE);
        cluster.time.pass(50);

        cluster = cluster.restoredTo(3);
        node = cluster.nodes.values().iterator().next();
        assertThat(prepare(fleet)).hasSameSizeAs(fleet).containsOnly(EXISTS);
        node.client().connect("backend", true, 0).publish("cmd/d1000/a", "after", QoS.AT_LEAST_ONCE);
        cluster.time.pass(50);

        assertThat(node.client().connect("d1000", false, 60).payloads()).containsExactly("before", "after");
        assertThat(node.client().connect("d999", false, 60).payloads()).isEmpty();
    }

    @Test
    void aConnectedClientKeepsItsConnection() {
        TestClient connected = node.client().connect("d0", true, 0);

        assertThat(prepare(fleet("d", 2))).containsExactly(DIFFERS, CREATED);
        assertThat(connected.closed).isFalse();
    }

    @Test
    void successWaitsForTheRoutesEvenIfTheSessionExists() { // [routes active before SUBACK]
        cluster.partitionsLiveAfterMicros = 3_000_000;
        for (PreparationOutcome.Kind expected : List.of(CREATED, EXISTS)) {
            List<PreparationOutcome> outcomes = start(fleet("d", 1), false);
            assertThat(outcomes).isEmpty();
            cluster.time.pass(2_000);
            assertThat(outcomes).extracting(PreparationOutcome::kind).containsExactly(expected);
        }
    }

    @Test
    void aSliceThatTimesOutEndsTheRequestOnce() {
        cluster.partitionsLiveAfterMicros = SessionPreparation.SLICE_MICROS_MAX + 1_000_000;
        List<PreparedSession> fleet = fleet("d", SessionPreparation.SLICE_FILTERS + 1);
        List<PreparationOutcome> outcomes = start(fleet, false);
        cluster.time.pass(70_000);

        assertThat(outcomes)
                .hasSameSizeAs(fleet)
                .extracting(PreparationOutcome::kind)
                .containsOnly(UNCONFIRMED);
    }

    @ParameterizedTest
    @EnumSource(names = {"SESSIONS", "SUBSCRIPTIONS"})
    void aTenantsQuotaCountsOnlyNewSessions(TenantResource resource) {
        node.node.limitTenants(new TenantQuotas(new TenantQuota(Map.of(resource, 700L), false), Map.of()));
        cluster.time.pass(2_000);
        assertThat(prepare(fleet("$tenants/acme/d", 600))).containsOnly(CREATED);

        List<PreparationOutcome.Kind> kinds = prepare(fleet("$tenants/acme/d", 1_200));

        assertThat(List.of(EXISTS, CREATED, REJECTED))
                .map(kind -> Collections.frequency(kinds, kind))
                .containsExactly(600, 100, 500);
        assertThat(prepare(fleet("$tenants/other/d", 1))).containsExactly(CREATED);
    }

    @ParameterizedTest
    @CsvSource({
        "'', t, 1 to 1024 bytes",
        "$sink/a/0, t, reserved",
        "$tenants/acme/$tenants/other/d, t, reserved",
        "$tenants/-/d, t, $tenants/NAME/ID",
        "+, cmd/${clientid}, topics of other clients",
        "d, cmd/${username}, unknown placeholder",
        "d, a/#/b, invalid Topic Filter",
        "d, $share/g/t, declare its group",
        "$tenants/acme/d, $tenants/other/#, outside the client's tenant"
    })
    void anInvalidRequestFailsAlone(String clientId, String filter, String reason) {
        List<PreparationOutcome> outcomes = start(List.of(session(clientId, filter), session("valid", "t")), false);

        assertThat(outcomes).extracting(PreparationOutcome::kind).containsExactly(INVALID, CREATED);
        assertThat(outcomes.get(0).reason()).contains(reason);
    }

    @Test
    void theLimitsOfClientsApply() {
        String[] many = IntStream.rangeClosed(0, PreparedSession.FILTERS_MAX)
                .mapToObj(i -> "t" + i)
                .toArray(String[]::new);

        assertThat(prepare(List.of(
                        session("d".repeat(1_025), "t"),
                        session("d\0", "t"),
                        session("d"),
                        session("d", many),
                        session("d", "a/".repeat(128) + "a"),
                        session("d".repeat(1_000), "%c".repeat(30_000)),
                        new PreparedSession("d", List.of("t"), QoS.AT_MOST_ONCE, null, ""),
                        new PreparedSession("d", List.of("t"), QoS.AT_LEAST_ONCE, 1L << 32, ""))))
                .hasSize(8)
                .containsOnly(INVALID);
    }
}
