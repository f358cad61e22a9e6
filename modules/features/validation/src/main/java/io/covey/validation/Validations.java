package io.covey.validation;

import io.covey.broker.publish.MessageValidator;
import io.covey.broker.publish.SinkInput;
import io.covey.config.Configuration;
import io.covey.config.ValidationKeys;
import io.covey.observability.Meters;
import io.covey.protocol.Identity;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import io.covey.rules.expression.FunctionTable;
import io.covey.rules.expression.RuleInput;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The message validations of a node, with hot reload. Thread-safe. */
public final class Validations {
    /** How often {@link #poll} should be called. */
    public static final long POLL_MILLIS = 1_000;

    private final String node;
    private final Meters meters;
    private final LongUnaryOperator wallMillis;
    private volatile List<ValidationMonitor> active = List.of();

    /**
     * A validation that applies to a topic.
     *
     * @param enforced false in report-only mode
     * @param failure why the tested message is invalid; null if it is valid or there is none
     */
    public record Outcome(
            String validation, boolean enforced, @Nullable String failure) {}

    /**
     * A validation on this node. Its counts are since the node started.
     *
     * @param failed the invalid messages by reason
     * @param reloadError why the changed schema file is not active, or the empty string
     * @param recent the newest first
     */
    public record Status(
            String name,
            List<String> topicFilters,
            String mode,
            long checked,
            Map<String, Long> failed,
            List<String> warnings,
            String reloadError,
            List<RecentFailures.Failure> recent) {}

    /**
     * Compiles and activates the configured validations, or throws a {@link ConfigurationException}.
     *
     * @param wallMillis converts a message's time to the system's time, which conditions compare with
     */
    public Validations(
            Configuration configuration,
            FunctionTable functions,
            String node,
            Meters meters,
            LongUnaryOperator wallMillis) {
        this.wallMillis = wallMillis;
        this.node = node;
        this.meters = meters;
        prepare(configuration, functions).run();
    }

    /** Throws a {@link ConfigurationException} if a validation is invalid. */
    public static void check(Configuration configuration, FunctionTable functions) {
        read(configuration, functions);
    }

    private static List<Validation> read(Configuration configuration, FunctionTable functions) {
        return configuration.names(ValidationKeys.SECTION).stream()
                .map(name -> new Validation(name, configuration, functions))
                .filter(Validation::isEnabled)
                .toList();
    }

    /** Compiles the validations and returns the action that applies them, or throws a {@link ConfigurationException}. */
    public Runnable prepare(Configuration configuration, FunctionTable functions) {
        List<Validation> compiled = read(configuration, functions);
        return () -> active = compiled.stream()
                .map(validation -> new ValidationMonitor(validation, meters, recentFailuresOf(validation.name)))
                .toList();
    }

    /** A reload keeps the failures, because it recompiles all validations, whichever setting has changed. */
    private RecentFailures recentFailuresOf(String name) {
        return active.stream()
                .filter(monitor -> monitor.validation.name.equals(name))
                .map(monitor -> monitor.recent)
                .findAny()
                .orElseGet(RecentFailures::new);
    }

    public boolean isEmpty() {
        return active.isEmpty();
    }

    /** Describes the validations that are not disabled. */
    public List<Status> status() {
        return active.stream().map(ValidationMonitor::status).toList();
    }

    /** Reloads the schema files that have changed, and counts down the backoffs. Blocks on disk I/O. */
    public void poll() {
        active.forEach(monitor -> monitor.backoff.tick());
        active.forEach(monitor -> monitor.validation.refresh());
    }

    /** Returns a validator for one shard, which follows all later changes. */
    public MessageValidator newValidator() {
        return new ShardValidator(this);
    }

    /** Returns the validations that apply to a topic. */
    public List<Outcome> of(String topic) {
        return matching(topic)
                .map(validation -> new Outcome(validation.name, validation.isEnforced(), null))
                .toList();
    }

    /** Applies all validations of a message's topic, without counting or logging the results. */
    public List<Outcome> test(SinkInput source) {
        RuleInput input = inputOf(source);
        return matching(source.message().topic())
                .map(validation -> {
                    ValidationFailure failure = validation.check(input);
                    return new Outcome(
                            validation.name, validation.isEnforced(), failure == null ? null : failure.getMessage());
                })
                .toList();
    }

    private Stream<Validation> matching(String topic) {
        return active.stream()
                .map(monitor -> monitor.validation)
                .filter(validation -> validation.topicFilters.stream()
                        .anyMatch(filter -> TopicFilters.matches(filter, Namespace.local(topic))));
    }

    List<ValidationMonitor> active() {
        return active;
    }

    RuleInput inputOf(SinkInput source) {
        return new RuleInput(
                        source.message(),
                        SinkInput.publicId(source.clientId()),
                        verified(source.identity()),
                        source.peerAddress().isEmpty() ? null : source.peerAddress(),
                        node,
                        wallMillis.applyAsLong(source.message().publishedAtMillis()),
                        random(),
                        Validations::random)
                .declaring(source.sparkplugMetrics());
    }

    /** A condition decides about a client, so it must not see a name that nothing has checked. */
    private static Identity verified(Identity identity) {
        return identity.user().equals(identity.verifiedUser())
                ? identity
                : new Identity("", identity.claimedUser(), identity.attributes(), "");
    }

    private static long random() {
        return ThreadLocalRandom.current().nextLong();
    }
}
