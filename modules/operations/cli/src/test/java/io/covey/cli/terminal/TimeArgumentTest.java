package io.covey.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.LocalDate;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimeArgumentTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "2030-01-31T12:00:00.000Z",
                "2030-01-31 12:00 UTC",
                "2030-01-31 14:00:00 +0200",
                "2030-01-31 13:00+01:00"
            })
    void aDateMayHaveSpaces(String text) {
        assertThat(TimeArgument.instant("--since", text)).isEqualTo("2030-01-31T12:00:00Z");
    }

    @Test
    void aDateWithoutAnOffsetIsLocalAndMustExist() {
        assertThat(TimeArgument.instant("--since", "2030-01-31"))
                .isEqualTo(LocalDate.of(2030, 1, 31)
                        .atStartOfDay(ZoneId.systemDefault())
                        .toInstant());
        assertThatThrownBy(() -> TimeArgument.instant("--since", "2030-02-30")).hasMessageContaining("expected a date");
    }
}
