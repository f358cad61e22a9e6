package io.covey.protocol.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EventTopicsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            '#'                                   | ''                                                             | ''
            +/client_connected                    | ''                                                             | ''
            $events/#                             | CONNECTED DISCONNECTED SUBSCRIBED UNSUBSCRIBED EXPIRED DROPPED ACKED DELIVERY_DROPPED | ''
            $events/+                             | CONNECTED DISCONNECTED SUBSCRIBED UNSUBSCRIBED EXPIRED DROPPED ACKED DELIVERY_DROPPED | ''
            $events/session_expired               | EXPIRED                                                        | ''
            $events/session_expired/x             | ''                                                             | ''
            $SYS/#                                | ''                                                             | CONNECTED DISCONNECTED
            $SYS/broker/#                         | ''                                                             | ''
            $SYS/+/+/+/+/+                        | ''                                                             | CONNECTED DISCONNECTED
            $SYS/brokers/+/clients/+              | ''                                                             | ''
            $SYS/brokers/n1/clients/c/connected   | ''                                                             | CONNECTED
            $SYS/brokers/+/clients/+/connected/#  | ''                                                             | CONNECTED
            $SYS/brokers/+/clients/+/connected/x  | ''                                                             | ''
            """)
    void aFilterSelectsTheEventsThatItCanMatch(String filter, String events, String system) { // [MQTT-4.7.2-1]
        int interest = EventTopics.interestOf(filter);
        assertThat(names(interest, false)).isEqualTo(events);
        assertThat(names(interest, true)).isEqualTo(system);
    }

    private static String names(int interest, boolean system) {
        return Arrays.stream(EventKind.values())
                .filter(kind -> (interest & (system ? kind.systemBit() : kind.bit())) != 0)
                .map(EventKind::name)
                .collect(Collectors.joining(" "));
    }

    @Test
    void aClientIdIsExactlyOneLevel() {
        assertThat(EventTopics.systemTopic(EventKind.CONNECTED, "n1", "a/b+#%2F"))
                .isEqualTo("$SYS/brokers/n1/clients/a%2Fb%2B%23%252F/connected");
    }

    @Test
    void onlyTheWholeFirstLevelIsReserved() {
        assertThat(EventTopics.isUnderEvents("$events")).isTrue();
        assertThat(EventTopics.isUnderEvents("$events/x")).isTrue();
        assertThat(EventTopics.isUnderEvents("$eventsx")).isFalse();
    }
}
