package io.covey.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.access.AccessControl;
import io.covey.access.AccessRules;
import io.covey.access.ClientIdentity;
import io.covey.access.DenialListener;
import io.covey.auth.password.PasswordFile;
import io.covey.bucket.command.Command;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.QoS;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Once a role or rule exists, a client without rules is refused, and losing the last rule does not change that. */
class ClientsWithoutRulesTest implements Administration.Node {
    private static final String HASH = Users.hash("any", "secret");
    private static final PasswordFile NO_FILE = PasswordFile.empty();
    private static final ClientIdentity ANONYMOUS = new ClientIdentity("c", null, "", Map.of());
    private static final ClientIdentity WITH_RULES =
            new ClientIdentity("c", "ann", "", Map.of(ClientIdentity.ACL, "{\"acl\":[]}"));
    private static final List<String> RULE = List.of("allow meters/%u/#");

    private final TestPartition partition = new TestPartition();
    private boolean isClustered;
    private Administration state;
    private AccessControl access;

    @Override
    public void applyOverrides(Map<String, String> values, Set<String> requested) {
        throw new AssertionError("the tests store no override");
    }

    @Override
    public void disconnectRevoked() {
        // There are no connections.
    }

    @Override
    public AccessControl access() {
        return access;
    }

    @AfterEach
    void stop() {
        if (state != null) {
            state.close();
        }
    }

    private static Configuration configuration(String... settings) {
        return ConfigurationLoader.load(null, Map.of(), List.of(settings));
    }

    private void restart(String... settings) {
        if (state != null) {
            state.sync().join();
        }
        stop();
        state = new Administration(partition, () -> partition.nowMillis, isClustered, this);
        access = AccessRules.open(configuration(settings), DenialListener.NONE, state.aclHistory());
        state.load();
        state.sync().join();
    }

    private void change(Runnable task) {
        state.change(() -> {
                    task.run();
                    return true;
                })
                .join();
    }

    private void putUser(String name, List<String> rules, List<String> roles) {
        change(() -> state.users().put(name, HASH, new Users.Profile(rules, roles, null), NO_FILE));
    }

    private Permissions permissions(ClientIdentity client) {
        AtomicReference<Permissions> permissions = new AtomicReference<>();
        access.permit(client, permissions::set);
        return permissions.get();
    }

    private boolean mayUseAnyTopic(String user) {
        String rules = state.rules(user);
        ClientIdentity client =
                new ClientIdentity("c", user, "", rules == null ? Map.of() : Map.of(ClientIdentity.RULES, rules));
        return access.refusal(client, "tcp", "stored-users") == null
                && permissions(client).mayPublish("anything", QoS.AT_LEAST_ONCE, false);
    }

    static IntStream seeds() {
        return IntStream.range(0, 30);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("slow")
    void noSequenceOfChangesAndRestartsOpensTheNodeAgain(int seed) {
        Random random = new Random(seed);
        restart();
        putUser("plain", List.of(), List.of());
        boolean hasHadRules = false;
        List<Integer> steps = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            int step = random.nextInt(13);
            steps.add(step);
            hasHadRules |= step < 5 || step > 10;
            switch (step) {
                case 0 -> change(() -> state.users().putRole("meter", RULE));
                case 1 -> putUser("meter-7", RULE, List.of());
                case 2 -> access.change(configuration("access.rules=" + RULE.get(0)));
                case 3 -> restart("access.rules=" + RULE.get(0));
                case 4 -> restart("access.rules=");
                case 5 -> change(() -> state.users().deleteRole("meter"));
                case 6 -> change(() -> state.users().reset("meter-7"));
                case 7 -> putUser("meter-7", List.of(), List.of());
                case 8 -> access.change(configuration());
                case 11 -> access.recordSuppliedRules(WITH_RULES, "http").join();
                case 12 -> restart("auth.sql.rules-query=SELECT * FROM acl WHERE username = %u");
                default -> restart();
            }

            assertThat(mayUseAnyTopic("plain")).as("%s", steps).isEqualTo(!hasHadRules);
            assertThat(permissions(ANONYMOUS).mayReceive("anything"))
                    .as("%s", steps)
                    .isEqualTo(!hasHadRules);
        }
        restart("access.allow-without-rules=true");
        assertThat(mayUseAnyTopic("plain")).isTrue();
    }

