package io.covey.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The same configuration, saved by editors of several systems. */
class TextFileTest {
    private static final String CLEAN = """
            # the kitchen's
            node:
              name: Küche
            cluster:
              members:
                - a:1
                - b:2
              port: 5711 # not the default
            """;

    @TempDir
    Path directory;

    private static Map<String, byte[]> forms() {
        Charset utf8 = StandardCharsets.UTF_8;
        Map<String, byte[]> forms = new LinkedHashMap<>();
        forms.put("UTF-8", CLEAN.getBytes(utf8));
        forms.put("UTF-8 with a mark", ("\uFEFF" + CLEAN).getBytes(utf8));
        forms.put("CRLF", CLEAN.replace("\n", "\r\n").getBytes(utf8));
        forms.put("CR", CLEAN.replace("\n", "\r").getBytes(utf8));
        forms.put("no end of the last line", CLEAN.strip().getBytes(utf8));
        forms.put("blanks at ends", CLEAN.replace("\n", " \t\n").getBytes(utf8));
        forms.put(
                "tabs in lines", CLEAN.replace(": ", ":\t").replace(" #", "\t#").getBytes(utf8));
        forms.put("no-break spaces", CLEAN.replace(' ', '\u00A0').getBytes(utf8));
        forms.put("no-break spaces at ends", CLEAN.replace("\n", "\u00A0\n").getBytes(utf8));
        forms.put("an end of MS-DOS", (CLEAN + "\u001A").getBytes(utf8));
        forms.put("quotation marks", CLEAN.replace("Küche", "“Küche”").getBytes(utf8));
        return forms;
    }

    @Test
    @Tag("slow")
    void everyFormGivesTheSameConfiguration() throws Exception {
        Path file = directory.resolve("covey.yaml");
        Files.writeString(file, CLEAN);
        String clean = ConfigurationLoader.load(file, Map.of(), List.of()).describe();
        assertThat(clean).contains("node.name = Küche ", "cluster.members = a:1,b:2 ", "cluster.port = 5711 ");

        for (Map.Entry<String, byte[]> form : forms().entrySet()) {
            Files.write(file, form.getValue());
            assertThat(ConfigurationLoader.load(file, Map.of(), List.of()).describe())
                    .as(form.getKey())
                    .isEqualTo(clean);
        }
    }

    @Test
    void marksBetweenFilesThatWereJoinedAreNoText() throws Exception {
        ByteArrayOutputStream joined = new ByteArrayOutputStream();
        joined.write("\uFEFFa\n".getBytes(StandardCharsets.UTF_8));
        joined.write("\uFEFFb".getBytes(StandardCharsets.UTF_8));

        assertThat(TextFile.lines(Files.write(directory.resolve("joined"), joined.toByteArray()), 100))
                .containsExactly("a", "b");
    }

    @Test
    void anotherEncodingIsToldWithItsLine() throws Exception {
        Path file = Files.write(directory.resolve("old"), "a\nKüche\n".getBytes(StandardCharsets.ISO_8859_1));

        assertThatThrownBy(() -> TextFile.lines(file, 100))
                .hasMessageContaining("line 2 is not UTF-8 text; save the file as UTF-8");
        assertThatThrownBy(() -> TextFile.lines(file, 3)).hasMessageContaining("it is larger than 3 bytes");
    }

    /** Without a byte-order mark, such text is valid UTF-8, in which a secret would have NULs. */
    @Test
    void utf16IsRejected() throws Exception {
        for (String encoding : List.of("UTF-16", "UTF-16LE", "UTF-16BE")) {
            Path file = Files.write(directory.resolve("secret"), "secret".getBytes(Charset.forName(encoding)));

            assertThatThrownBy(() -> TextFile.lines(file, 100)).hasMessageContaining("line 1 is not UTF-8 text");
        }
    }
}
