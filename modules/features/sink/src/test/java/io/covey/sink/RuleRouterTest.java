package io.covey.sink;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.broker.publish.SinkInput;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.SelfTestClient;
import io.covey.deadletter.DeadLetter;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RuleRouterTest {
    private final Sink all = sink("all", "topics=a/#,a/b");
    private final Sink hot = sink("hot", "sql=SELECT payload.t AS t, username FROM \"a/+\" WHERE t > 80");

    private final RuleRouter router =
            new RuleRouter(List.of(all, hot), "node", new SplittableRandom(1), millis -> millis);
    private final List<Command.AppendToSinks.Row> rows = new ArrayList<>();

    private final List<String> traced = new ArrayList<>();

    private static Sink sink(String name, String keys) {
        return new Sink(SinkSettingsTest.read(name, "type=republish;topic=out;" + keys), new SinkMonitor(name));
    }

    private @Nullable QuotaReason publish(String clientId, String payload, String... republishedBy) {
        Message message = new Message("a/b", payload.getBytes(UTF_8), QoS.AT_MOST_ONCE, false, Properties.EMPTY, 7, 8);
        assertThat(router.matches(message.topic())).isTrue();
        return router.evaluate(
                new SinkInput(message, clientId, Identity.unverified("anna"), "", List.of(republishedBy)),
                rows,
                (publisher, traceMessage, sink, outcome, reason) -> traced.add(sink + " " + outcome + " " + reason));
    }

    private List<String> bodies() {
        return rows.stream()
                .map(row -> new String(
                        QueuedRow.decode(0, row.message()).record().row().body(), UTF_8))
                .toList();
    }

    @Test
    void eachSinkGetsAMessageOnceDespiteOverlappingFilters() {
        publish("c", "{\"t\":81}");
        assertThat(bodies()).containsExactlyInAnyOrder("{\"t\":81}", "{\"t\":81,\"username\":\"anna\"}");
        assertThat(router.matches("b")).isFalse();
    }

    @Test
    void aRowKeepsTheExpiryOfItsSource() {
        publish("c", "{}");

        assertThat(rows)
                .extracting(row -> QueuedRow.decode(0, row.message()).expiresAtMillis())
                .containsExactly(8L);
    }

    @Test
    void aFailingRuleIsCountedWithItsMessageAndAffectsNoOther() {
        assertThat(publish("c", "not JSON")).isNull();
        assertThat(rows)
                .filteredOn(row -> row.queue().equals("$sink/hot/dead-letters"))
                .map(row -> SinkLetters.ofSink(row.message()))
                .singleElement()
                .satisfies(letter -> {
                    assertThat(letter.reason()).contains("the rule failed", "invalid JSON");
                    assertThat(letter.content())
                            .extracting(DeadLetter.Content::body)
                            .isEqualTo("not JSON".getBytes(UTF_8));
                });
        rows.removeIf(row -> row.queue().equals("$sink/hot/dead-letters"));
        assertThat(bodies()).containsExactly("not JSON");
        SinkStatus status = hot.monitor().status(hot.settings());
        assertThat(status.counters().failed()).isEqualTo(Map.of("invalid_json", 1L));
        assertThat(status.lastRuleFailure())
                .extracting(SinkStatus.RuleFailure::payload)
                .isEqualTo("not JSON");
    }

    @Test
    void aFullSinkRejectsOnlyMessagesThatItHasRowsFor() {
        hot.monitor().setBacklog(SinkStatus.Backlog.EMPTY, true, 0);
        assertThat(publish("c", "{\"t\":1}")).isNull();
        assertThat(publish("c", "{\"t\":81}")).isEqualTo(QuotaReason.QUEUE);
        assertThat(hot.monitor().overLimit.sum()).isEqualTo(1);
    }

    @Test
    void aMessageSkipsTheSinksThatHaveRepublishedIt() {
        publish("c", "{\"t\":81}", "all");
        assertThat(rows).singleElement().satisfies(row -> {
            assertThat(row.queue()).startsWith("$sink/hot/");
            assertThat(QueuedRow.decode(0, row.message()).republishedBy()).containsExactly("all");
        });
    }

    @Test
    void aTraceGetsTheOutcomeOfEachRule() {
        publish("c", "{\"t\":81}", "all");
        publish("c", "{\"t\":1}", "all");
        publish("c", "not JSON", "all");
        hot.monitor().setBacklog(SinkStatus.Backlog.EMPTY, true, 0);
        publish("c", "{\"t\":81}", "all");
        assertThat(traced)
                .contains("all LOOP ")
                .filteredOn(step -> !step.equals("all LOOP "))
                .containsExactly("hot MATCHED ", "hot NO_OUTPUT ", "hot RULE_FAILED invalid_json", "hot FULL ");
    }

    @Test
    void theOperatorsClientHasAPrintableId() {
        publish(SelfTestClient.id("operator/1"), "{\"t\":1}");
        assertThat(QueuedRow.decode(0, rows.get(0).message()).record().clientId())
                .isEqualTo("$operator");
    }

    @Test
    void aRequeuedLetterKeepsTheTimeOfItsFailure() {
        String entry = "0101630701017201007b7d";
        Message stored = QueuedRow.withPayload(
                new Message("a/b", new byte[0], QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 0, Message.NEVER),
                HexFormat.of().parseHex("020000000000000009" + "01026e6f" + entry));
        assertThat(SinkLetters.ofSink(stored).failedAtMillis()).isEqualTo(9);
        assertThat(SinkLetters.ofSink(stored).reason()).isEqualTo("no");
        assertThat(SinkLetters.unwrap(stored).payload())
                .isEqualTo(HexFormat.of().parseHex(entry));
    }

    @Test
    void theStoredFormatsStayReadable() {
        Message stored = QueuedRow.withPayload(
                new Message("a/b", new byte[0], QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 0, Message.NEVER),
                HexFormat.of().parseHex("01026e6f" + "0101630701017201007b7d"));
        assertThat(SinkLetters.ofSink(stored).reason()).isEqualTo("no");
        QueuedRow row = QueuedRow.decode(5, SinkLetters.unwrap(stored));
        assertThat(row.republishedBy()).containsExactly("r");
        assertThat(List.of(
                        row.record().clientId(),
                        row.record().timestamp(),
                        row.record().row().toString()))
                .isEqualTo(List.of("c", 7L, "{}"));
        assertThatThrownBy(() -> QueuedRow.decode(5, QueuedRow.withPayload(stored, new byte[] {3})))
                .hasMessageContaining("unknown format version 3");
    }

    @Test
    void fullDeadLettersDoNotKeepAMessageAtQos0FromOtherSinks() {
        hot.monitor().deadLetterLimit.update(2, true);
        assertThat(publish("c", "not JSON")).isNull();
        assertThat(bodies()).containsExactly("not JSON");
        assertThat(hot.monitor().status(hot.settings()).counters().dropped()).isEqualTo(1);
    }

    @Test
    void onlyTheDeadLetterOfARuleFailureHasTheOriginalMessage() {
        publish("c", "not JSON", "all");
        publish("c", "{\"t\":81}", "all");
        assertThat(List.of(rows.get(0).message(), SinkLetters.wrap(rows.get(1).message(), "rejected")))
                .map(letter -> Objects.requireNonNull(SinkLetters.ofSink(letter).content())
                        .original())
                .containsExactly(true, false);
    }
}