    @Test
    void aConnectedClientKeepsItsRulesUntilItIsDisconnected() {
        restart("access.rules=allow news");
        Permissions connected = permissions(ANONYMOUS);

        access.change(configuration());

        assertThat(access.refusal(ANONYMOUS, "tcp", "")).isEqualTo("no ACL rule applies to the client");
        assertThat(connected.mayReceive("news")).isTrue();
        assertThat(connected.mayReceive("anything")).isFalse();
    }

    @Test
    void resettingTheOnlyOverrideUndoesItButRemovingItsLastRuleDoesNot() {
        restart();
        access.change(configuration().with(Map.of("access.rules", ""), Configuration.RUNTIME_OVERRIDE));
        assertThat(access.refusesWithoutRules())
                .as("an empty override of an earlier release")
                .isFalse();
        access.change(configuration().with(Map.of("access.rules", "allow news"), Configuration.RUNTIME_OVERRIDE));
        Permissions connected = permissions(ANONYMOUS);

        access.change(configuration().with(Map.of("access.rules", ""), Configuration.RUNTIME_OVERRIDE));
        assertThat(access.refusesWithoutRules()).isTrue();

        access.change(configuration());
        assertThat(access.refusesWithoutRules()).isFalse();
        assertThat(connected.mayReceive("anything")).isTrue();
    }

    @Test
    void aTokenWithoutRulesIsRefusedOnceAnotherHasHadSome() {
        restart();
        ClientIdentity without = new ClientIdentity("c", "bob", "", Map.of());
        access.recordSuppliedRules(
                        new ClientIdentity("c", "root", "", Map.of(ClientIdentity.ACL, ClientIdentity.SUPERUSER_ACL)),
                        "jwt")
                .join();
        assertThat(access.refusal(without, "tcp", "jwt")).isNull();

        access.recordSuppliedRules(WITH_RULES, "jwt").join();
        restart();

        assertThat(access.refusal(without, "tcp", "jwt"))
                .isEqualTo("the credentials have no ACL rules, but those of others do");
        assertThat(access.refusal(without, "tcp", "password-file")).isNotNull();
        assertThat(access.refusal(WITH_RULES, "tcp", "jwt")).isNull();
        assertThat(access.refusal(ANONYMOUS, "tcp", "")).isEqualTo("no ACL rule applies to the client");
        assertThat(permissions(without).mayPublish("anything", QoS.AT_LEAST_ONCE, false))
                .as("a will or a delayed message")
                .isFalse();
    }

    @Test
    void theFirstClientWithRulesWaitsUntilAllNodesHaveAppliedThem() throws Exception {
        isClustered = true;
        restart();
        CompletableFuture<Boolean> asked = new CompletableFuture<>();
        CompletableFuture<Boolean> responded = new CompletableFuture<>();
        state.syncOthersWith(() -> {
            asked.complete(state.modifiedMillis(RecordKind.IDENTITY, "had-rules/anonymous") > 0);
            return responded;
        });

        CompletableFuture<?> first = access.recordSuppliedRules(WITH_RULES, "jwt");

        assertThat(asked.get(30, TimeUnit.SECONDS))
                .as("stored before the request")
                .isTrue();
        assertThat(first).isNotDone();
        assertThat(access.recordSuppliedRules(WITH_RULES, "sql")).isNotDone();
        responded.complete(true);
        first.get(30, TimeUnit.SECONDS);

        long later = partition.nowMillis + 3 * Administration.POLL_MILLIS;
        partition.nowMillis = later;
        restart();
        state.syncOthersWith(CompletableFuture::new);
        assertThat(access.recordSuppliedRules(WITH_RULES, "jwt")).isCompleted();
    }

