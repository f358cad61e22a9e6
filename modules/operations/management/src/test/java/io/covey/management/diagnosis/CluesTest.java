package io.covey.management.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.api.binding.ApiJson;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CluesTest {
    @Test
    void readsTheResponsesOfOtherReleases() {
        Clues clues = Clues.of(List.of(), 2, null, Map.of(), Map.of(), List.of(), null);
        JsonObject json = ApiJson.toJson(clues).put("addedLater", 1);

        assertThat(json.remove("sent")).isNotNull();
        assertThat(ApiJson.read(json, Clues.class)).isEqualTo(clues);
        assertThat(json.remove("waits")).isNotNull();
        assertThat(ApiJson.read(json, Clues.class).waits()).isNullOrEmpty();
    }
}
