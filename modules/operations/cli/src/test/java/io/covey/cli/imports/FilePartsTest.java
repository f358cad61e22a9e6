package io.covey.cli.imports;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.admin.table.CsvHeaders;
import io.covey.admin.table.CsvLine;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FilePartsTest {
    @ParameterizedTest
    @CsvSource({"UTF-8,,küche", "UTF-16,,küche", "windows-1252,,küche", "GBK,GBK,厨房"})
    void anImportIsDecodedAsASpreadsheetHasSavedIt(
            String saved, @Nullable String option, String text, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("users.csv"), text, Charset.forName(saved));
        assertThat(ImportFile.open(file, option).text()).isEqualTo(text);
    }

    @Test
    void thePartsHaveTheRowsAndLineNumbersOfTheWholeFile(@TempDir Path directory) throws IOException {
        List<String> cells =
                List.of("a", "", "\"b\nc\"", "\"d\"\"\ne\"", "5\" disk", "=\"007\"", " \"f,\n\ng\"", "h;\"i");
        Random random = new Random(1);
        for (int round = 0; round < 100; round++) {
            StringBuilder csv = new StringBuilder("client_id,x,y\n");
            for (int row = 0; row < 20; row++) {
                csv.append("id").append(row);
                random.ints(2, 0, cells.size()).forEach(cell -> csv.append(',').append(cells.get(cell)));
                csv.append(random.nextInt(5) == 0 ? "\n,,\n# note\n" : "\n");
            }
            Path file = Files.writeString(directory.resolve("file"), csv);
            List<CsvLine> rows = new ArrayList<>();
            int count = 0;
            try (FileParts parts = new FileParts(ImportFile.open(file, null), CsvHeaders::isOfSessions, 2)) {
                for (; parts.hasNext(); count++) {
                    FileParts.Part part = parts.next();
                    CsvLine.parse(part.text(), ',', part.offset()).stream()
                            .skip(count == 0 ? 0 : 1)
                            .forEach(rows::add);
                }
            }
            assertThat(count).isEqualTo(10);
            assertThat(rows).isEqualTo(CsvLine.parse(csv.toString(), ',', 0));
        }
    }

    @Test
    void messagesGetTheLineNumbersOfTheFile() {
        assertThat(new FileParts.Part("", 100, 102, 200).renumber("line 3: lines 2 and 14 have 5 and 6"))
                .isEqualTo("line 103: lines 102 and 114 have 5 and 6");
    }
}