    @Test
    void rulesThatCannotBeRecordedAdmitNobodyUntilTheyAre() {
        restart();
        partition.faults = () -> TestPartition.Fault.NOT_SERVING;
        assertThatThrownBy(access.recordSuppliedRules(WITH_RULES, "jwt")::join)
                .hasCauseInstanceOf(StoreUnavailableException.class);

        partition.faults = () -> TestPartition.Fault.NONE;
        access.recordSuppliedRules(WITH_RULES, "jwt").join();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"auth.allow-anonymous=false", "auth.http.url=http://localhost/", "listeners.tcp.password-file=p"
            })
    void clientEventsNeedAGrantOnANodeWithAuthentication(String setting) {
        restart(setting);
        Permissions connected = permissions(ANONYMOUS);
        assertThat(connected.maySubscribe("$events/#", QoS.AT_LEAST_ONCE, false))
                .isFalse();
        assertThat(connected.mayReceive("$SYS/brokers/n/clients/c/connected")).isFalse();

        access.change(configuration(setting, "access.open-events=true"));
        assertThat(connected.maySubscribe("$events/#", QoS.AT_LEAST_ONCE, false))
                .isTrue();
    }

    @Test
    void aListenersFileCannotBeEscapedOrLostButLeavesAnonymousListenersOpen(@TempDir Path directory)
            throws IOException {
        Path file = Files.writeString(directory.resolve("acl"), "allow news");
        restart("listeners.public.port=0", "listeners.public.access-file=" + file);
        restart("listeners.public.port=0");

        assertThat(access.refusal(ANONYMOUS, "tcp", "")).isNull();
        assertThat(access.refusal(ANONYMOUS, "public", "")).isNotNull();
        assertThat(mayUseAnyTopic("ann")).isFalse();
    }

    /** Stores a record as release 0.5 does, without any marker. */
    private void storeOld(RecordKind kind, String key, JsonObject value) {
        partition.apply(
                List.of(new Command.StoreRetained(Change.put(kind, key, value).toRecord(partition.nowMillis), null)));
    }

    private void storeOldUsers() {
        storeOld(RecordKind.USER, "backend", JsonObject.of(Users.HASH, HASH));
        storeOld(RecordKind.USER, "meter-7", JsonObject.of(Users.HASH, HASH, Users.RULES, new JsonArray(RULE)));
    }

    private List<String> rolesOf(String user) {
        return state.run(() -> state.users().describe(user, NO_FILE).roles()).join();
    }

    @Test
    void storedUsersWhoCouldUseAllTopicsGetAVisibleRole() {
        storeOldUsers();
        storeOld(RecordKind.ROLE, "unrestricted", JsonObject.of(Users.RULES, new JsonArray(RULE)));
        restart();
        putUser("newcomer", List.of(), List.of());
        change(() ->
                state.users().put("backend", HASH, new Users.Profile(null, null, Map.of("site", "oslo")), NO_FILE));
        restart();

        assertThat(rolesOf("backend")).containsExactly("unrestricted-2");
        assertThat(mayUseAnyTopic("backend")).isTrue();
        assertThat(mayUseAnyTopic("meter-7")).isFalse();
        assertThat(mayUseAnyTopic("newcomer")).isFalse();

        putUser("backend", List.of(), List.of());
        restart();
        assertThat(mayUseAnyTopic("backend")).isFalse();
    }

    @Test
    void theRoleOfTheMigrationDoesNotWidenTheRulesOfAToken() {
        storeOldUsers();
        restart();

        Permissions device = permissions(new ClientIdentity(
                "c",
                "backend",
                "",
                Map.of(
                        ClientIdentity.RULES,
                        state.rules("backend"),
                        ClientIdentity.ACL,
                        "{\"acl\":{\"pub\":[\"own\"]}}")));

        assertThat(device.mayPublish("own", QoS.AT_LEAST_ONCE, false)).isTrue();
        assertThat(device.mayPublish("anything", QoS.AT_LEAST_ONCE, false)).isFalse();
        assertThat(device.mayJoinForeign("$share/billing/own", QoS.AT_LEAST_ONCE))
                .isFalse();
    }

    @Test
    void usersUnderConfiguredRulesGetNoRole() {
        storeOldUsers();
        restart("access.rules=allow news");
        restart();

        assertThat(rolesOf("backend")).isEmpty();
        assertThat(mayUseAnyTopic("backend")).isFalse();
    }

    @Test
    void usersOfAClusterWithoutRulesGetNoRole() {
        storeOld(RecordKind.USER, "backend", JsonObject.of(Users.HASH, HASH));
        restart();
        assertThat(mayUseAnyTopic("backend")).isTrue();

        change(() -> state.users().putRole("meter", RULE));
        restart();

        assertThat(state.users().roles()).containsOnlyKeys("meter");
        assertThat(mayUseAnyTopic("backend")).isFalse();
    }
}
