package io.covey.validation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.broker.publish.MessageValidator;
import io.covey.broker.publish.SinkInput;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.covey.observability.Meters;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.rules.expression.FunctionTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SchemaFilesTest {
    @TempDir
    Path parent;

    private Path write(String name, String text) throws IOException {
        Path file = parent.resolve("my schemas").resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text.replace('\'', '"'));
    }

    private static Validations open(Path file) {
        List<String> keys = List.of("validations.v.topics=t/#", "validations.v.schema-file=" + file);
        return new Validations(
                ConfigurationLoader.load(null, Map.of(), keys),
                FunctionTable.BUILT_IN,
                "n",
                new Meters(),
                millis -> millis);
    }

    private static boolean accepts(Validations validations, String client, String payload) {
        byte[] bytes = payload.replace('\'', '"').getBytes(UTF_8);
        Message message = new Message("t/1", bytes, QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 0, Message.NEVER);
        MessageValidator validator = validations.newValidator();
        assertThat(validator.matches("t/1")).isTrue();
        return validator.validate(new SinkInput(message, client, Identity.NONE, "", List.of()), null) == null;
    }

    private static void reload(Validations validations) {
        validations.poll();
        validations.poll(); // a file must be unchanged for one poll
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "$id: reading.yaml", "$id: v1/reading", "$id: https://schemas.example/plant/reading"})
    void yamlFilesReferToTheFilesInTheirDirectory(String id) throws IOException {
        write("common/units.json", "{'$defs': {'0402': {'$ref': '../limit.yml'}}}");
        write("limit.yml", "enum: [1, 2.0]\r\n");
        Validations validations =
                open(write("reading.yaml", id + "\nproperties:\n  temp:\n    $ref: common/units.json#/$defs/0402\n"));

        assertThat(accepts(validations, "c", "{'temp': 2}")).isTrue();
        assertThat(accepts(validations, "c", "{'temp': 3}")).isFalse();
    }

    @Test
    void filesMayReferToEachOther() throws IOException {
        write("list.json", "{'type': 'array', 'items': {'$ref': 'tree.json'}}");
        Validations validations =
                open(write("tree.json", "{'type': 'object', 'properties': {'below': {'$ref': 'list.json'}}}"));

        assertThat(accepts(validations, "c", "{'below': [{'below': []}]}")).isTrue();
        assertThat(accepts(validations, "c", "{'below': [{'below': [1]}]}")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"../outside.json", "%2E%2E/outside.json", "file:///etc/hostname", "https://schemas.example/a"})
    void nothingOutsideTheDirectoryIsRead(String reference) throws IOException {
        Files.writeString(parent.resolve("outside.json"), "true");
        Path file = write("a.json", "{'$ref': '" + reference + "'}");

        assertThatThrownBy(() -> open(file))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("it refers to");
    }

    @Test
    void anInvalidReferencedFileIsNamed() throws IOException {
        Path invalid = write("b.json", "{'type': 'nummer'}");

        assertThatThrownBy(() -> open(write("a.json", "{'$ref': 'b.json'}")))
                .hasMessageContainingAll(invalid.toString(), "/type");
        assertThatThrownBy(() -> open(write("a.yaml", "type: [\n"))).hasMessageContaining("invalid YAML in line");
    }

    @Test
    void theNumberOfReferencedFilesIsLimited() throws IOException {
        StringBuilder all = new StringBuilder("anyOf:\n");
        for (int i = 0; i <= SchemaFiles.REFERENCES_MAX; i++) {
            write(i + ".json", "true");
            all.append("- $ref: ").append(i).append(".json\n");
        }

        assertThatThrownBy(() -> open(write("all.yaml", all.toString()))).hasMessageContaining("more than 1000 files");
    }

    @Test
    void aChangedReferenceIsReloadedAndAFailedReloadIsReported() throws IOException {
        write("limit.json", "{'maximum': 1, 'maximun': 5}");
        Validations validations = open(write("a.json", "{'$ref': 'limit.json'}"));
        assertThat(validations.status().get(0).warnings()).containsExactly("unknown keywords are ignored: maximun");

        write("limit.json", "{'$ref': 'later.json'}");
        reload(validations);
        assertThat(validations.status().get(0).reloadError()).contains("later.json");
        assertThat(accepts(validations, "c", "2")).isFalse();

        write("later.json", "{'maximum': 2}");
        reload(validations);
        assertThat(validations.status().get(0).reloadError()).isEmpty();
        assertThat(accepts(validations, "c", "2")).isTrue();
    }

    @Test
    void aFloodFromOnePublisherEvictsNoOtherFailure() throws IOException {
        Validations validations = open(write("a.json", "false"));
        accepts(validations, "quiet", "1");
        for (int i = 0; i < RecentFailures.ENTRIES_MAX; i++) {
            accepts(validations, "noisy", "2".repeat(5_000));
        }

        List<RecentFailures.Failure> recent = validations.status().get(0).recent();
        assertThat(recent).extracting(RecentFailures.Failure::clientId).containsExactly("noisy", "quiet");
        assertThat(recent.get(0).count()).isEqualTo(RecentFailures.ENTRIES_MAX);
        assertThat(recent.get(0).payload()).hasSize(RecentFailures.PAYLOAD_BYTES_MAX);

        for (int i = 0; i < RecentFailures.ENTRIES_MAX; i++) {
            accepts(validations, "device-" + i, "1");
        }
        assertThat(validations.status().get(0).recent()).hasSize(RecentFailures.ENTRIES_MAX);
    }
}
