package io.covey.targets;

import static io.covey.targets.TestSink.deliver;
import static io.covey.targets.TestSink.message;
import static io.covey.targets.TestSink.numbered;
import static io.covey.targets.TestSink.record;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integrations")
class MariaDbTargetTest extends SqlTargetContract {
    MariaDbTargetTest() {
        super(SqlDialect.MYSQL);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SIGNAL SQLSTATE '45000'",
                "SIGNAL SQLSTATE '45001' SET MYSQL_ERRNO = 30001",
                "SELECT x INTO v FROM (SELECT 1 AS x UNION SELECT 2) AS two"
            })
    void callsAProcedureThatMayRejectARecord(String rejection) throws Exception {
        createTable("n integer");
        database.run("CREATE OR REPLACE PROCEDURE store(v integer) BEGIN IF v > 2 THEN " + rejection
                + "; END IF; INSERT INTO t VALUES (v); END");
        try (TestSink sink = sink("statement=CALL store(${n})")) {
            assertThat(deliver(sink.writer, numbered(1, 3))).containsExactly(3L);
        }
        assertRows(2);
    }

    @Test
    void bothPassesOfTheRepeatedAutumnHourKeepTheirInstants() throws Exception {
        database.run("REPLACE INTO mysql.time_zone VALUES (1, 'N')");
        database.run("REPLACE INTO mysql.time_zone_name VALUES ('Plant', 1)");
        database.run(
                "REPLACE INTO mysql.time_zone_transition_type VALUES (1, 0, 3600, 0, 'CET'), (1, 1, 7200, 1, 'CEST')");
        database.run("REPLACE INTO mysql.time_zone_transition VALUES (1, 1774746000, 1), (1, 1792890000, 0)");
        createTable("n integer, at timestamp(3) NULL UNIQUE, since timestamp NULL, wall datetime, zone text");
        List<SinkRecord> records = new ArrayList<>();
        for (String time : List.of("00:30:00.250", "01:30:00.250", "01:30:00.250", "01:59:59", "02:00:00")) {
            int n = records.size() + 1;
            records.add(record(n, "{'n':" + n + ",'at':'2026-10-25T" + time + "Z','since':'2026-07-01T00:00:00Z'}"));
        }
        try (TestSink sink = sink(
                "statement=INSERT INTO t VALUES (${n}, ${at}, ${since}, ${since}, @@time_zone)",
                "url=" + database.url(database.port) + "?initSql=SET time_zone='Plant'")) {
            assertThat(deliver(sink.writer, records)).containsExactly(3L);
        }

        assertThat(database.rows("SELECT UNIX_TIMESTAMP(at) FROM t ORDER BY n"))
                .containsExactly("1792888200.250", "1792891800.250", "1792893599.000", "1792893600.000");
        assertThat(database.rows("SELECT DISTINCT UNIX_TIMESTAMP(since), CAST(wall AS CHAR) FROM t"))
                .containsExactly("1782864000|2026-07-01 02:00:00");
        assertThat(database.rows("SELECT zone FROM t WHERE n = 5")).containsExactly("Plant");
    }

    @Test
    void theUrlCanSelectUtcForDatetimeColumns() throws Exception {
        createTable("at datetime, zone text");
        try (TestSink sink = sink(
                "statement=INSERT INTO t VALUES (${at}, @@time_zone)",
                "url=" + database.url(database.port) + "?sessionVariables=time_zone='+00:00'")) {
            assertThat(deliver(sink.writer, List.of(record(1, "{'at':'2026-10-25T02:30:00+01:00'}"))))
                    .isEmpty();
        }

        assertThat(database.rows("SELECT CAST(at AS CHAR), zone FROM t")).containsExactly("2026-10-25 01:30:00|+00:00");
    }

    /** The server would close the connection, which looks like an outage. */
    @Test
    void aRecordAboveMaxAllowedPacketIsRejected() throws Exception {
        createTable("n integer, data longtext");
        List<SinkRecord> records = List.of(
                message(1, "1", "x".repeat(700_000)),
                message(2, "2", "x".repeat(700_000)),
                message(3, "9", "é".repeat(700_000)),
                message(4, "3", "x"));
        try (TestSink sink = sink("statement=INSERT INTO t VALUES (${clientid}, ${payload})")) {
            assertThat(deliver(sink.writer, records)).containsExactly(3L);
        }
        assertRows(3);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO t VALUES (concat('a,', ${n}), ${n}, ${at})",
                "INSERT IGNORE plant.`t` (AT, `flags`) VALUES (${at}, '${n}')",
                "REPLACE INTO t SET flags = ${n}, at = ${at}"
            })
    void bitsAndTimesAreConvertedForTheirColumns(String statement) throws Exception {
        createTable("label text, flags bit(8), at datetime(3)");
        try (TestSink sink = sink(
                "statement=" + statement, "url=" + database.url(database.port) + "?initSql=SET time_zone='-03:00'")) {
            assertThat(deliver(
                            sink.writer,
                            List.of(
                                    record(1, "{'n':1,'at':'2026-03-01T11:00:00.250Z'}"),
                                    record(2, "{'n':'x'}"),
                                    record(3, "{'n':'255','at':'2026-03-01T11:00:00+02:00'}"),
                                    record(4, "{'n':1,'at':'2026-13-01T11:00:00Z'}"))))
                    .containsExactly(2L, 4L);
        }
        assertThat(database.rows("SELECT flags + 0, CAST(at AS CHAR) FROM t ORDER BY 1"))
                .containsExactly("1|2026-03-01 08:00:00.250", "255|2026-03-01 06:00:00.000");
    }
}
