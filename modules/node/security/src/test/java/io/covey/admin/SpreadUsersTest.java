package io.covey.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.covey.access.AccessRules;
import io.covey.access.DenialListener;
import io.covey.auth.AuthSettings;
import io.covey.auth.AuthenticatorChain;
import io.covey.auth.DueMessageAcl;
import io.covey.auth.hash.PasswordHash;
import io.covey.auth.hash.ScramHash;
import io.covey.auth.password.PasswordFile;
import io.covey.auth.password.UserLookup;
import io.covey.auth.provider.VerifiedPasswordCache;
import io.covey.broker.spi.Peer;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.AdminRecords;
import io.covey.bucket.model.Partitions;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.Credential;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.vertx.core.json.JsonObject;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two nodes share five real buckets, which have more users than the nodes cache. */
@Tag("slow")
class SpreadUsersTest implements RecordTransport, Administration.Node {
    private static final byte[] PASSWORD = "secret".getBytes(StandardCharsets.UTF_8);
    private static final String HASH = PasswordHash.ofPbkdf2(PASSWORD, 1);
    private static final PasswordFile NO_FILE = PasswordFile.empty();

    private final List<TestPartition> partitions =
            Stream.generate(TestPartition::new).limit(5).toList();
    private final Administration writer = new Administration(this, () -> partitions.get(0).nowMillis, true, this);
    private final Administration reader = new Administration(this, () -> partitions.get(0).nowMillis, true, this);
    private final Configuration configuration = ConfigurationLoader.load(
            null,
            Map.of(),
            List.of("auth.allow-anonymous=false", "tenancy.attribute=tenant", "tenancy.required=false"));
    private final AuthenticatorChain chain = AuthSettings.of(configuration)
            .open(AccessRules.open(configuration, DenialListener.NONE), new VerifiedPasswordCache(), reader);
    private final AtomicInteger finds = new AtomicInteger();
    private final AtomicInteger scans = new AtomicInteger();
    private volatile boolean failsAfterWrite;

    @Override
    public int partitionCount() {
        return partitions.size();
    }

    @Override
    public void read(int partition, long afterVersion, Consumer<Optional<Result.AdminChanges>> done) {
        partitions.get(partition).read(0, afterVersion, done);
    }

    @Override
    public void find(int partition, Command.ReadRetained read, Consumer<Optional<Result.RetainedPage>> done) {
        finds.incrementAndGet();
        ForkJoinPool.commonPool().execute(() -> partitions.get(partition).find(0, read, done));
    }

    @Override
    public void write(List<Message> records, long token, Consumer<Optional<List<Result.RetainedStored>>> done) {
        List<Result.RetainedStored> results = new ArrayList<>();
        records.forEach(record -> partitionOf(record.topic())
                .write(List.of(record), token, stored -> results.addAll(stored.orElseThrow())));
        done.accept(
                failsAfterWrite && AdminRecords.isSpread(records.get(0).topic()) && !isFence(records.get(0))
                        ? Optional.empty()
                        : Optional.of(results));
    }

    /** A change has no effect if its fence fails. */
    private static boolean isFence(Message record) {
        return record.topic().startsWith(AdminRecords.SPREAD_PREFIX + "\"fence");
    }

    private TestPartition partitionOf(String topic) {
        return partitions.get(Partitions.ofTopic(topic, partitions.size()));
    }

    @Override
    public void applyOverrides(Map<String, String> values, Set<String> requested) {}

    @Override
    public void disconnectRevoked() {
        scans.incrementAndGet();
    }

    @AfterEach
    void close() {
        chain.close();
        writer.close();
        reader.close();
    }

    private void change(Consumer<Users> change) {
        writer.change(() -> {
                    change.accept(writer.users());
                    return true;
                })
                .join();
    }

    private void put(String name, String... rules) {
        change(users -> users.put(name, HASH, new Users.Profile(List.of(rules), null, null), NO_FILE));
    }

    private void importFleet(int count, boolean prunes) {
        String text =
                IntStream.range(0, count).mapToObj(i -> "d" + i + ":" + HASH).collect(Collectors.joining("\n"));
        UserFile file = UserFile.parse(
                text, new UserFile.Options("auto", 0, prunes, false), writer.users()::hashesOf, () -> false);
        change(users -> users.planImport(file, DeletionPolicy.RECORD_ONLY).apply());
        sync();
    }

