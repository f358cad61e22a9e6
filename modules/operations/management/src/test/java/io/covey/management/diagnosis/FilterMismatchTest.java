package io.covey.management.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FilterMismatchTest {
    @ParameterizedTest
    @CsvSource({
        "Plant/+/heat, plant/1/Heat, FILTER_CASE",
        "plant/#, /plant/1, FILTER_SLASH",
        "/plant/1, plant/1, FILTER_SLASH",
        "plant/1, plant/1/, FILTER_SLASH",
        "plant/+, plant/1/heat, FILTER_ONE_LEVEL",
        "+, plant/1, FILTER_ONE_LEVEL",
        "plant/+, plant, FILTER_OTHER",
        "plant/+/heat, plant/1/2/heat, FILTER_OTHER",
        "Plant/1, /plant/1, FILTER_OTHER",
        "#, $SYS/uptime, FILTER_DOLLAR",
        "+/uptime, $SYS/uptime, FILTER_DOLLAR",
        "+, $SYS/uptime, FILTER_OTHER",
        "plant/1, /, FILTER_OTHER"
    })
    void tellsHowTheyDiffer(String filter, String topic, Finding expected) {
        assertThat(FilterMismatch.of(List.of(filter), topic)).isEqualTo(new FilterMismatch(expected, filter));
    }

    @Test
    void choosesTheFilterThatWasProbablyMeant() {
        List<String> filters = List.of("kitchen/light", "Hall/heat", "hall/haet");
        assertThat(FilterMismatch.of(filters, "hall/heat"))
                .isEqualTo(new FilterMismatch(Finding.FILTER_CASE, "Hall/heat"));
        assertThat(FilterMismatch.of(filters, "hall/hat"))
                .isEqualTo(new FilterMismatch(Finding.FILTER_OTHER, "Hall/heat"));
        String longest = "a/".repeat(30_000) + "b";
        assertThat(FilterMismatch.of(List.of(longest, "x"), "y").filter()).isEqualTo("x");
        assertThat(FilterMismatch.of(List.of(longest), "y").filter()).isEqualTo(longest);
    }
}
