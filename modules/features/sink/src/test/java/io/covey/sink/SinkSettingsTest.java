package io.covey.sink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.spi.ILoggingEvent;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.covey.deadletter.DeadLetterMonitor;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.targets.SinkExtensions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SinkSettingsTest {
    private static final String REPUBLISH = "type=republish;topic=out;";

    /** Reads one sink from its keys, separated by semicolons. */
    static SinkSettings read(String name, String keys) {
        List<String> assignments = Arrays.stream(keys.split(";", -1))
                .map(key -> "sinks." + name + "." + key)
                .toList();
        return SinkSettings.all(ConfigurationLoader.load(null, Map.of(), assignments))
                .get(0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            type=republish;topic=out                           | sinks.s: selects no messages (sinks.s.topic is from --set)
            topics=a;sql=SELECT * FROM "a"                     | sinks.s.topics: 'a' (from --set) is not allowed; expected either
            sql=SELECT FROM                                    | sinks.s.sql: 'SELECT FROM' (from --set) is invalid: line 1, column
            topics=a/#/b                                       | sinks.s.topics: 'a/#/b' (from --set) is invalid
            topics=a;retry-min=1m                              | expected at most retry-max, which is 10000 ms
            topics=a;url=http://localhost/;qos=2               | sinks.s.qos (from --set) does not apply to a sink of type http
            topics=a;type=republish;topic=b;url=http://x/      | sinks.s.url (from --set) does not apply to a sink of type republish
            topics=a;type=republish                            | sinks.s.topic: '' (from default) is not allowed; expected a Topic Name
            topics=a;type=republish;topic=b/+                  | expected a Topic Name
            topics=a;type=republish;topic=$SYS/${clientid}     | expected a topic that does not start with $
            topics=a;type=republish;topic=b;payload=${open     | sinks.s.payload: '****' (from --set) is invalid: line 1
            """)
    void anInvalidSinkNamesItsKey(String keys, String message) {
        assertThatThrownBy(() -> read("s", keys))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aNameHasAtMost64Characters() {
        assertThat(read("n".repeat(64), REPUBLISH + "topics=a").name).hasSize(64);
        assertThatThrownBy(() -> read("n".repeat(65), REPUBLISH + "topics=a")).hasMessageContaining("at most 64");
    }

    @Test
    void onlyChangesOfDeliveryRestartTheWorkers() {
        Map<String, String> before = read("s", REPUBLISH + "topics=a").delivery.values();
        assertThat(read("s", REPUBLISH + "topics=b;enabled=false").delivery.values())
                .isEqualTo(before);
        assertThat(read("s", REPUBLISH + "topics=a;paused=true").delivery.values())
                .isNotEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({"payload=${temp}, never has a value", "topics=$SYS/#, never matches", "topics=$delayed/#, never matches"
    })
    void whatCanNeverWorkIsAWarningButAChangeMustNotAddIt(String key, String message) {
        assertThat(SinkSettings.all(republishing(key)).get(0).warnings())
                .singleElement()
                .asString()
                .contains(message);
        running(key).checkChange(republishing(key, "paused=true"), SinkExtensions.NONE);
        assertThatThrownBy(() -> running().checkChange(republishing(key), SinkExtensions.NONE))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aChangedNumberOfQueuesIsLoggedAsAPossibleReordering() {
        try (CapturedLog log = new CapturedLog(Sinks.class)) {
            Sinks sinks = running();
            sinks.configure(SinkSettings.all(republishing("qos=2")));
            sinks.configure(SinkSettings.all(republishing("queues=4")));

            assertThat(log.events())
                    .map(ILoggingEvent::getFormattedMessage)
                    .filteredOn(line -> line.contains("overtake"))
                    .singleElement()
                    .asString()
                    .contains("sink=s before=16 now=4");
        }
    }

    private static Configuration republishing(String... keys) {
        return ConfigurationLoader.load(
                null,
                Map.of(),
                Stream.concat(Stream.of("type=republish", "topic=out", "topics=a"), Stream.of(keys))
                        .map(key -> "sinks.s." + key)
                        .toList());
    }

    private static Sinks running(String... keys) {
        return new Sinks(
                SinkSettings.all(republishing(keys)),
                new Sinks.Environment(
                        "a", Runnable::run, () -> "", () -> 0, () -> 0, new DeadLetterMonitor(() -> 0), () -> 0));
    }

    @Test
    void theReasonOfAStoredDeadLetterIsMaskedWhenItIsRead() {
        Message entry = new Message("a", new byte[] {0}, QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 0, Message.NEVER);
        Message stored = SinkLetters.wrap(entry, "status 400: no hook /hooks/Xq7path for Xq7key");

        assertThat(read("s", "topics=a;url=http://localhost/hooks/Xq7path;headers=X-Key: Xq7key")
                        .letterDecoder()
                        .apply(stored)
                        .reason())
                .isEqualTo("status 400: no hook **** for ****");
    }
}
