package io.covey.targets;

import static io.covey.targets.TestSink.deliver;
import static io.covey.targets.TestSink.message;
import static io.covey.targets.TestSink.numbered;
import static io.covey.targets.TestSink.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.targets.WriteResult.Retry;
import io.covey.testkit.LoopbackPorts;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integrations")
class PostgresTargetTest extends SqlTargetContract {
    PostgresTargetTest() {
        super(SqlDialect.POSTGRESQL);
    }

    @Test
    void aDeferredConstraintRejectsItsRecord() throws Exception {
        createTable("n integer UNIQUE DEFERRABLE INITIALLY DEFERRED");
        try (TestSink sink = sink()) {
            assertThat(deliver(sink.writer, List.of(record(1, "{'n':1}"), record(2, "{'n':1}"), record(3, "{'n':2}"))))
                    .containsExactly(2L);
        }
        assertRows(2);
    }

    @Test
    void aPayloadThatJsonbCannotHoldIsRejected() throws Exception {
        createTable("doc jsonb");
        List<SinkRecord> records = List.of(
                message(1, "c", "{\"a\":1}"),
                message(2, "c", "{"),
                message(3, "c", "\"\\u0000\""),
                message(4, "c", "\0"),
                message(5, "c", "[".repeat(200_000)));
        try (TestSink sink = sink("statement=INSERT INTO t VALUES (${payload})")) {
            assertThat(deliver(sink.writer, records)).containsExactly(2L, 3L, 4L, 5L);
        }
        assertThat(database.rows("SELECT doc FROM t")).containsExactly("{\"a\": 1}");
    }

    @Test
    void anErrorDoesNotQuoteALiteralOfTheStatement() throws Exception {
        createTable("n integer CHECK (n > 1), m integer, k text");
        try (TestSink invalid = sink("statement=INSERT INTO t (n, m) VALUES (${n}, 'k7-s3cret')");
                TestSink rejecting =
                        sink("statement=INSERT INTO t (n, k) VALUES (${n}, '" + "k7s3cret".repeat(20) + "')")) {
            assertThat(invalid.write(numbered(2, 2)).toString())
                    .contains("invalid input syntax")
                    .doesNotContain("s3cret");
            assertThat(rejecting.write(numbered(1, 1)).toString())
                    .contains("check constraint")
                    .doesNotContain("s3cret");
        }
    }

    @Test
    void dataErrorsThatNoRecordCausesAreRetried() throws Exception {
        createTable("id integer GENERATED ALWAYS AS IDENTITY (MAXVALUE 2), n integer, m integer");
        try (TestSink constant = sink("statement=INSERT INTO t (n, m) VALUES (${n}, 'x')");
                TestSink sequence = sink()) {
            assertThat(((Retry) constant.write(numbered(1, 1))).reason()).contains("invalid input syntax");
            assertThat(((Retry) sequence.write(numbered(1, 3))).reason()).contains("maximum value");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "RAISE 'too large'",
                "RAISE SQLSTATE 'U0001'",
                "RAISE 'too large' USING ERRCODE = '45000'",
                "SELECT 1 INTO STRICT v WHERE false",
                "SELECT generate_series(1, 2) INTO STRICT v",
                "ASSERT false",
                "CASE v WHEN 0 THEN NULL; END CASE"
            })
    void callsAProcedureThatMayRejectARecord(String rejection) throws Exception {
        database.run("CREATE OR REPLACE PROCEDURE store(v integer) LANGUAGE plpgsql AS $$ BEGIN IF v > 2 THEN "
                + rejection + "; END IF; INSERT INTO t VALUES (v); END $$");
        try (TestSink sink = sink("statement=CALL store(${n})")) {
            assertThat(deliver(sink.writer, numbered(1, 3))).containsExactly(3L);
        }
        assertRows(2);
    }

    @Test
    void aStatementMayReturnRows() throws Exception {
        try (TestSink sink = sink("statement=INSERT INTO t VALUES (${n}) RETURNING n")) {
            assertThat(sink.write(numbered(1, 3))).isEqualTo(WriteResult.DELIVERED);
        }
        assertRows(3);
    }

    @Test
    void aDomainHasTheConversionsOfItsBaseType() throws Exception {
        database.run(
                "CREATE DOMAIN whole AS integer; CREATE DOMAIN \"Count\" AS whole; CREATE DOMAIN list AS integer[];"
                        + " CREATE SCHEMA other; CREATE DOMAIN other.doc AS jsonb; GRANT USAGE ON SCHEMA other TO PUBLIC");
        createTable("n \"Count\", a list, d other.doc");

        try (TestSink sink = sink("statement=INSERT INTO t VALUES (${payload.n}, ${payload.a}, ${payload.d})")) {
            assertThat(sink.write(List.of(message(1, "c", "{\"n\":21.0,\"a\":[1,2],\"d\":\"on\"}"))))
                    .isEqualTo(WriteResult.DELIVERED);
        }

        assertThat(database.rows("SELECT concat_ws(' ', n, a, d) FROM t")).containsExactly("21 {1,2} \"on\"");
    }

