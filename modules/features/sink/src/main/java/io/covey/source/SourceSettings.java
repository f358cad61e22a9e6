package io.covey.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.broker.publish.SinkInput;
import io.covey.config.Configuration;
import io.covey.payload.NamedSchema;
import io.covey.rules.Template;
import io.covey.rules.expression.FunctionTable;
import io.covey.source.log.RecordLog;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** The validated configuration of one source. Reading it starts no thread and contacts no server. Immutable. */
public final class SourceSettings {

    /** The entry of {@link Description#values} that describes the schemas with which the rule may decode. */
    static final String SCHEMAS = "schemas";

    final String name;
    final RecordLog log;
    final RecordConverter converter;
    final Description description;
    final Policy policy;

    /**
     * Identifies what selects the rows of a record and their receivers. It is stored in Kafka, so a release that
     * computes it differently publishes uncommitted records twice.
     */
    final String ruleFingerprint;

    /**
     * What the status shows of the configuration.
     *
     * @param sql the rule, or empty if the source has only topics
     * @param values all configured values; the source restarts when they change
     * @param schemas those that the rule may decode with; the source also restarts when they are reloaded
     */
    record Description(
            List<String> topics, String sql, String group, Map<String, String> values, List<NamedSchema> schemas) {}

    /**
     * Whether and how the source reads.
     *
     * @param maxAttempts 0 for no limit
     * @param deadLetterBytesMax 0 for a share of the common limit
     */
    record Policy(
            boolean enabled,
            boolean paused,
            int maxAttempts,
            long deadLetterBytesMax,
            boolean dropsDeadLetters,
            long bufferBytes) {}

    SourceSettings(String name, RecordLog log, RecordConverter converter, Description description, Policy policy) {
        this.name = name;
        this.log = log;
        this.converter = converter;
        this.description = description;
        this.policy = policy;
        String rule = String.join(
                "\0",
                description.sql(),
                description.values().getOrDefault(SCHEMAS, ""),
                converter.template.tenant().toString(),
                converter.template.topic().toString().replace(Template.LEVELS + "}", "}")); // no receiver changes
        this.ruleFingerprint = HexFormat.of()
                .toHexDigits(UUID.nameUUIDFromBytes(rule.getBytes(UTF_8)).getLeastSignificantBits());
    }

    /**
     * Reads all sources, sorted by name. May read certificate files.
     *
     * @param functions the functions that rules can call
     * @throws io.covey.config.ConfigurationException if a source is invalid
     */
    public static List<SourceSettings> all(Configuration configuration, FunctionTable functions) {
        return SourceReader.all(configuration, functions);
    }

    public String name() {
        return name;
    }

    /** Tests the source on a new connection, without reading records. Completes with the problem, or the empty string. */
    public CompletableFuture<String> test() {
        return CompletableFuture.supplyAsync(log::test, task -> {
            Thread thread = new Thread(task, "covey-source-" + name + "-test");
            thread.setDaemon(true);
            thread.start();
        });
    }

    /** Returns the client id under which the source publishes. */
    String clientId() {
        return SinkInput.SOURCE_PREFIX + name;
    }
}