    private void spread() {
        importFleet(UserRecords.CACHED_MAX + 1, false);
    }

    private void sync() {
        assertThat(reader.sync().join()).isEmpty();
    }

    private AuthenticationStep connect(String user) {
        CompletableFuture<AuthenticationStep> step = new CompletableFuture<>();
        chain.authenticate(
                new Connect(ProtocolVersion.V5, false, true, 0, Properties.EMPTY, "c", null, user, PASSWORD),
                new Peer("127.0.0.1:1", "tcp", null, null),
                step::complete);
        return step.join();
    }

    @Test
    void aLateWriteOfASpreadUserDoesNotUndoItsDeletion() {
        spread();
        TestPartition slow = timeOutPut("d1", new Users.Profile(List.of("allow #"), null, null));

        reader.change(() -> reader.users().reset("d1")).join();
        slow.applyDelayed();

        assertThat(reader.run(() -> reader.users().describe("d1", NO_FILE).exists())
                        .join())
                .isFalse();
    }

    @Test
    void aLateWriteDoesNotChangeAUserThatALaterHolderHasOnlyRead() {
        spread();
        TestPartition slow = timeOutPut("late", new Users.Profile(List.of("allow #"), null, null));

        assertThat(reader.change(() -> reader.users().describe("late", NO_FILE).exists())
                        .join())
                .isFalse();
        slow.applyDelayed();

        assertThat(reader.users().count()).isEqualTo(UserRecords.CACHED_MAX + 1);
    }

    @Test
    void aLateWriteDoesNotCreateAUserWithARoleThatWasDeletedAsUnused() {
        spread();
        change(users -> users.putRole("admin", List.of("allow #")));
        TestPartition slow = timeOutPut("late", new Users.Profile(null, List.of("admin"), null));

        change(users -> users.deleteRole("admin"));
        slow.applyDelayed();

        assertThat(writer.users().count()).isEqualTo(UserRecords.CACHED_MAX + 1);
    }

    /** Returns the partition at which the write of a spread user waits. */
    private TestPartition timeOutPut(String name, Users.Profile profile) {
        String topic = SpreadUsers.topicOf(name);
        TestPartition slow = partitionOf(topic);
        assertThat(slow).as("the release of the lock overtakes the write").isNotSameAs(partitions.get(0));
        slow.isDelayed = records -> {
            failsAfterWrite = records.get(0).topic().equals(topic);
            return failsAfterWrite;
        };
        assertThatThrownBy(() -> change(users -> users.put(name, HASH, profile, NO_FILE)))
                .hasCauseInstanceOf(StoreUnavailableException.class);
        assertThat(failsAfterWrite).isTrue();
        slow.isDelayed = records -> false;
        failsAfterWrite = false;
        return slow;
    }

    @Test
    void connectionsAndListingsFollowRandomChangesAlsoOfAFailedWriter() {
        List<String> names =
                List.of("d0", "+", "#", "a/b", "a.b", "a0", "a*", "a\"", "/", "ü", "$tenants/t/a", "x".repeat(600));
        Map<String, String> model = new TreeMap<>(Map.of("d0", "allow t/0"));
        put("d0", "allow t/0"); // a cached user
        spread();
        importFleet(1, true);
        Map<String, Credential> connected = new HashMap<>();
        Random random = new Random(1);
        for (int step = 1; step <= 300; step++) {
            String name = names.get(random.nextInt(names.size()));
            String rule = random.nextInt(4) == 0 ? null : "allow t/" + step;
            int scansBefore = scans.get();
            failsAfterWrite = random.nextInt(5) == 0;
            Throwable failure = catchThrowable(() -> {
                if (rule == null) {
                    change(users -> users.reset(name));
                } else {
                    put(name, rule);
                }
            });
            assertThat(failure == null || failsAfterWrite).isTrue();
            model.compute(name, (key, before) -> rule);
            partitions.get(0).advance(random.nextInt(10) == 0 ? 2 * Change.TOMBSTONE_MILLIS : 1_000);
            if (step % 100 == 0) {
                System.gc();
            }
            sync();

            connected.forEach(
                    (user, credential) -> assertThat(credential.revocation() != null || credential.isOutdated())
                            .as(user)
                            .isEqualTo(user.equals(name)));
            if (connected.remove(name) != null) {
                assertThat(scans.get()).isGreaterThan(scansBefore);
            }
            if (rule != null) {
                AuthenticationStep accepted = connect(name);
                assertThat(accepted.reason()).isEqualTo(ReasonCode.SUCCESS);
                connected.put(name, accepted.credential());
            }
            assertListed(model.keySet(), random.nextBoolean() ? "" : name);
        }
    }