    @Test
    void aJsonArrayFitsAnArrayOfAnEnumOutsideTheSearchPath() throws Exception {
        database.run("CREATE SCHEMA plant; CREATE TYPE plant.\"Mode\" AS ENUM ('on', 'off');"
                + " GRANT USAGE ON SCHEMA plant TO PUBLIC");
        createTable("modes plant.\"Mode\"[]");

        try (TestSink sink = sink("statement=INSERT INTO t VALUES (${payload.modes})")) {
            assertThat(sink.write(List.of(message(1, "c", "{\"modes\":[\"on\",\"off\"]}"))))
                    .isEqualTo(WriteResult.DELIVERED);
        }

        assertThat(database.rows("SELECT modes::text FROM t")).containsExactly("{on,off}");
    }

    @Test
    void aJsonArrayFitsAnArrayColumn() throws Exception {
        createTable("grid bigint[], words text[]");
        String words = "[\"a,b\",\"NULL\",null,\"\\\"}\\\\\"]";
        try (TestSink sink = sink("statement=INSERT INTO t VALUES (${payload.grid}, ${payload.words})")) {
            assertThat(deliver(
                            sink.writer,
                            List.of(
                                    message(1, "c", "{\"grid\":[[1,2.0],[3,null]],\"words\":" + words + "}"),
                                    message(2, "c", "{\"grid\":[1.5]}"))))
                    .containsExactly(2L);
        }
        assertThat(database.rows("SELECT grid, to_json(words) FROM t")).containsExactly("{{1,2},{3,NULL}}|" + words);
    }

    @Test
    void anUnlistedErrorIsBlamedOnTheBatchOnlyIfTheStatementIsValid() throws Exception {
        database.run("CREATE PROCEDURE fail(v integer) LANGUAGE plpgsql AS $$ BEGIN RAISE SQLSTATE 'XX000'; END $$");
        try (TestSink valid = sink("statement=CALL fail(${n})");
                TestSink invalid = sink("statement=CALL absent(${n})")) {
            assertThat(((Retry) valid.write(numbered(1, 2))).cause()).isEqualTo(WriteResult.Cause.BATCH);
            assertThat(((Retry) invalid.write(numbered(1, 2))).cause()).isEqualTo(WriteResult.Cause.TARGET);
        }
    }

    @Test
    void statementsAreNamedOnlyWithoutAPooler() throws Exception {
        createTable("sink text, n integer, named bigint");
        String insert = "statement=INSERT INTO t VALUES ('%s', ${n}, (SELECT count(*) FROM pg_prepared_statements))";
        int port = LoopbackPorts.free(1)[0];
        Process pooler = database.startPgBouncer(port);
        try (TestSink a = sink(insert.formatted("a"), "url=" + database.url(port));
                TestSink b = sink(insert.formatted("b"), "url=" + database.url(port));
                TestSink direct = sink(insert.formatted("direct"))) {
            assertThat(a.check()).isEqualTo(WriteResult.DELIVERED);
            for (int n = 1; n < 100; n += 10) {
                for (TestSink sink : List.of(a, b, direct)) {
                    assertThat(sink.write(numbered(n, n + 9))).isEqualTo(WriteResult.DELIVERED);
                }
            }
        } finally {
            Programs.kill(pooler);
        }
        assertThat(database.rows("SELECT sink, sum(n), max(named) > 0 FROM t GROUP BY 1 ORDER BY 1"))
                .containsExactly("a|5050|f", "b|5050|f", "direct|5050|t");
    }

    @Test
    void followsAFailoverToTheStandby() throws Exception {
        TestDatabase standby = new TestDatabase(database);
        try (TestSink sink =
                sink("url=jdbc:postgresql://127.0.0.1:" + standby.port + ",127.0.0.1:" + database.port + "/plant")) {
            assertThat(sink.write(numbered(1, 5))).isEqualTo(WriteResult.DELIVERED);
            Programs.eventually(
                    () -> assertThat(standby.rows("SELECT n FROM t")).hasSize(5));
            database.crash();
            try {
                assertThat(((Retry) sink.write(numbered(4, 9))).cause()).isEqualTo(WriteResult.Cause.UNREACHABLE);
                standby.run("SELECT pg_promote()");
                assertThat(deliver(sink.writer, numbered(4, 9))).isEmpty();
                assertThat(standby.rows("SELECT count(*), sum(n) FROM t")).containsExactly("9|45");
            } finally {
                database.start();
            }
        } finally {
            standby.crash();
        }
    }
}
