package io.covey.pluginhost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.covey.config.ConfigurationException;
import io.covey.observability.Metric;
import io.covey.plugin.Sink;
import io.covey.plugin.SinkResult;
import io.covey.plugin.SinkRow;
import io.covey.protocol.Properties;
import io.covey.rules.Row;
import io.covey.targets.QueueIdentity;
import io.covey.targets.SinkRecord;
import io.covey.targets.SinkTarget;
import io.covey.targets.WriteResult;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class PluginTargetTest extends PluginFixture {
    private final List<String> calls = new CopyOnWriteArrayList<>();

    private SinkTarget target(Sink sink) {
        start(
                context -> context.registerSink("t", (name, options) -> sink),
                "sinks.s.plugin=p/t",
                "sinks.s.timeout=500ms");
        return plugins.sinkExtensions().read(configuration, "s").create();
    }

    private static WriteResult write(SinkTarget target, int queue, long epoch) {
        List<SinkRecord> records = LongStream.of(1, 2)
                .mapToObj(position -> new SinkRecord(position, Row.ofJson("{}"), "t", "c", 0, Properties.EMPTY))
                .toList();
        return target.open(new QueueIdentity("s", queue, "id", epoch))
                .write(records)
                .toCompletableFuture()
                .join();
    }

    @ParameterizedTest
    @EnumSource
    void aFaultIsRetriedWithTheSameIds(Fault fault) {
        SinkTarget target = target(rows -> {
            rows.forEach(row -> calls.add(row.id()));
            return calls.size() == 2 ? fault.insteadOf(SinkResult.class) : SinkResult.delivered();
        });
        assertThat(write(target, 0, 1))
                .isInstanceOfSatisfying(
                        WriteResult.Retry.class,
                        retry -> assertThat(retry.delivered()).isZero());
        assertThat(write(target, 0, 2)).isEqualTo(WriteResult.DELIVERED);
        assertThat(calls.subList(0, 2)).doesNotHaveDuplicates().isEqualTo(calls.subList(2, 4));
        assertThat(metric(Metric.PLUGIN_FAILURES, "sink")).isOne();
    }

    @Test
    void convertsResultsAndDistrustsAnIndexOutsideTheBatch() {
        Iterator<SinkResult> results = List.of(
                        SinkResult.retry("a\nb", Duration.ofDays(9)),
                        SinkResult.rejected("bad"),
                        SinkResult.rejectedAt(1, "bad"),
                        SinkResult.rejectedAt(2, "bad"))
                .iterator();
        SinkTarget target = target(rows -> results.next());
        assertThat(write(target, 0, 1))
                .isEqualTo(new WriteResult.Retry(0, "a b", Duration.ofHours(1), WriteResult.Cause.TARGET));
        assertThat(write(target, 0, 1)).isEqualTo(new WriteResult.Rejected(0, false, "bad"));
        assertThat(write(target, 0, 1)).isEqualTo(new WriteResult.Rejected(1, true, "bad"));
        assertThat(write(target, 0, 1)).isInstanceOf(WriteResult.Retry.class);
    }

    @Test
    void aRetryDoesNotOvertakeAStuckWrite() {
        SinkTarget target = target(new Sink() {
            @Override
            public SinkResult write(List<SinkRow> rows) {
                calls.add("write");
                if (calls.size() == 1) {
                    release.join();
                }
                return SinkResult.delivered();
            }

            @Override
            public int concurrency() {
                return 2;
            }
        });
        assertThat(List.of(write(target, 0, 1), write(target, 0, 1))).hasOnlyElementsOfType(WriteResult.Retry.class);
        assertThat(write(target, 1, 1)).isEqualTo(WriteResult.DELIVERED);
        assertThat(calls).hasSize(2);
        release.complete(true);
        await().until(() -> write(target, 0, 1).equals(WriteResult.DELIVERED));
    }

    @Test
    void opensUntilThatSucceedsAndClosesOnce() {
        SinkTarget target = target(new Sink() {
            @Override
            public void open() throws IOException {
                calls.add("open");
                if (calls.size() == 1) {
                    throw new IOException("down");
                }
            }

            @Override
            public SinkResult write(List<SinkRow> rows) {
                calls.add("write");
                return SinkResult.delivered();
            }

            @Override
            public void close() {
                calls.add("close");
            }
        });
        assertThat(target.check().toCompletableFuture().join())
                .isEqualTo(new WriteResult.Retry(
                        0, "the plugin p threw java.io.IOException: down", WriteResult.Cause.UNREACHABLE));
        write(target, 0, 1);
        write(target, 0, 1);
        target.close();
        plugins.close();
        assertThat(write(target, 0, 1)).isInstanceOf(WriteResult.Retry.class);
        assertThat(calls).containsExactly("open", "open", "write", "write", "close");
    }

    @ParameterizedTest
    @CsvSource({
        "plugin=q/t, this node has p/t",
        "plugin=, sinks.s.plugin: missing",
        "options.a.b=1, sinks.s.options.a.b",
        "user-name=ann, does not apply to a sink of type plugin"
    })
    void rejectsAnInvalidSink(String assignment, String error) {
        start(
                context -> context.registerSink("t", (name, options) -> rows -> SinkResult.delivered()),
                "sinks.s.plugin=p/t",
                "sinks.s." + assignment);
        assertThatThrownBy(() -> plugins.sinkExtensions().read(configuration, "s"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(error);
    }
}
