package io.covey.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.api.ClusterApi.NodeStatus;
import io.covey.api.binding.ApiField;
import io.covey.api.binding.ApiJson;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.OmitIfNull;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The command line and other nodes read responses that an earlier or a later release has written. */
class ResponseRecordsTest {
    static Stream<Class<?>> responses() {
        return RestApi.endpoints().stream()
                .<Class<?>>map(Endpoint::responseType)
                .filter(Class::isRecord)
                .distinct();
    }

    private static Object sample(Type type, boolean withUnknownFields) {
        Class<?> raw = ApiField.rawType(type);
        if (raw.isRecord()) {
            JsonObject object = withUnknownFields ? JsonObject.of("addedLater", 1) : new JsonObject();
            ApiField.allOf(raw).forEach(field -> object.put(field.name(), sample(field.type(), withUnknownFields)));
            return object;
        }
        if (raw == List.class || raw == Map.class) {
            Object element = sample(ApiField.elementType(type), withUnknownFields);
            return raw == List.class ? JsonArray.of(element) : JsonObject.of("key", element);
        }
        return switch (raw.getSimpleName()) {
            case "String", "Instant" -> "2030-01-31T12:00:00Z";
            case "boolean", "Boolean" -> true;
            case "double", "Double" -> 1.5;
            default -> 7;
        };
    }

    @ParameterizedTest
    @MethodSource("responses")
    void everyKnownFieldIsReadAndUnknownOnesAreIgnored(Class<?> type) {
        Object response = ApiJson.read((JsonObject) sample(type, true), type);

        assertThat(new JsonObject(ApiJson.format(response))).isEqualTo(sample(type, false));
    }

    @ParameterizedTest
    @MethodSource("responses")
    void aMissingFieldIsNullOnlyIfItIsNullable(Class<?> type) {
        JsonObject written = ApiJson.toJson(ApiJson.read(new JsonObject(), type));

        for (ApiField field : ApiField.allOf(type)) {
            assertThat(written.getValue(field.name()) == null).as(field.name()).isEqualTo(field.isNullable());
            assertThat(written.containsKey(field.name())).as(field.name()).isEqualTo(!field.has(OmitIfNull.class));
        }
    }

    @Test
    void anUnreachableNodeHasOnlyItsState() {
        assertThat(ApiJson.toJson(NodeStatus.unreachable("a", "gone", "down")).fieldNames())
                .containsExactly("name", "state", "reasons");
    }

    @Test
    void aFieldOfAnotherTypeIsNamed() {
        assertThatThrownBy(() -> ApiJson.read(JsonObject.of("missing", JsonObject.of("nodes", 1)), ChangeStatus.class))
                .hasMessage("the field missing.nodes has an unexpected type");
    }
}
