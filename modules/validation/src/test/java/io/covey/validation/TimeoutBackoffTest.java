package io.covey.validation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.publish.MessageValidator;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.publish.Violation;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import io.covey.observability.Meters;
import io.covey.observability.Metric;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.rules.FunctionCall;
import io.covey.rules.FunctionTable;
import io.covey.rules.RuleException;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TimeoutBackoffTest {
    private final RuleException timeout = FunctionCall.timeout("timed out");

    private final Meters meters = new Meters();
    private final Validations validations =
            new Validations(condition("f()"), FunctionTable.BUILT_IN.with("f", 0, 0, this::call), "node", meters);
    private RuleException fault = timeout;
    private int calls;

    private static Configuration condition(String sql) {
        return ConfigurationLoader.load(
                null, Map.of(), List.of("validations.v.topics=#", "validations.v.condition=" + sql));
    }

    private void call(FunctionCall call) {
        calls++;
        if (fault != null) {
            throw fault;
        }
        call.complete(true);
    }

    private Violation validate(String clientId, String topic, String payload) {
        MessageValidator validator = validations.newValidator();
        Message message = new Message(
                topic, payload.getBytes(UTF_8), QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 0, Message.NEVER);
        assertThat(validator.matches(topic)).isTrue();
        return validator.validate(new SinkInput(message, clientId, "", "", List.of()), null);
    }

    private int callsForTenRetries() {
        calls = 0;
        for (int i = 0; i < 10; i++) {
            assertThat(validate("pump", "t", "poison").isRetryable()).isTrue();
        }
        return calls;
    }

    private void advance(long ticks) {
        LongStream.range(0, ticks).forEach(i -> validations.poll());
    }

    @Test
    void aMessageIsTriedTwiceAndThenOncePerBackoff() {
        assertThat(callsForTenRetries()).isEqualTo(2);
        assertThat(meters.sum(Metric.VALIDATION_FAILURES, List.of("v", "enforce", "timeout_backoff")::equals))
                .isEqualTo(8);
        advance(TimeoutBackoff.BACKOFF_TICKS - 1);
        assertThat(callsForTenRetries()).isZero();
        advance(1);
        assertThat(callsForTenRetries()).isOne();
    }

    @Test
    void otherMessagesDoNotWait() {
        callsForTenRetries();
        fault = null;
        assertThat(validate("valve", "t", "poison")).isNull();
        assertThat(validate("pump", "u", "poison")).isNull();
        assertThat(validate("pump", "t", "1")).isNull();
    }

    @Test
    void aSuspensionNeitherStartsNorResetsABackoff() {
        for (int expected : List.of(2, 1)) {
            fault = FunctionCall.unavailable("suspended");
            assertThat(callsForTenRetries()).isEqualTo(10);
            fault = timeout;
            assertThat(callsForTenRetries()).isEqualTo(expected);
            advance(TimeoutBackoff.BACKOFF_TICKS);
        }
    }

    @Test
    void successAndExpiryResetTheBackoff() {
        callsForTenRetries();
        advance(TimeoutBackoff.BACKOFF_TICKS);
        fault = null;
        assertThat(validate("pump", "t", "poison")).isNull();
        fault = timeout;
        assertThat(callsForTenRetries()).isEqualTo(2);
        advance(TimeoutBackoff.BACKOFF_TICKS + TimeoutBackoff.EXPIRY_TICKS);
        assertThat(callsForTenRetries()).isEqualTo(2);
    }

    @Test
    void aChangedConditionRejectsTheMessageImmediately() {
        callsForTenRetries();
        validations.prepare(condition("payload != 'poison' AND f()")).run();
        assertThat(validate("pump", "t", "poison").isRetryable()).isFalse();
    }
}
