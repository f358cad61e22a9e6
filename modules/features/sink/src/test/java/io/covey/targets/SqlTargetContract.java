package io.covey.targets;

import static io.covey.targets.TestSink.deliver;
import static io.covey.targets.TestSink.message;
import static io.covey.targets.TestSink.numbered;
import static io.covey.targets.TestSink.record;
import static io.covey.targets.TestSink.write;
import static io.covey.targets.WriteResult.DELIVERED;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.Properties;
import io.covey.rules.Rule;
import io.covey.targets.FaultyProxy.Fault;
import io.covey.targets.WriteResult.Fenced;
import io.covey.targets.WriteResult.Retry;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a SQL sink does with every database. The subclasses run it against real servers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SqlTargetContract {
    private final SqlDialect dialect;
    TestDatabase database;

    SqlTargetContract(SqlDialect dialect) {
        this.dialect = dialect;
    }

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        database = new TestDatabase(dialect, directory);
    }

    @AfterAll
    void stop() throws Exception {
        if (database != null) {
            database.crash();
        }
    }

    @BeforeEach
    void reset() throws SQLException {
        database.run("DROP TABLE IF EXISTS covey_sink_positions");
        createTable("n integer");
    }

    private <T> T choose(T postgres, T mysql) {
        return dialect == SqlDialect.POSTGRESQL ? postgres : mysql;
    }

    void createTable(String columns) throws SQLException {
        database.run("DROP TABLE IF EXISTS t", "CREATE TABLE t (" + columns + ")", "GRANT ALL ON t TO covey");
    }

    TestSink sink(String... keys) {
        List<String> defaults = List.of(
                "url=" + database.url(database.port),
                "user-name=covey",
                "password=" + TestDatabase.PASSWORD,
                "statement=INSERT INTO t (n) VALUES (${n})");
        return new TestSink("sql", TestSink.concat(defaults, keys));
    }

    void assertRows(int last) throws SQLException {
        assertThat(database.rows("SELECT n FROM t ORDER BY n"))
                .isEqualTo(
                        IntStream.rangeClosed(1, last).mapToObj(String::valueOf).toList());
    }

    /** The proxy recognizes a COMMIT by its text, which the driver does not repeat for a prepared statement. */
    private String urlOf(FaultyProxy proxy) {
        return "url=" + database.url(proxy.port()) + choose("?prepareThreshold=0", "");
    }

    private static boolean isCommit(byte[] request) {
        return new String(request, ISO_8859_1).contains("COMMIT");
    }

    @Test
    void insertsBatchesInOrderAndSkipsWhatItHasCommitted() throws SQLException {
        createTable(choose("id integer GENERATED ALWAYS AS IDENTITY", "id serial") + ", n integer");
        try (TestSink sink = sink()) {
            assertThat(sink.write(numbered(1, 999))).isEqualTo(DELIVERED);
            assertThat(sink.write(numbered(1, 999))).isEqualTo(DELIVERED);
            assertThat(sink.write(numbered(990, 1003))).isEqualTo(DELIVERED);
        }
        assertRows(1003);
        assertThat(database.rows("SELECT n FROM t ORDER BY id")).isEqualTo(database.rows("SELECT n FROM t ORDER BY n"));
    }

    @Test
    void valuesStayData() throws SQLException {
        createTable("device text, label text, temp double precision, ok boolean, doc json");
        String device = "x'); DROP TABLE t; -- \\ ? 温😀";
        try (TestSink sink = sink("statement=INSERT INTO t VALUES (${clientid}, 'it''s ${payload.temp}?',"
                + " '${payload.temp}', ${payload.ok}, ${payload.tags}); ")) {
            assertThat(sink.write(
                            message(1, device, "{\"temp\":21.5,\"ok\":true,\"tags\":[1]}"), message(2, "b", "{}")))
                    .isEqualTo(DELIVERED);
        }
        assertThat(database.rows("SELECT * FROM t ORDER BY device DESC"))
                .containsExactly(
                        device + "|it's 21.5?|21.5|" + choose("t", "1") + "|[1]", "b|it's null?|null|null|null");
    }

    @Test
    void binaryPayloadsSurvive() throws Exception {
        createTable("n integer, data " + choose("bytea", "blob") + ", txt text");
        List<SinkRecord> records = List.of(
                message(1, "1", TestSink.everyByte(), Properties.EMPTY), message(2, "2", "\\x41 looks escaped é"));
        try (TestSink binary = sink("statement=INSERT INTO t (n, data) VALUES (${clientid}, ${payload})");
                TestSink text = sink("statement=INSERT INTO t (txt) VALUES (${payload})")) {
            assertThat(binary.write(records)).isEqualTo(DELIVERED);
            assertThat(deliver(text.writer, records)).containsExactly(1L);
        }
        String hex = choose("encode(data, 'hex')", "lower(hex(data))");
        assertThat(database.rows("SELECT " + hex + " FROM t WHERE n > 0 ORDER BY n"))
                .containsExactly(
                        HexFormat.of().formatHex(TestSink.everyByte()),
                        HexFormat.of().formatHex("\\x41 looks escaped é".getBytes(UTF_8)));
    }

    @Test
    void decodedBytesAreBase64ExceptInABinaryColumn() throws Exception {
        createTable("n integer, data " + choose("bytea", "blob") + ", txt text, doc " + choose("jsonb", "json"));
        List<SinkRecord> records = List.of( // a MAC address that is valid UTF-8, and bytes that are not
                message(1, "1", HexFormat.of().parseHex("a1616d46001122334455"), Properties.EMPTY),
                message(2, "2", HexFormat.of().parseHex("a1616d41ff"), Properties.EMPTY));
        Rule rule = Rule.parse("SELECT cbor_decode(payload) AS c FROM \"#\"");
        try (TestSink sink = sink("statement=INSERT INTO t VALUES (${clientid}, ${c.m}, ${c.m}, ${c})")) {
            assertThat(sink.write(records.stream()
                            .map(each -> new SinkRecord(
                                    each.position(),
                                    rule.evaluate(each.row().input(() -> 0)).get(0),
                                    each.topic(),
                                    each.clientId(),
                                    each.timestamp(),
                                    each.properties(),
                                    List.of()))
                            .toList()))
                    .isEqualTo(DELIVERED);
        }
        String columns = choose(
                "encode(data, 'hex'), txt, doc ->> 'm'",
                "lower(hex(data)), txt, json_unquote(json_extract(doc, '$.m'))");
        assertThat(database.rows("SELECT concat_ws(' ', " + columns + ") FROM t ORDER BY n"))
                .containsExactly("001122334455 ABEiM0RV ABEiM0RV", "ff /w== /w==");
    }

    @Test
    void aTimestampInMillisecondsConvertsAsDocumented() throws SQLException {
        createTable("at " + choose("timestamptz", "datetime(3)"));
        String conversion =
                choose("to_timestamp(${timestamp} / 1000.0)", "from_unixtime(CAST(${timestamp} AS SIGNED) / 1000)");
        List<Long> timestamps = LongStream.range(0, 1000)
                .map(i -> 1_800_000_000_000L + i)
                .boxed()
                .toList();
        try (TestSink sink = sink("statement=INSERT INTO t VALUES (" + conversion + ")")) {
            assertThat(sink.write(timestamps.stream()
                            .map(at -> record(at, "{'timestamp':" + at + "}"))
                            .toList()))
                    .isEqualTo(DELIVERED);
        }
        String seconds = choose("extract(epoch FROM at)", "unix_timestamp(at)");
        assertThat(database.rows("SELECT round(1000 * " + seconds + ") FROM t ORDER BY at"))
                .map(Long::valueOf)
                .isEqualTo(timestamps);
    }

    @Test
    void anUpsertMayChangeOneRowTwiceInABatch() throws SQLException {
        createTable("device varchar(9) PRIMARY KEY, n integer");
        String upsert =
                choose("ON CONFLICT (device) DO UPDATE SET n = EXCLUDED.n", "ON DUPLICATE KEY UPDATE n = VALUES(n)");
        try (TestSink sink = sink("statement=INSERT INTO t VALUES (${clientid}, ${n}) " + upsert);
                TestSink update = sink("statement=UPDATE t SET n = n + ${n} WHERE device = ${clientid}")) {
            assertThat(sink.write(numbered(1, 300))).isEqualTo(DELIVERED);
            assertThat(update.write(numbered(1, 4))).isEqualTo(DELIVERED);
        }
        assertThat(database.rows("SELECT * FROM t")).containsExactly("pump-1|310");
    }

    @Test
    void onlyTheInvalidRecordsAreRejected() throws Exception {
        createTable("n integer NOT NULL UNIQUE CHECK (n > 0), s varchar(3)");
        List<SinkRecord> records = new ArrayList<>();
        for (String json : List.of(
                "{'n':1}",
                "{'n':'warm'}",
                "{'n':2}",
                "{}",
                "{'n':1}",
                "{'n':-1}",
                "{'n':3}",
                "{'n':99999999999}",
                "{'n':[1]}",
                "{'n':'9x'}",
                "{'n':9,'s':'long'}",
                "{'n':4}")) {
            records.add(record(records.size(), json));
        }
        try (TestSink sink = sink("statement=INSERT INTO t VALUES (${n}, ${s})")) {
            assertThat(deliver(sink.writer, records)).containsExactly(1L, 3L, 4L, 5L, 7L, 8L, 9L, 10L);
            assertThat(deliver(sink.open(0, sink.queueId, 2), records)).isEmpty();
        }
        assertRows(4);
    }

    @Test
    void aDeadLetterCanBeReplayedAfterItsColumnWasWidened() throws Exception {
        try (TestSink sink = sink("connections=1")) {
            assertThat(deliver(sink.writer, List.of(record(1, "{'n':1}"), record(2, "{'n':'x'}"))))
                    .containsExactly(2L);
            database.run("ALTER TABLE t " + choose("ALTER n TYPE text", "MODIFY n text"));
            assertThat(sink.write(record(3, "{'n':'x'}"))).isEqualTo(DELIVERED);
        }
        assertThat(database.rows("SELECT n FROM t ORDER BY n")).containsExactly("1", "x");
    }

    @Test
    void theErrorsOfAnOperatorAreRetried() throws Exception {
        try (TestSink password = sink("password=wrong-s3cret");
                TestSink syntax = sink("statement=INSERT t INTO VALUES (${n})");
                TestSink column = sink("statement=INSERT INTO t (m) VALUES (${n})");
                TestSink sink = sink()) {
            assertThat(((Retry) password.write(numbered(1, 1))).reason())
                    .contains("password")
                    .doesNotContain("s3cret");
            assertThat(((Retry) syntax.write(numbered(1, 1))).reason()).contains("syntax");
            assertThat(((Retry) column.write(numbered(1, 1))).reason()).contains("column");
            database.run("DROP TABLE t");
            assertThat(((Retry) sink.write(numbered(1, 2))).reason()).contains("exist");
            createTable("n integer");
            assertThat(sink.write(numbered(1, 2))).isEqualTo(DELIVERED);
        }
        assertRows(2);
    }

    @Test
    void aUserWithoutTheCreatePrivilegeUsesAnExistingPositionTable() throws Exception {
        database.createUser("writer");
        database.run("GRANT INSERT ON t TO writer");
        try (TestSink owner = sink();
                TestSink sink = sink("user-name=writer")) {
            assertThat(((Retry) sink.write(numbered(2, 2))).reason()).contains("covey_sink_positions", "denied");
            assertThat(owner.write(numbered(1, 1))).isEqualTo(DELIVERED);
            database.run("GRANT SELECT, INSERT, UPDATE ON covey_sink_positions TO writer");
            assertThat(sink.write(numbered(2, 2))).isEqualTo(DELIVERED);
        }
        assertRows(2);
    }

    @Test
    void aHigherEpochFencesTheEarlierWriter() throws SQLException {
        try (TestSink first = sink();
                TestSink second = sink()) {
            assertThat(first.write(numbered(1, 3))).isEqualTo(DELIVERED);
            SinkWriter successor = second.open(0, first.queueId, 2);
            assertThat(write(successor, numbered(2, 3))).isEqualTo(DELIVERED);
            assertThat(first.write(numbered(4, 9))).isInstanceOf(Fenced.class);
            assertThat(write(successor, numbered(3, 5))).isEqualTo(DELIVERED);
        }
        assertRows(5);
    }

    @Test
    void racingWritersOfManyNewQueuesWriteEachRecordOnce() throws SQLException {
        try (TestSink first = sink();
                TestSink second = sink()) {
            List<CompletableFuture<WriteResult>> results = new ArrayList<>();
            for (int queue = 0; queue < 16; queue++) {
                List<SinkRecord> records = numbered(queue * 50 + 1, queue * 50 + 50);
                results.add(first.open(queue, "id", 1).write(records).toCompletableFuture());
                results.add(second.open(queue, "id", 2).write(records).toCompletableFuture());
            }
            assertThat(results.stream().map(CompletableFuture::join))
                    .allMatch(result -> result.equals(DELIVERED) || result instanceof Fenced);
        }
        assertRows(800);
    }

    @Test
    void aRecreatedQueueSkipsNothing() throws SQLException {
        try (TestSink sink = sink()) {
            assertThat(write(sink.open(0, "id", 9), List.of(record(100, "{'n':1}"))))
                    .isEqualTo(DELIVERED);
            assertThat(write(sink.open(0, "ID", 1), numbered(2, 3))).isEqualTo(DELIVERED);
        }
        assertRows(3);
    }

    @ParameterizedTest
    @EnumSource(names = {"LOSE_RESPONSE", "WITHHOLD_RESPONSE"})
    void aLostCommitResponseCausesNoDuplicate(Fault fault) throws Exception {
        try (FaultyProxy proxy = new FaultyProxy(database.port);
                TestSink sink = sink(urlOf(proxy), "timeout=1s")) {
            assertThat(deliver(sink.writer, numbered(1, 2))).isEmpty();
            proxy.inject(fault, SqlTargetContract::isCommit);
            assertThat(deliver(sink.writer, numbered(3, 5))).isEmpty();
            assertThat(proxy.hasInjected()).isTrue();
        }
        assertRows(5);
    }

    @Test
    void aNodeThatLosesPowerInATransactionDoesNotBlockItsSuccessor() throws Exception {
        try (FaultyProxy proxy = new FaultyProxy(database.port);
                TestSink lost = sink(urlOf(proxy));
                TestSink sink = sink()) {
            assertThat(lost.write(numbered(1, 2))).isEqualTo(DELIVERED);
            proxy.inject(Fault.GO_SILENT, SqlTargetContract::isCommit);
            CompletableFuture<WriteResult> stalled =
                    lost.writer.write(numbered(3, 4)).toCompletableFuture();
            Programs.eventually(() -> assertThat(proxy.hasInjected()).isTrue());
            assertThat(write(sink.open(0, lost.queueId, 2), numbered(3, 5))).isEqualTo(DELIVERED);
            assertThat(stalled.join()).isNotInstanceOf(WriteResult.Rejected.class);
        }
        assertRows(5);
    }

    @Test
    void aLockedTableTimesOut() throws Exception {
        try (TestSink sink = sink("timeout=1s")) {
            try (Connection other = database.connect();
                    Statement lock = other.createStatement()) {
                other.setAutoCommit(false);
                lock.execute(choose("LOCK TABLE t", "LOCK TABLES t WRITE"));
                assertThat(((Retry) sink.write(numbered(1, 2))).reason()).contains("timed out");
            }
            assertThat(deliver(sink.writer, numbered(1, 3))).isEmpty();
        }
        assertRows(3);
    }

    @Test
    void continuesAfterACrashOfTheDatabase() throws Exception {
        try (TestSink sink = sink()) {
            assertThat(sink.write(numbered(1, 2))).isEqualTo(DELIVERED);
            database.crash();
            assertThat(sink.write(numbered(3, 4))).isInstanceOf(Retry.class);
            database.start();
            assertThat(deliver(sink.writer, numbered(1, 4))).isEmpty();
        }
        assertRows(4);
    }

    @Test
    void aMalformedPayloadIsRepairedOrRejectedButNeverNull() throws Exception {
        List<SinkRecord> records = List.of(
                message(1, "c", "{\"n\":1}\0"),
                message(2, "c", "{\"n\":9,\"hum\":NaN}"),
                message(3, "c", "\uFEFF{\"n\":2}"),
                message(4, "c", "{\"n\":9,\"unit\":\"°C\"}".getBytes(ISO_8859_1), Properties.EMPTY),
                message(5, "c", "{\"n\":3.}"),
                message(6, "c", ""));
        try (TestSink sink = sink("statement=INSERT INTO t VALUES (${payload.n})")) {
            assertThat(deliver(sink.writer, records)).containsExactly(2L, 4L, 6L);
        }
        assertRows(3);
    }

    @Test
    void valuesArriveExactly() throws SQLException {
        createTable("amount decimal(38, 18), n bigint, big bigint, word json, digits json, flag json");
        try (TestSink sink = sink("statement=INSERT INTO t VALUES (${a}, ${n}, ${big}, ${word}, ${digits}, ${flag})")) {
            assertThat(sink.write(record(
                            1,
                            "{'a':12345678901234567.123456789012345678,'n':21.0,'big':9007199254740993.0,"
                                    + "'word':'on','digits':'7','flag':true}")))
                    .isEqualTo(DELIVERED);
        }
        assertThat(database.rows("SELECT * FROM t"))
                .containsExactly("12345678901234567.123456789012345678|21|9007199254740993|\"on\"|\"7\"|true");
    }

    @Test
    void aCheckFindsErrorsWithoutWriting() throws Exception {
        database.createUser("reader");
        database.run("GRANT SELECT ON t TO reader");
        try (TestSink valid = sink();
                TestSink column = sink("statement=INSERT INTO t (m) VALUES (${n})");
                TestSink denied = sink("user-name=reader");
                TestSink password = sink("password=wrong")) {
            assertThat(valid.check()).isEqualTo(DELIVERED);
            assertThat(((Retry) column.check()).reason()).contains("column");
            assertThat(((Retry) denied.check()).reason()).contains("denied").doesNotContain("covey_sink_positions");
            assertThat(((Retry) password.check()).cause()).isEqualTo(WriteResult.Cause.UNREACHABLE);
        }
        assertRows(0);
        assertThat(database.rows("SELECT 1 FROM information_schema.tables WHERE table_name = 'covey_sink_positions'"))
                .isEmpty();
    }

    @Test
    void upsertsOfTwoNodesStopDeadlocking() throws Exception {
        createTable("k integer PRIMARY KEY, n integer");
        String upsert = "statement=INSERT INTO t VALUES (${k}, 1) "
                + choose("ON CONFLICT (k) DO UPDATE SET", "ON DUPLICATE KEY UPDATE") + " n = t.n + 1";
        try (TestSink first = sink(upsert);
                TestSink second = sink(upsert)) {
            CompletableFuture<Integer> ascending = CompletableFuture.supplyAsync(() -> countRetries(first, 1));
            assertThat(countRetries(second, -1) + ascending.join()).isLessThan(choose(8, 3));
        }
        assertThat(database.rows("SELECT DISTINCT n FROM t")).containsExactly("60");
    }

    /** Writes 30 batches that each have the keys from -100 to 100. */
    private static int countRetries(TestSink sink, int direction) {
        int retries = 0;
        for (int batch = 1; batch <= 30; batch++) {
            long base = batch * 1_000L;
            List<SinkRecord> records = IntStream.rangeClosed(-100, 100)
                    .mapToObj(k -> record(base + k, "{'k':" + direction * k + "}"))
                    .toList();
            while (!sink.write(records).equals(DELIVERED) && retries < 30) {
                retries++;
            }
        }
        return retries;
    }
}
