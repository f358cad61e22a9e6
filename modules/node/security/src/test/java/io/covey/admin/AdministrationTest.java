package io.covey.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.admin.TestPartition.Fault;
import io.covey.auth.grant.Grant;
import io.covey.auth.grant.ManagementRole;
import io.covey.auth.password.PasswordFile;
import io.covey.config.ConfigurationException;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AdministrationTest {
    private static final String HASH = Users.hash("anna", "secret");
    private static final PasswordFile NO_FILE = PasswordFile.empty();
    private static final UserFile.Options AS_IT_IS = new UserFile.Options("auto", 0, false, false);

    private final TestPartition partition = new TestPartition();
    private final TestNode a = new TestNode();
    private final TestNode b = new TestNode();

    private final class TestNode implements Administration.Node {
        final Administration state = new Administration(partition, () -> partition.nowMillis, false, this);
        final AtomicInteger scans = new AtomicInteger();
        volatile Map<String, String> overrides = Map.of();
        volatile String invalidValue = "";
        volatile String backupId = "";

        @Override
        public String backupId() {
            return backupId;
        }

        Optional<LastBackup.Restored> beginBackup(String id) {
            backupId = id;
            return state.run(state.lastBackup()::begin).join();
        }

        @Override
        public void applyOverrides(Map<String, String> values, Set<String> requested) {
            if (values.containsValue(invalidValue)) {
                throw new ConfigurationException("no file " + invalidValue);
            }
            overrides = values;
        }

        @Override
        public void disconnectRevoked() {
            scans.incrementAndGet();
        }

        void run(Runnable change) {
            state.run(() -> {
                        change.run();
                        return true;
                    })
                    .join();
        }

        void ban(Bans.Type type, String value, long seconds) {
            run(() -> state.bans().put(type, Bans.canonical(type, value), "floods", "anna", seconds));
        }
    }

    @AfterEach
    void close() {
        a.state.close();
        b.state.close();
    }

    @Test
    void bridgesKeepTheirIdWhenARestoreChangesThatOfTheData() {
        assertThat(a.state.bridgeId("original")).isEqualTo("original");
        a.state.sync().join();
        b.state.sync().join();

        assertThat(b.state.bridgeId("restored")).isEqualTo("original");
    }

    @Test
    void aRestoredClusterKnowsTheFirstOfItsOriginals() {
        assertThat(a.beginBackup("first")).isEmpty();
        assertThat(a.beginBackup("")).as("a drill").isEmpty();

        a.backupId = "second";
        partition.advance(1_000);
        a.state.sync().join();

        assertThat(a.state.modifiedMillis(RecordKind.IDENTITY, "backup-lineage"))
                .as("noted before its first backup")
                .isEqualTo(partition.nowMillis);
        assertThat(a.beginBackup("second").map(LastBackup.Restored::origin)).hasValue("first");
        assertThat(a.beginBackup("third").map(LastBackup.Restored::origin)).hasValue("first");
    }

    @Test
    void bansMatchIdsUsersAndNetworksUntilTheyExpire() {
        a.ban(Bans.Type.CLIENT, "a/+/#", 0);
        a.ban(Bans.Type.USER, "ben", 60);
        a.ban(Bans.Type.ADDRESS, "10.1.2.3/20", 0);
        a.ban(Bans.Type.ADDRESS, "2001:DB8::1", 0);
        b.state.sync().join();

        assertThat(b.state.ban("a/+/#", null, "")).isEqualTo("the client id is banned: floods");
        assertThat(b.state.ban("c", "ben", "::1")).isEqualTo("the user is banned: floods");
        assertThat(b.state.ban("c", null, "10.1.15.255")).isEqualTo("the address is banned: floods");
        assertThat(b.state.ban("c", null, "2001:db8:0:0:0:0:0:1%eth0")).isNotNull();
        assertThat(b.state.ban("a/b/c", "Ben", "10.1.16.0")).isNull();
        assertThat(b.state.bans().list()).extracting(Bans.Ban::value).contains("10.1.0.0/20");

        partition.advance(60_000);
        assertThat(b.state.ban("c", "ben", "::1")).isNull();
        assertThatThrownBy(() -> a.ban(Bans.Type.ADDRESS, "example.com", 0)).hasMessageContaining("not an IP address");
    }

    @Test
    void aCertificateIsBannedByItsFingerprint() {
        String printed = "sha256 Fingerprint=" + "ab:".repeat(31) + "ab";
        a.ban(Bans.Type.CERTIFICATE, printed, 0);

        assertThat(a.state.bans().list()).extracting(Bans.Ban::value).containsExactly("AB".repeat(32));
        assertThatThrownBy(() -> a.ban(Bans.Type.CERTIFICATE, "0A1B", 0))
                .hasMessageContaining("not a SHA-256 fingerprint");
    }

    @Test
    void aSyncWithoutChangesScansNoConnections() {
        b.state.sync().join();
        int before = b.scans.get();
        b.state.sync().join();
        assertThat(b.scans).hasValue(before);

        a.ban(Bans.Type.CLIENT, "c", 0);
        b.state.sync().join();
        assertThat(b.scans).hasValue(before + 1);
    }

    @Test
    void aUsersRulesPrecedeThoseOfItsRolesAndAnAssignedRoleStays() {
        Users users = a.state.users();
        a.run(() -> users.putRole("meter", List.of("allow publish m/%u")));
        a.run(() -> users.put(
                "anna", HASH, new Users.Profile(List.of("deny publish m/x"), List.of("meter"), null), NO_FILE));
        a.run(() -> importAll(
                users,
                UserFile.parse(
                        "\uFEFF# exported\r\nanna:" + HASH + "\r\nben:" + HASH + "\r\n",
                        AS_IT_IS,
                        names -> Map.of(),
                        () -> false)));

        assertThat(a.state.user("anna").rules())
                .isEqualTo("the user's rules\tdeny publish m/x\nrole meter\tallow publish m/%u\n");
        assertThat(a.state.user("ben").rules()).isNull();
        assertThatThrownBy(() -> a.run(() -> users.deleteRole("meter"))).hasMessageContaining("'anna' has the role");
    }

    @Test
    void invalidUsersAreRejectedAndNothingIsStored() {
        Users users = a.state.users();
        List<String> tooMany = Collections.nCopies(Users.RULES_MAX + 1, "allow all");
        Map<String, Runnable> changes = Map.of(
                "needs a password", () -> users.put("anna", null, new Users.Profile(List.of(), null, null), NO_FILE),
                "rule 1 of the user",
                        () -> users.put("anna", HASH, new Users.Profile(List.of("permit x"), null, null), NO_FILE),
                "line break",
                        () -> users.put(
                                "anna",
                                HASH,
                                new Users.Profile(List.of("allow all a\nallow all"), null, null),
                                NO_FILE),
                "at most 1000", () -> users.put("anna", HASH, new Users.Profile(tooMany, null, null), NO_FILE),
                "no role 'x'", () -> users.put("anna", HASH, new Users.Profile(null, List.of("x"), null), NO_FILE),
                "line 2",
                        () -> importAll(
                                users,
                                UserFile.parse(
                                        "anna:" + HASH + "\nben:plain\n", AS_IT_IS, names -> Map.of(), () -> false)));

        changes.forEach(
                (message, change) -> assertThatThrownBy(() -> a.run(change)).hasMessageContaining(message));
        assertThat(users.count()).isZero();
    }

    @Test
    void aWriteBeyondTheSizeLimitSaysHowMuchWasStored() {
        Map<String, String> huge = Map.of("a", "small", "b", "x".repeat(70 << 20));

        assertThatThrownBy(() -> a.run(
                        () -> a.state.overrides().change(new Overrides.Edit(huge, Set.of(), /* restores= */ true))))
                .hasMessageContaining("limit of 64 MiB; 1 of 2 were stored");
    }

    @Test
    void aTokenIsFoundByItsSecretUntilItIsDeleted() {
        byte[] secret = a.state
                .run(() -> a.state
                        .tokens()
                        .create(new ApiTokens.Token("deploy", Grant.of(ManagementRole.OPERATE), "now", null)))
                .join()
                .getBytes(StandardCharsets.US_ASCII);
        b.state.sync().join();
        assertThat(b.state.tokens().find(secret).name()).isEqualTo("deploy");
        assertThat(b.state.tokens().find(new byte[1])).isNull();

        a.run(() -> a.state.tokens().delete("deploy"));
        b.state.sync().join();
        assertThat(b.state.tokens().find(secret)).isNull();
    }

    @Test
    void theUseOfATokenIsStoredOnceAMinuteForAllNodes() {
        Instant start = Instant.parse("2027-01-01T00:00:00Z");
        ApiTokens.Token token =
                new ApiTokens.Token("help", Grant.of(ManagementRole.SUPPORT), "now", start.plusSeconds(150));
        a.run(() -> a.state.tokens().create(token));

        Set<Instant> stored = new LinkedHashSet<>();
        for (int second = 0; second < 200; second += 10) {
            Administration node = (second % 20 == 0 ? a : b).state;
            node.sync().join();
            assertThat(node.tokens().use(token, start.plusSeconds(second))).isEqualTo(second < 150);
            node.sync().join();
            stored.add(b.state.run(() -> b.state.tokens().lastUse(token)).join());
        }
        assertThat(stored).containsExactly(start, start.plusSeconds(60), start.plusSeconds(120));

        a.run(() -> a.state.tokens().delete("help"));
        assertThat(a.state.tokens().lastUse(token)).isNull();
    }

    @Test
    void aUseDuringAnOutageIsStoredAfterItUnlessThereIsALaterOne() {
        Instant start = Instant.parse("2027-01-01T00:00:00Z");
        ApiTokens.Token once = new ApiTokens.Token("once", Grant.of(ManagementRole.READ), "now", null);
        ApiTokens.Token twice = new ApiTokens.Token("twice", Grant.of(ManagementRole.READ), "now", null);
        a.run(() -> List.of(once, twice).forEach(a.state.tokens()::create));
        b.state.sync().join();

        partition.faults = () -> Fault.NOT_SERVING;
        a.state.tokens().use(once, start);
        a.state.tokens().use(twice, start);
        assertThat(a.state.sync().join()).isNotEmpty();
        partition.faults = () -> Fault.NONE;
        b.state.tokens().use(twice, start.plusSeconds(90));
        b.state.sync().join();
        a.state.sync().join();

        assertThat(a.state.run(() -> a.state.tokens().lastUse(once)).join()).isEqualTo(start);
        assertThat(a.state.tokens().lastUse(twice)).isEqualTo(start.plusSeconds(90));
    }

    @Test
    void aNodeThatCannotApplyAnOverrideStaysUnreadyUntilItIsReset() {
        b.invalidValue = "/ca.pem";
        a.run(() ->
                a.state.overrides().change(new Overrides.Edit(Map.of("one", "/ca.pem", "two", "/ca.pem"), Set.of())));
        assertThat(b.state.pending()).isEqualTo("not loaded yet");
        b.state.load();
        assertThat(b.state.sync().join()).contains("no file /ca.pem");
        assertThat(b.state.pending()).contains("no file /ca.pem");

        b.run(() -> b.state.overrides().change(new Overrides.Edit(Map.of(), Set.of("one"))));
        b.run(() -> b.state.overrides().change(new Overrides.Edit(Map.of(), Set.of("two"))));

        assertThat(b.state.pending()).isEmpty();
    }

    @Test
    void aNodeThatRejoinsIsPendingUntilItHasReadTheRecordsAgain() {
        a.state.load();
        a.state.sync().join();

        a.state.invalidate();
        assertThat(a.state.pending()).isEqualTo("not loaded yet");

        a.state.load();
        a.state.sync().join();
        assertThat(a.state.pending()).isEmpty();
    }

    @Test
    void anOverrideThatCannotBeStoredDoesNotStayActive() {
        assertThatThrownBy(() -> a.run(() -> {
                    partition.faults = () -> Fault.NOT_SERVING;
                    a.state.overrides().change(new Overrides.Edit(Map.of("key", "value"), Set.of()));
                }))
                .hasCauseInstanceOf(StoreUnavailableException.class);

        assertThat(a.overrides).isEmpty();
        assertThat(a.state.problem()).contains("not ready");
    }

    @Test
    void theAuditLogKeepsTheNewestEntries() {
        for (int page = 0; page <= AuditEntries.KEPT / 1_000; page++) {
            List<JsonObject> entries = IntStream.range(page * 1_000, (page + 1) * 1_000)
                    .mapToObj(number -> new JsonObject().put(AuditEntries.ID, "%06d".formatted(number)))
                    .toList();
            a.run(() -> a.state.audit().add(entries));
        }
        b.state.sync().join();

        List<JsonObject> kept = b.state.audit().newestFirst().toList();
        assertThat(kept).hasSize(AuditEntries.KEPT);
        assertThat(kept.get(0).getString(AuditEntries.ID)).isEqualTo("010999");
    }

    @Test
    void anImportWarnsOfInvisibleCharactersAndGivesUpAtItsDeadline() {
        String csv = "user,password\nanna,a" + (char) 0xA0 + "b";

        assertThat(UserFile.parse(csv, AS_IT_IS, names -> Map.of(), () -> false).warnings())
                .singleElement()
                .asString()
                .contains("line 2", "invisible");
        assertThatThrownBy(() -> UserFile.parse(csv, AS_IT_IS, names -> Map.of(), () -> true))
                .isInstanceOf(StoreFullException.class);
    }

    @Test
    void aUserNameMayRepeatBetweenNamespacesAlsoInSeparateImports() {
        Users users = a.state.users();
        for (List<String> namespaces : List.of(List.of("acme", "beta"), List.of("gamma"), List.of("beta", "acme"))) {
            String csv = namespaces.stream()
                    .map(each -> "\nann," + HASH + "," + each)
                    .collect(Collectors.joining("", "user_id,password_hash,namespace", ""));
            a.run(() -> importAll(users, UserFile.parse(csv, AS_IT_IS, names -> Map.of(), () -> false)));
        }

        assertThat(users.count()).isEqualTo(3);
        assertThat(Stream.of("ann", "$tenants/beta/ann", "$tenants/gamma/ann")
                        .map(name -> a.state
                                .run(() -> users.describe(name, NO_FILE))
                                .join()
                                .attributes()
                                .get("namespace")))
                .containsExactly("acme", "beta", "gamma");
    }

    private static List<UserImportPlan.Item> importAll(Users users, UserFile file) {
        UserImportPlan plan = users.planImport(file, DeletionPolicy.RECORD_ONLY);
        plan.apply();
        return plan.items();
    }
}
