package io.covey.targets;

import static io.covey.targets.TestSink.deliver;
import static io.covey.targets.TestSink.message;
import static io.covey.targets.TestSink.numbered;
import static io.covey.targets.TestSink.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.targets.WriteResult.Retry;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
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
    void dataErrorsThatNoRecordCausesAreRetried() throws Exception {
        createTable("id integer GENERATED ALWAYS AS IDENTITY (MAXVALUE 2), n integer, m integer");
        try (TestSink constant = sink("statement=INSERT INTO t (n, m) VALUES (${n}, 'x')");
                TestSink sequence = sink()) {
            assertThat(((Retry) constant.write(numbered(1, 1))).reason()).contains("invalid input syntax");
            assertThat(((Retry) sequence.write(numbered(1, 3))).reason()).contains("maximum value");
        }
    }

    @Test
    void callsAProcedureThatMayRejectARecord() throws Exception {
        database.run("CREATE PROCEDURE store(v integer) LANGUAGE plpgsql AS $$ BEGIN"
                + " IF v > 2 THEN RAISE 'too large'; END IF; INSERT INTO t VALUES (v); END $$");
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
}
