package io.covey.cli.operator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UsersCommandTest {
    @ParameterizedTest
    @CsvSource({"UTF-8,,küche", "UTF-16,,küche", "windows-1252,,küche", "GBK,GBK,厨房"})
    void anImportIsDecodedAsASpreadsheetHasSavedIt(
            String saved, @Nullable String option, String text, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("users.csv"), text, Charset.forName(saved));

        assertThat(UsersCommand.read(file, option)).isEqualTo(text);
    }
}