    private void assertListed(Set<String> names, String after) {
        assertThat(reader.users().scan(after, new TreeSet<>()))
                .toIterable()
                .extracting(Users.Stored::name)
                .isEqualTo(
                        names.stream().filter(name -> name.compareTo(after) > 0).toList());
        assertThat(reader.users().count()).isEqualTo(names.size());
    }

    @Test
    void anUnavailablePartitionRefusesItsUsersAndDelaysTheirChangesAndWills() {
        spread();
        String name = IntStream.range(0, 99)
                .mapToObj(i -> "d" + i)
                .filter(each -> partitionOf(SpreadUsers.topicOf(each)).equals(partitions.get(1)))
                .findFirst()
                .orElseThrow();
        Credential credential = connect(name).credential();
        put(name, "allow other");
        partitions.get(1).faults = () -> TestPartition.Fault.NOT_SERVING;

        assertThat(reader.sync().join()).isEqualTo(UserLookup.UNAVAILABLE);
        assertThat(connect(name).reason()).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
        BooleanSupplier isWillLoaded = new DueMessageAcl(chain).prepare("c", "[\"tcp\", \"" + name + "\", \"\"]");
        assertThat(isWillLoaded.getAsBoolean()).isFalse();
        assertThat(reader.hold(name)).failsWithin(Duration.ofMinutes(1));

        partitions.get(1).faults = () -> TestPartition.Fault.NONE;
        sync();
        assertThat(credential.isOutdated()).isTrue();
        assertThat(isWillLoaded.getAsBoolean()).isTrue();
    }

    @Test
    void rolesApplyToSpreadUsers() {
        spread();
        change(users -> users.putRole("zähler", List.of("allow a")));
        change(users -> users.put("d9999", null, new Users.Profile(null, List.of("zähler"), null), NO_FILE));
        sync();
        Credential credential = connect("d9999").credential();

        assertThatThrownBy(() -> change(users -> users.deleteRole("zähler")))
                .hasMessageContaining("'d9999' has the role");
        change(users -> users.putRole("zähler", List.of("allow b")));
        sync();
        assertThat(credential.isOutdated()).isTrue();
        assertThat(connect("unknown").reason()).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    }

    @Test
    void scramChallengesWithTheSaltOfASpreadUser() {
        spread();
        ScramHash hash = ScramHash.of(PASSWORD);
        change(users -> users.put("a,b", hash.text(), new Users.Profile(null, null, null), NO_FILE));
        sync();
        CompletableFuture<AuthenticationStep> step = new CompletableFuture<>();
        chain.enhanced(
                        new Connect(ProtocolVersion.V5, false, true, 0, Properties.EMPTY, "c", null, null, null),
                        "SCRAM-SHA-256",
                        new Peer("127.0.0.1:1", "tcp", null, null))
                .begin("n,,n=a=2Cb,r=nonce".getBytes(StandardCharsets.UTF_8), step::complete);

        assertThat(step.join().data())
                .asString(StandardCharsets.UTF_8)
                .contains(Base64.getEncoder().encodeToString(hash.salt()));
    }

    @Test
    @Timeout(60)
    void aUserLeavesTheCacheWithItsLastReference() throws InterruptedException {
        spread();
        WeakReference<Object> held = new WeakReference<>(reader.hold("d7").join());
        while (held.get() != null) {
            System.gc();
            Thread.sleep(10);
        }
        assertThat(connect("d7").reason()).isEqualTo(ReasonCode.SUCCESS);
    }

    @Test
    void pruningMoreThan250000UsersDeletesNone() {
        spread();
        int total = 250_002;
        for (int i = UserRecords.CACHED_MAX + 1; i < total; i++) {
            write(
                    List.of(SpreadUsers.recordOf(Change.put(RecordKind.USER, "d" + i, new JsonObject()), 0)),
                    0,
                    stored -> {});
        }
        assertThatThrownBy(() -> importFleet(1, true)).hasMessageContaining("would delete more than 250000 users");
        assertThat(reader.users().count()).isEqualTo(total);
    }
}
