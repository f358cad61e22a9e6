package io.covey.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.api.MessagesApi.PublishBatch;
import io.covey.api.binding.ApiField;
import io.covey.api.binding.PayloadData;
import io.covey.api.binding.RequestReader;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonPayloadTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "21.50",
                "-1e400",
                "12345678901234567890123",
                "true",
                "[]",
                "[1, {\"payload\": 2}]",
                "{\"温\":  \"}\\\"\"}"
            })
    void aJsonValueIsPublishedAsItIsWritten(String value) {
        String body = "{\"messages\": [{\"payload\": %s , \"topic\": \"a\"}, {\"topic\": \"b\", \"payload\":%1$s}]}"
                .formatted(value);

        PublishBatch batch = new RequestReader<>(MessagesApi.PUBLISH_BATCH, Map.of(), body).request();

        assertThat(batch.messages())
                .extracting(each -> each.message().payload())
                .containsExactly(value, value);
    }

    @Test
    void everyPayloadInAResponseIsHiddenFromTheMonitorRole() {
        Set<ApiField> fields = new HashSet<>();
        RestApi.endpoints().forEach(endpoint -> collect(endpoint.responseType(), fields));

        assertThat(fields)
                .filteredOn(field -> field.name().matches("(?i).*(payload|sparkplug)"))
                .hasSizeGreaterThan(5)
                .allMatch(field -> field.has(PayloadData.class));
    }

    private static void collect(Type type, Set<ApiField> fields) {
        if (List.of(List.class, Map.class).contains(ApiField.rawType(type))) {
            collect(ApiField.elementType(type), fields);
        }
        ApiField.allOf(type).stream().filter(fields::add).forEach(field -> collect(field.type(), fields));
    }
}
