package io.covey.cli.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.admin.table.CsvTable;
import io.covey.admin.table.ImportText;
import io.covey.admin.table.UserTable;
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
import org.junit.jupiter.params.provider.ValueSource;

class FilePartsTest {
    @ParameterizedTest
    @CsvSource({"UTF-8,,küche", "UTF-16,UTF-16,küche", "windows-1252,windows-1252,küche", "GBK,GBK,厨房"})
    void anImportIsUtf8OrInTheGivenEncoding(String saved, @Nullable String option, String text, @TempDir Path directory)
            throws IOException {
        Path file = Files.writeString(directory.resolve("users.csv"), text, Charset.forName(saved));
        assertThat(ImportFile.open(file, option).text()).isEqualTo(text);
    }

    @Test
    void anEncodingThatAffectsTheTextNeedsAConfirmation(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("users.csv"), "user,password\nann,gr\u00FCn\n");
        ImportFile misread = ImportFile.open(file, "windows-1252");

        assertThatThrownBy(() -> misread.confirmEncoding(false))
                .hasMessageContainingAll("nothing was imported", "--yes");
        assertThat(misread.confirmEncoding(true).text()).endsWith("gr\u00C3\u00BCn");
        ImportFile.open(file, null).confirmEncoding(false);
        ImportFile.open(Files.writeString(file, "ann,green\n"), "windows-1252").confirmEncoding(false);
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
            Path file = Files.writeString(
                    directory.resolve("file"),
                    csv.toString().replace("\n", List.of("\n", "\r\n", "\r").get(round % 3)));
            List<CsvTable.Row> rows = new ArrayList<>();
            int count = 0;
            try (FileParts parts = new FileParts(ImportFile.open(file, null), ImportText::isSessionHeader, 2)) {
                for (; parts.hasNext(); count++) {
                    FileParts.Part part = parts.next();
                    rows.addAll(rows(part.text(), part.offset()));
                }
            }
            assertThat(count).isEqualTo(10);
            assertThat(rows).hasSize(20).isEqualTo(rows(csv.toString(), 0));
        }
    }

    private static List<CsvTable.Row> rows(String text, int offset) {
        List<String> lines = text.lines().toList();
        CsvTable table = new CsvTable(lines, CsvTable.header(lines, ImportText::isSessionHeader));
        List<CsvTable.Row> rows = new ArrayList<>();
        for (CsvTable.Row row = table.next(); row != null; row = table.next()) {
            rows.add(new CsvTable.Row(row.number() + offset, row.cells()));
        }
        return rows;
    }

    @Test
    void aQuoteInAFileWithoutHeaderIsPlainText(@TempDir Path directory) throws IOException {
        Path path = Files.writeString(directory.resolve("file"), "\"a\n \n\"b\"x\r\nc");

        try (FileParts parts = new FileParts(ImportFile.open(path, null), UserTable::isHeader, 2)) {
            assertThat(parts.next().text()).isEqualTo("\"a\n \n\"b\"x\n");
            assertThat(parts.next()).isEqualTo(new FileParts.Part("c\n", 3, 4, 4));
        }
    }

    @Test
    void messagesGetTheLineNumbersOfTheFile() {
        assertThat(new FileParts.Part("", 100, 102, 200).renumber("line 3: lines 2 and 14 have 5 and 6"))
                .isEqualTo("line 103: lines 102 and 114 have 5 and 6");
    }

    @ParameterizedTest
    @CsvSource({
        "windows-1252,, line 5001 is not UTF-8 text",
        "GBK,, line 5001 is not UTF-8 text",
        "UTF-16,, line 1 is not UTF-8 text",
        "UTF-16LE,, line 1 is not UTF-8 text",
        "windows-1252, US-ASCII, line 5001 is not US-ASCII text",
        "UTF-8, ANSI, 'ANSI'"
    })
    void noEncodingIsGuessed(String saved, @Nullable String option, String error, @TempDir Path directory)
            throws IOException {
        Path file = Files.writeString(
                directory.resolve("users.csv"), "ann,secret\r\n".repeat(5_000) + "bob,küche", Charset.forName(saved));

        assertThatThrownBy(() -> ImportFile.open(file, option)).hasMessageContainingAll(error, "--encoding");
    }

    @ParameterizedTest
    @ValueSource(strings = {"user;password\n", ""})
    void aPartHasAtLeastOneRowAndRepeatsOnlyTheHeader(String repeated, @TempDir Path directory) throws IOException {
        String above = "# Users\n\n" + repeated;
        Path path = Files.writeString(directory.resolve("file"), above + "a;1\nb;2\n\nc;3\nd;4\n;\n# end\n" + repeated);
        ImportFile file = ImportFile.open(path, null);

        try (FileParts parts = new FileParts(file, UserTable::isHeader, 2)) {
            assertThat(parts.next().text()).isEqualTo(above + "a;1\nb;2\n\n");
            assertThat(parts.next().text()).isEqualTo(repeated + "c;3\nd;4\n;\n# end\n" + repeated);
            assertThat(parts.hasNext()).isFalse();
        }
    }

    @Test
    void aMalformedRowIsNamedWithItsNoBreakSpace(@TempDir Path directory) throws IOException {
        Path path = Files.writeString(directory.resolve("file"), "Users\nuser,password\na,1\nb,\"2\"\u00A0\n");
        ImportFile file = ImportFile.open(path, null);

        try (FileParts parts = new FileParts(file, UserTable::isHeader, 2)) {
            assertThatThrownBy(parts::next).hasMessageContainingAll("line 4: a quoted cell", "no-break space");
        }
    }
}
