package io.covey.bucket.seen;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.Bucket;
import io.covey.bucket.Redistribution;
import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.Result.SessionSummary;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.seen.ConnectionEnd;
import io.covey.bucket.model.seen.ConnectionFilter;
import io.covey.bucket.model.seen.ConnectionOrigin;
import io.covey.bucket.model.seen.ConnectionStart;
import io.covey.bucket.model.seen.LastConnection;
import io.covey.protocol.ByteReader;
import io.covey.protocol.topic.Namespace;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class LastConnectionsTest {
    private static final long HOUR = 3_600_000;
    private static final List<String> ADDRESSES = List.of(
            "10.1.2.3:5555",
            "[2001:db8::ff00:42:8329]:65535",
            "[::1]:1",
            "[fe80::1%eth0]:7",
            "010.1.2.3:1",
            "1.2.3.400:70000",
            "/run/covey.sock",
            "",
            "[]:",
            "[2001:DB8:0:0:0:0:0:1]:8");
    private static final List<String> PREFIXES =
            List.of("", "meter-", "$tenants/a/", "$tenants/a-b/", "\uD83D\uDE00", "\uD83D\uDE01");

    private TestBucket bucket = new TestBucket();
    private ConnectionStart.Retention retention = new ConnectionStart.Retention(24 * HOUR, 1L << 30);

    private ConnectionOrigin origin(String user) {
        return new ConnectionOrigin("covey-0", "tcp", 5, "10.0.0.1:1000", user, "password", null, bucket.nowMillis);
    }

    private Command.OpenSession opening(
            String id, long expirySeconds, @Nullable String owner, @Nullable ConnectionOrigin origin) {
        return new Command.OpenSession(
                id,
                bucket.sender,
                false,
                expirySeconds,
                10,
                null,
                Command.OpenSession.IMMEDIATE,
                QueueLimits.BUCKET_DEFAULTS,
                owner,
                null,
                List.of(),
                origin == null ? null : new ConnectionStart(origin, true, retention));
    }

    private long open(String id, long expirySeconds, ConnectionOrigin origin) {
        return bucket.<Result.SessionOpened>run(opening(id, expirySeconds, null, origin))
                .epoch();
    }

    private void visitQuietly(
            String id, long expirySeconds, @Nullable String owner, @Nullable ConnectionOrigin origin, long forMillis) {
        long epoch = bucket.<Result.SessionOpened>runQuietly(opening(id, expirySeconds, owner, origin))
                .epoch();
        long end = bucket.nowMillis + forMillis;
        ConnectionEnd how =
                origin == null ? null : new ConnectionEnd("keepalive_timeout", end - forMillis / 1_000, end);
        bucket.runQuietly(new Command.CloseSession(id, epoch, -1, false, -1, null, how));
    }

    private static List<SessionSummary> search(TestBucket in, List<String> only, ConnectionFilter criteria) {
        SessionFilter filter =
                new SessionFilter("*", only, SessionFilter.ConnectionState.ANY, false, false, 0).with(criteria);
        List<SessionSummary> all = new ArrayList<>();
        Result.SessionList page;
        do {
            page = in.runQuietly(new MaintenanceCommand.FindSessions(
                    filter, all.isEmpty() ? "" : all.getLast().clientId(), 50));
            all.addAll(page.first());
        } while (page.selected() > page.first().size());
        return all;
    }

    private static Map<String, LastConnection> records(List<SessionSummary> found) {
        Map<String, LastConnection> records = new TreeMap<>();
        found.stream()
                .filter(each -> each.last() != null)
                .forEach(each -> records.put(each.clientId(), Objects.requireNonNull(each.last())));
        return records;
    }

    private Map<String, LastConnection> records() {
        return records(search(bucket, List.of(), ConnectionFilter.ALL));
    }

    private ConnectionEnd endOf(String id) {
        return Objects.requireNonNull(Objects.requireNonNull(records().get(id)).end());
    }

    private ConnectionOrigin randomOrigin(String id, Random random) {
        String user = List.of("", Namespace.local(id), "CN=" + Namespace.local(id) + ",O=Acme", "fleet")
                .get(random.nextInt(4));
        ConnectionOrigin.Certificate certificate = random.nextBoolean()
                ? null
                : new ConnectionOrigin.Certificate(
                        "CN=CA " + random.nextInt(200),
                        List.of("00FF", "-01", "abc", "").get(random.nextInt(4)),
                        random.nextInt());
        return new ConnectionOrigin(
                "node-" + random.nextInt(3),
                "tls",
                3 + random.nextInt(3),
                ADDRESSES.get(random.nextInt(ADDRESSES.size())),
                user,
                user.isEmpty() ? "" : "password",
                certificate,
                bucket.nowMillis);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    @Tag("slow")
    void recordsEqualAModelThroughRestartsAndAChangeOfThePartitionCount(long seed) {
        Random random = new Random(seed);
        bucket.varyingDormancy(seed);
        Map<String, LastConnection> model = new TreeMap<>();
        Set<String> persistent = new HashSet<>();
        for (int step = 1; step <= 1_500; step++) {
            bucket.nowMillis += random.nextInt(120_000);
            String id = PREFIXES.get(random.nextInt(PREFIXES.size())) + random.nextInt(120);
            int action = random.nextInt(20);
            if (action == 0 && persistent.remove(id)) {
                bucket.runQuietly(new MaintenanceCommand.DeleteSessions(new SessionSelection(id, false, 0)));
                model.remove(id);
            } else if (action == 1) {
                bucket.runQuietly(new Command.BindSession(id, Command.OpenSession.ANONYMOUS));
            } else {
                ConnectionOrigin origin = action == 2 ? null : randomOrigin(id, random);
                boolean stays = random.nextInt(3) == 0;
                String owner = origin == null || origin.user().isEmpty()
                        ? null
                        : Namespace.containing(id).id(origin.user());
                bucket.runQuietly(new Command.BindSession(id, Command.OpenSession.ANONYMOUS));
                visitQuietly(id, stays ? TestBucket.NEVER_EXPIRES : 0, owner, origin, 5_000);
                long end = bucket.nowMillis + 5_000;
                model.compute(
                        id,
                        (same, before) -> origin == null
                                ? null
                                : new LastConnection(origin, new ConnectionEnd("keepalive_timeout", end - 5, end)));
                persistent.remove(id);
                persistent.addAll(stays ? Set.of(id) : Set.of());
            }
            if (step % 100 == 0) {
                bucket.nowMillis += step % 500 == 0 ? 20 * HOUR : 0;
                bucket.tick();
                bucket.restart();
                model.entrySet()
                        .removeIf(each -> !persistent.contains(each.getKey())
                                && bucket.nowMillis - LastConnection.disconnectedAtMillis(each.getValue(), 0)
                                        >= retention.millis());
                assertSearchesEqual(model, id);
            }
        }
        assertThat(redistributed()).isEqualTo(model);
    }

    private void assertSearchesEqual(Map<String, LastConnection> model, String id) {
        List<SessionSummary> all = search(bucket, List.of(), ConnectionFilter.ALL);
        assertThat(all).extracting(SessionSummary::clientId).isSorted().doesNotHaveDuplicates();
        assertThat(records(all)).isEqualTo(model);
        assertThat(records(search(bucket, List.of(id), ConnectionFilter.ALL)).get(id))
                .isEqualTo(model.get(id));
        assertThat(records(search(
                                bucket,
                                List.of(),
                                new ConnectionFilter("CN=*", "[", "", 0, Integer.MAX_VALUE, HOUR, true)))
                        .keySet())
                .containsExactlyElementsOf(model.entrySet().stream()
                        .filter(each -> {
                            ConnectionOrigin origin = each.getValue().origin();
                            return origin.user().startsWith("CN=")
                                    && origin.address().startsWith("[")
                                    && origin.certificate() != null
                                    && bucket.nowMillis
                                                    - Objects.requireNonNull(each.getValue()
                                                                    .end())
                                                            .seenAtMillis()
                                            >= HOUR;
                        })
                        .map(Map.Entry::getKey)
                        .toList());
    }

    private Map<String, LastConnection> redistributed() {
        Redistribution redistribution = new Redistribution(1, 3);
        redistribution.scan(0, TestBucket.copy(bucket.owner, bucket.limits));
        Map<Integer, byte[]> fragments = new TreeMap<>();
        redistribution.split(
                0,
                TestBucket.copy(bucket.owner, bucket.limits),
                (partition, bytes) -> fragments.put(partition, bytes.writer().toByteArray()));
        Map<String, LastConnection> all = new TreeMap<>();
        fragments.forEach((partition, bytes) -> {
            TestBucket part = new TestBucket();
            part.owner = redistribution.merge(partition, List.of(new ByteReader(bytes)));
            part.backup = TestBucket.copy(part.owner, part.limits);
            all.putAll(records(search(part, List.of(), ConnectionFilter.ALL)));
        });
        return all;
    }

    @ParameterizedTest
    @ValueSource(longs = {0, TestBucket.NEVER_EXPIRES})
    void afterAnOutageTheConnectionEndedAtTheCrashAndTheExpiryStartsAtTheRecovery(long expirySeconds) {
        open("device", expirySeconds, origin("u"));
        bucket.advanceSeconds(3_600);
        bucket.sender = TestBucket.SHARD_B;
        bucket.tick();
        long crashedAtMillis = bucket.nowMillis + 60_500; // just before the next tick of an idle bucket
        for (int recovery = 0; recovery < 2; recovery++) { // the first recovery crashes too
            bucket.nowMillis += 5 * HOUR;
            bucket.restart();
            bucket.self++;
            bucket.tick();
            bucket.advanceSeconds(12);
        }
        bucket.run(new Command.NodeDeparted(TestBucket.NODE_A));

        assertThat(endOf("device").reason()).isEqualTo("node_lost");
        assertThat(endOf("device").disconnectedAtMillis()).isBetween(crashedAtMillis - 60_000, crashedAtMillis);
        if (expirySeconds > 0) {
            assertThat(bucket.describe("device").disconnectedAtMillis()).isEqualTo(bucket.nowMillis);
        }
    }

    @Test
    void aNodeThatSurvivesANewOwnerIsLostAtItsOwnTime() {
        open("device", 60, origin("u"));
        bucket.sender = TestBucket.SHARD_B;
        bucket.advanceSeconds(50);
        bucket.self++;
        bucket.tick();
        bucket.advanceSeconds(3_600);
        bucket.run(new Command.NodeDeparted(TestBucket.NODE_A));

        assertThat(endOf("device").seenAtMillis()).isEqualTo(bucket.nowMillis);
    }

    @Test
    void anExpiredSessionLeavesItsRecordToAPreparedOne() {
        visitQuietly("device", 10, "u", origin("u"), 0);
        bucket.advanceSeconds(11);
        bucket.tick();
        assertThat(search(bucket, List.of(), ConnectionFilter.ALL))
                .extracting(SessionSummary::trait)
                .containsExactly(SessionSummary.Trait.ENDED);

        bucket.run(new Command.PrepareSession("device", 60, "other", List.of()));
        assertThat(Objects.requireNonNull(bucket.describe("device").last())
                        .origin()
                        .user())
                .isEqualTo("u");
    }

    @Test
    void aFloodOfClientIdsEvictsOnlyItsOwnTenantAndADeletedTenantLeavesNothing() {
        retention = new ConnectionStart.Retention(24 * HOUR, 20_000);
        visitQuietly("$tenants/quiet/device", 0, null, origin("u"), 0);
        for (int i = 0; i < 3_000; i++) {
            bucket.nowMillis++;
            visitQuietly("$tenants/noisy/" + i, 0, null, origin("u"), 0);
        }
        assertThat(records())
                .containsKeys("$tenants/quiet/device", "$tenants/noisy/2999")
                .doesNotContainKey("$tenants/noisy/0");
        assertThat(bucket.owner.statistics().bytes()).isLessThan(22_000);
        assertThat(bucket.owner.statistics().losses().lastConnections())
                .isEqualTo(3_001 - records().size());

        for (String tenant : List.of("noisy", "quiet")) {
            boolean more = true;
            while (more) {
                more = bucket.<Result.SessionsDeleted>run(new MaintenanceCommand.DeleteTenant(tenant))
                        .more();
            }
        }
        assertThat(records()).isEmpty();
        assertThat(bucket.owner.statistics().bytes())
                .isEqualTo(new TestBucket().owner.statistics().bytes());
    }

    @ParameterizedTest
    @CsvSource({
        "true, false, 10.20.%d.%d:54321, 64",
        "true, true, 10.20.%d.%d:54321, 64",
        "true, true, '[2001:db8:1234:5678:9abc:def0:%x:%x]:54321', 64",
        "false, false, 10.20.%d.%d:54321, 64",
        "false, true, '[2001:db8:1234:5678:9abc:def0:%x:%x]:54321', 128"
    })
    @Tag("slow")
    void anOfflineDeviceTakesLittleHeapAndIsChargedForIt(
            boolean persistent, boolean withCertificate, String address, long bytesMax) {
        int devices = 8_000;
        long[] heap = new long[2];
        long[] charged = new long[2];
        for (int recorded = 0; recorded < 2; recorded++) {
            bucket = new TestBucket();
            bucket.nowMillis = 1_800_000_000_000L;
            Random random = new Random(1);
            for (int i = 0; i < devices; i++) {
                String id = "charger-" + (10_000_000 + random.nextInt(90_000_000));
                byte[] serial = new byte[20]; // the longest that RFC 5280 allows
                random.nextBytes(serial);
                ConnectionOrigin.Certificate certificate = new ConnectionOrigin.Certificate(
                        "CN=Device CA,O=Acme", HexFormat.of().withUpperCase().formatHex(serial), 2_000_000_000L + i);
                String user = withCertificate ? "CN=" + id + ",O=Acme" : id;
                ConnectionOrigin origin = new ConnectionOrigin(
                        "covey-" + i % 3,
                        "tls",
                        5,
                        address.formatted(i >> 8, i & 0xFF),
                        user,
                        "certificate",
                        withCertificate ? certificate : null,
                        bucket.nowMillis++);
                visitQuietly(
                        id, persistent ? TestBucket.NEVER_EXPIRES : 0, user, recorded == 0 ? null : origin, 2 * HOUR);
            }
            heap[recorded] = heapOf(bucket.owner);
            charged[recorded] = bucket.owner.statistics().bytes();
        }
        long perDevice = (heap[1] - heap[0]) / devices;
        long chargedPerDevice = (charged[1] - charged[0]) / devices;
        System.out.println("heap per offline device: " + perDevice + " bytes, charged: " + chargedPerDevice);
        assertThat(perDevice).isBetween(1L, bytesMax);
        assertThat(chargedPerDevice).as("memory account").isGreaterThanOrEqualTo(perDevice * 9 / 10);
    }

    /** Measures the heap of several copies, so that the noise of other objects counts less. */
    private long heapOf(Bucket original) {
        long before = usedHeap();
        List<Bucket> copies = Stream.generate(() -> TestBucket.copy(original, bucket.limits))
                .limit(4)
                .toList();
        try {
            return (usedHeap() - before) / copies.size();
        } finally {
            Reference.reachabilityFence(copies);
        }
    }

    private static long usedHeap() {
        System.gc();
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP && pool.getCollectionUsage() != null)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
    }
}
