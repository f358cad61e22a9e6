package io.covey.targets;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import io.covey.rules.Template;
import java.util.function.BiFunction;

/** The validated configuration of one sink's target. Reading it starts no thread and contacts no server. */
public interface TargetFactory {
    /**
     * Reads and validates the target keys of a sink. May read certificate files.
     *
     * @param type {@code http}, {@code sql} or {@code kafka}
     * @param binder adapts the template of a key to the sink's rule
     * @throws ConfigurationException if a value is missing or invalid, or belongs to another type of sink
     */
    static TargetFactory read(
            Configuration configuration, String sink, String type, BiFunction<Key<?>, Template, Template> binder) {
        SinkSection section = new SinkSection(configuration, sink, type, binder);
        return switch (type) {
            case "http" -> new HttpTargetSettings(section);
            case "sql" -> new SqlTargetSettings(section);
            case "kafka" -> {
                section.requireLibrary("org.apache.kafka.clients.producer.Producer", "org.apache.kafka:kafka-clients");
                yield new KafkaTargetSettings(section);
            }
            default -> throw new IllegalArgumentException("no target of type " + type);
        };
    }

    /** Creates the target, which connects with its first write. May block briefly to load classes. */
    SinkTarget create();
}
