package io.covey.sink;

import io.covey.bucket.model.Partitions;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.deadletter.DeadLetter;
import io.covey.protocol.Message;
import io.covey.redaction.SecretMask;
import io.covey.redaction.SettingMask;
import io.covey.rules.Rule;
import io.covey.targets.SinkExtensions;
import io.covey.targets.WriteResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The validated configuration of one sink. Reading it starts no thread and contacts no server. Immutable. */
public final class SinkSettings {
    final String name;
    final String type;
    final Selection selection;
    final Delivery delivery;
    private final List<String> queueIds;

    /**
     * What the sink queues.
     *
     * @param filters the rule's Topic Filters, in each of the selected tenants
     * @param sql the text of the rule, or empty if the sink has only Topic Filters
     * @param bytesMax the backlog above which publishes are rejected, or 0 for a share of the common limit
     * @param deadLetterBytesMax the limit of the dead letters, or 0 for a share of the common limit
     * @param warnings the parts of the configuration that can never have an effect
     */
    record Selection(
            Rule rule,
            List<String> filters,
            String sql,
            boolean enabled,
            int queues,
            long bytesMax,
            long deadLetterBytesMax,
            Overflow overflow,
            List<Warning> warnings) {}

    /** What happens above the limits of the backlog and of the dead letters. */
    enum Overflow {
        REJECT,
        DROP_DEAD_LETTERS,
        DROP
    }

    /**
     * An error that an existing configuration may have, but a change must not add.
     *
     * @param subject the key and the part of its value, which identify the error across changes
     */
    record Warning(String subject, String message) {}

    /**
     * How the sink delivers.
     *
     * @param maxAttempts 0 for no limit
     * @param values the configured values that the other fields derive from; workers restart when these change
     */
    record Delivery(
            Supplier<Destination> destination,
            boolean paused,
            Duration retryMin,
            Duration retryMax,
            int maxAttempts,
            Map<String, String> values) {}

    SinkSettings(String name, String type, Selection selection, Delivery delivery) {
        this.name = name;
        this.type = type;
        this.selection = selection;
        this.delivery = delivery;
        this.queueIds = IntStream.range(0, selection.queues())
                .mapToObj(index -> new QueueId(name, index).toString())
                .toList();
    }

    /**
     * Reads all sinks, sorted by name. May read certificate files.
     *
     * @throws ConfigurationException if a sink is invalid
     */
    public static List<SinkSettings> all(Configuration configuration) {
        return all(configuration, SinkExtensions.NONE);
    }

    /** Like {@link #all(Configuration)}, with the sink types and functions of plugins. May block. */
    public static List<SinkSettings> all(Configuration configuration, SinkExtensions extensions) {
        return SinkReader.all(configuration, extensions);
    }

    /** Returns the placeholders that the rule can never supply, and the Topic Filters that can never match. */
    public List<String> warnings() {
        return selection.warnings.stream().map(Warning::message).toList();
    }

    public String name() {
        return name;
    }

    /** Tests the sink on new connections, without writing. Completes with the problem, or the empty string. May block. */
    public CompletionStage<String> test() {
        if (!selection.warnings.isEmpty()) {
            return CompletableFuture.completedFuture(warnings().get(0));
        }
        Destination destination = delivery.destination.get();
        return destination
                .check()
                .whenComplete((result, bug) -> destination.close())
                .thenApply(result -> result instanceof WriteResult.Retry failed ? failed.reason() : "");
    }

    /** Returns a decoder for the sink's dead letters. It masks their reasons, which earlier releases have stored unmasked. */
    Function<Message, DeadLetter> letterDecoder() {
        SecretMask secrets = SettingMask.forErrors(delivery.values);
        return stored -> {
            DeadLetter letter = SinkLetters.ofSink(stored);
            return new DeadLetter(letter.failedAtMillis(), secrets.maskIn(letter.reason()), letter.content());
        };
    }

    /** Returns whether the other settings were read from the same values. */
    boolean equalsConfigured(SinkSettings other) {
        return delivery.values.equals(other.delivery.values)
                && selection.sql.equals(other.selection.sql)
                && selection.filters.equals(other.selection.filters)
                && selection.enabled == other.selection.enabled
                && selection.queues == other.selection.queues
                && selection.overflow == other.selection.overflow
                && selection.deadLetterBytesMax == other.selection.deadLetterBytesMax
                && selection.bytesMax == other.selection.bytesMax;
    }

    /** Returns the client id of the queue that takes a publisher's rows. */
    String queueOf(String publisher) {
        return queueIds.get(Partitions.ofClient(publisher, queueIds.size()));
    }
}
