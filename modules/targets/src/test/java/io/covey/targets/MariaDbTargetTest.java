package io.covey.targets;

import static io.covey.targets.TestSink.deliver;
import static io.covey.targets.TestSink.message;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class MariaDbTargetTest extends SqlTargetContract {
    MariaDbTargetTest() {
        super(SqlDialect.MYSQL);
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
}
