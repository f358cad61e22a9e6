package io.covey.cli.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExportFileTest {
    @TempDir
    Path directory;

    private JsonObject read(String text) throws IOException {
        return ExportFile.read(Files.writeString(directory.resolve("export"), text));
    }

    @Test
    void valuesThatYamlCouldMisreadSurviveARoundTrip() throws IOException {
        JsonObject export = new JsonObject("""
                {"settings": {"a": "007", "b": "true", "c": "${clientid}", "d": "", "e": "null", "f": " x: #y\\n\\tz "},
                 "passwordFile": "anna:$2b$x\\n\\u8f66\\u95f4:$2b$y\\n", "roles": {"7": ["allow publish #"]},
                 "bans": [{"value": "*\\u001b\\ufeff\\ud83d\\ude00", "until": null}], "users": [{"deleted": true}], "tokens": []}
                """);

        String yaml = ExportFile.format(export);

        assertThat(yaml).matches("[\\n -~]+");
        assertThat(read(yaml).encode()).isEqualTo(export.encode());
        assertThat(read(export.encodePrettily()).encode()).isEqualTo(export.encode());
    }

    @Test
    void anErrorNamesTheLineButNotItsContent() {
        assertThatThrownBy(() -> read("settings:\n  a: b\n  password: secret: x\n"))
                .hasMessageEndingWith("is not valid YAML in line 3");
        assertThatThrownBy(() -> read("# empty\n")).hasMessageContaining("has no sections");
    }
}
