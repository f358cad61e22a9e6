package io.covey.cli.export;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class CsvTest {
    @Test
    void aSpreadsheetRunsNoCellAsAFormula() {
        assertThat(Csv.line(Stream.of("=1+1", " @a", "\uFF1Db", "\tc", "a,\"b\"", "a-b", -1, null)))
                .isEqualTo("\"'=1+1\",\"' @a\",\"'\uFF1Db\",\"'\tc\",\"a,\"\"b\"\"\",\"a-b\",-1,\r\n");
    }
}
