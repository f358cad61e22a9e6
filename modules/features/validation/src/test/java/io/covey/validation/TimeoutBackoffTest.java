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
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.rules.expression.FunctionCall;
import io.covey.rules.expression.FunctionTable;
import io.covey.rules.value.RuleException;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TimeoutBackoffTest {
    private final RuleException timeout = FunctionCall.timeout("timed out");

    private final Meters meters = new Meters();
    private final FunctionTable functions = FunctionTable.BUILT_IN.with("f", 0, 0, this::call);
    private final Validations validations =
            new Validations(condition("f()"), functions, "node", meters, millis -> millis);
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
        return validator.validate(new SinkInput(message, clientId, Identity.NONE, "", List.of()), null);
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
    void theBackoffDoublesUpToItsLimit() {
        assertThat(callsForTenRetries()).isOne();
        assertThat(meters.sum(Metric.VALIDATION_FAILURES, List.of("v", "enforce", "timeout_backoff")::equals))
                .isEqualTo(9);
        for (int factor : List.of(1, 2, 4, 8, 8)) {
            advance(factor * TimeoutBackoff.BACKOFF_TICKS - 1);
            assertThat(callsForTenRetries()).isZero();
            advance(1);
            assertThat(callsForTenRetries()).isOne();
        }
    }

    @Test
    void retriesOfSeveralMessagesTakeTurnsAndRecoverTogether() {
        List<String> clients = List.of("a", "b", "c");
        clients.forEach(client -> validate(client, "t", "poison"));
        for (int round = 0; round < 30; round++) {
            advance(TimeoutBackoff.BACKOFF_TICKS);
            calls = 0;
            clients.forEach(client -> validate(client, "t", "poison"));
            assertThat(calls).isLessThanOrEqualTo(1);
        }
        fault = null;
        advance(TimeoutBackoff.BACKOFF_TICKS_MAX);
        assertThat(clients).allMatch(client -> validate(client, "t", "poison") == null);
    }

    @Test
    void timeoutsOfOtherMessagesCannotStarveARetry() {
        callsForTenRetries();
        for (int i = 0; i < TimeoutBackoff.BACKOFF_TICKS + TimeoutBackoff.BACKOFF_TICKS_MAX; i++) {
            validate("valve", "t", "poison" + i);
            assertThat(callsForTenRetries()).isZero();
            advance(1);
        }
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
    void aSuspensionStartsNoBackoff() {
        fault = FunctionCall.unavailable("suspended");
        assertThat(callsForTenRetries()).isEqualTo(10);
    }

    @Test
    void successResetsTheBackoff() {
        for (int round = 0; round < 2; round++) {
            fault = timeout;
            assertThat(callsForTenRetries()).isOne();
            advance(TimeoutBackoff.BACKOFF_TICKS);
            fault = null;
            assertThat(validate("pump", "t", "poison")).isNull();
        }
    }

    @Test
    void aChangedConditionRejectsTheMessageImmediately() {
        callsForTenRetries();
        validations.prepare(condition("payload != 'poison' AND f()"), functions).run();
        assertThat(validate("pump", "t", "poison").isRetryable()).isFalse();
    }
}
