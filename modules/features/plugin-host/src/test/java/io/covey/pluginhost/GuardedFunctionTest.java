package io.covey.pluginhost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.covey.observability.Meters;
import io.covey.observability.Metric;
import io.covey.plugin.RuleFunction;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.rules.Rule;
import io.covey.rules.expression.FunctionTable;
import io.covey.rules.expression.RuleInput;
import io.covey.rules.value.RuleException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

class GuardedFunctionTest extends PluginFixture {
    private void register(RuleFunction function) {
        start(context -> context.registerFunction("f", 0, 2, function));
    }

    static String select(FunctionTable functions, String columns) {
        Message message = new Message(
                "t",
                "{\"a\":[1,null]}".getBytes(StandardCharsets.UTF_8),
                QoS.AT_MOST_ONCE,
                false,
                Properties.EMPTY,
                0,
                Message.NEVER);
        return Rule.parse("SELECT " + columns + " FROM \"t\"", functions)
                .evaluate(new RuleInput(message, "c", Identity.NONE, null, "n", 0, 0, () -> 0))
                .get(0)
                .toString();
    }

    private String select(String columns) {
        return select(plugins.functions(), columns);
    }

    @Test
    void convertsValuesInBothDirections() {
        register(arguments -> arguments.size() == 0
                ? null
                : List.of(arguments.get(0), Map.of("n", arguments.integer(1)), 0.1f, (short) 2, true));
        assertThat(select("f(payload.a, 7) AS x, is_null(f()) AS y"))
                .isEqualTo("{\"x\":[[1,null],{\"n\":7},0.1,2,true],\"y\":true}");
        assertThatThrownBy(() -> select("f(1, 'a') AS x")).hasMessageContaining("f(): expected a 64-bit integer");
        assertThatThrownBy(() -> select(FunctionTable.BUILT_IN, "f() AS x")).hasMessageContaining("not supported");
    }

    @Test
    void cannotModifyTheMessage() {
        register(arguments -> {
            Arrays.fill(arguments.bytes(0), (byte) '!');
            ((List<?>) arguments.get(1)).clear();
            return 0;
        });
        assertThat(select("f(payload, payload.a) AS x, payload.a AS a, payload AS p"))
                .contains("\"a\":[1,null]")
                .doesNotContain("!");
    }

    @Test
    void anUnsupportedOrCyclicResultFailsTheRule() {
        List<Object> cycle = new ArrayList<>();
        cycle.add(List.of(cycle));
        Iterator<Object> results =
                List.of(new Object(), cycle, Double.NaN, Map.of(1, 2)).iterator();
        register(arguments -> results.next());
        for (String error : List.of("returned a java.lang.Object", "nested more than", "undefined", "not a string")) {
            assertThatThrownBy(() -> select("f() AS x"))
                    .isInstanceOf(RuleException.class)
                    .hasMessageContaining(error);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"EXCEPTION", "MISSING_CLASS", "STACK_OVERFLOW"})
    void aThrowableFailsOnlyTheRule(Fault fault) {
        register(arguments -> fault.insteadOf(Object.class));
        assertThatThrownBy(() -> select("f() AS x"))
                .isInstanceOf(RuleException.class)
                .hasMessageContaining("f(): the plugin p threw");
        assertThat(metric(Metric.PLUGIN_FAILURES, "function", "error")).isOne();
    }

    @Test
    void aSlowFunctionIsNamedInTheLogAndInAMetric() {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(FailureLog.class);
        log.start();
        logger.addAppender(log);
        register(arguments -> {
            Thread.sleep(20);
            return 1;
        });
        assertThat(select("f() + f() AS x")).isEqualTo("{\"x\":2}");
        logger.detachAppender(log);
        assertThat(metric(Metric.PLUGIN_SLOW_FUNCTION_CALLS, "p", "f")).isEqualTo(2);
        assertThat(log.list).singleElement().asString().contains("plugin=p function=f");
    }

    @Test
    void aHangingFunctionIsInterrupted() {
        register(arguments -> {
            try {
                return Fault.HANG.insteadOf(Object.class);
            } finally {
                Thread.currentThread().interrupt();
            }
        });
        assertThatThrownBy(() -> select("f() AS x")).hasMessageContaining("did not return within 1000 ms");
        assertThat(Thread.interrupted()).isFalse();
        assertThat(metric(Metric.PLUGIN_FAILURES, "function", "timeout")).isOne();
    }

    @Test
    void repeatedTimeoutsSuspendAFunctionTemporarily() {
        AtomicReference<GuardedFunction> function = new AtomicReference<>();
        function.set(new GuardedFunction(
                new PluginRuntime("p", getClass().getClassLoader(), new Meters()),
                "f",
                Duration.ofSeconds(1),
                arguments -> {
                    LongStream.range(0, arguments.integer(0))
                            .forEach(i -> function.get().tick());
                    return 1;
                }));
        FunctionTable table = FunctionTable.BUILT_IN.with("f", 1, 1, function.get());
        assertThatThrownBy(() -> select(table, "f(11) AS x")).hasMessageContaining("did not return");
        assertThat(select(table, "f(0) AS x")).as("a fast call in between").isEqualTo("{\"x\":1}");
        for (String error : List.of("did not return", "suspended")) {
            assertThatThrownBy(() -> select(table, "f(11) AS x")).hasMessageContaining(error);
        }
        IntStream.range(0, 100).forEach(i -> function.get().tick());
        assertThat(select(table, "f(0) AS x")).isEqualTo("{\"x\":1}");
    }
}
