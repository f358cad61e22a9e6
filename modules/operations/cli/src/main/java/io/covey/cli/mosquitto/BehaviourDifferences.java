package io.covey.cli.mosquitto;

import io.covey.access.AclSyntax;
import io.covey.config.AccessKeys;
import io.covey.config.AuthKeys;
import io.covey.config.Configuration;
import io.covey.config.Key;
import io.covey.config.ListenerKeys;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Lists the defaults of Covey that clients of an imported configuration can notice, although no line of the mosquitto.conf
 * mentions them. Each names the settings that restore Mosquitto's behaviour, or what else to do.
 */
final class BehaviourDifferences {
    private final Configuration configuration;
    private final List<String> differences = new ArrayList<>();

    private BehaviourDifferences(Configuration configuration) {
        this.configuration = configuration;
    }

    /** Returns the differences of a valid configuration, starting with those that refuse clients. Reads its ACL files. */
    static List<String> of(Configuration configuration) {
        BehaviourDifferences found = new BehaviourDifferences(configuration);
        found.addOrigins();
        found.addOwners();
        found.addAcls();
        found.addQueues();
        found.addLimits();
        return List.copyOf(found.differences);
    }

    /** Adds a difference, unless the configuration has a value for the first of its keys and values. */
    private void add(String behaviour, String... keysAndValues) {
        List<String> settings = new ArrayList<>();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            settings.add("`" + keysAndValues[i] + ": " + keysAndValues[i + 1] + "`");
        }
        if (!configuration.isSet(keysAndValues[0])) {
            differences.add(behaviour + ". For Mosquitto's behaviour, set " + String.join(" and ", settings));
        }
    }

    private Stream<String> ofListeners(Key<String> key) {
        return configuration.listeners().stream().map(listener -> configuration.get(key.named(listener.name())));
    }

    private List<String> aclFiles() {
        return Stream.concat(Stream.of(configuration.get(AccessKeys.FILE)), ofListeners(ListenerKeys.ACCESS_FILE))
                .filter(file -> !file.isEmpty())
                .distinct()
                .toList();
    }

    private static List<String> rulesOf(String file) {
        return MosquittoFile.lines(Path.of(file)).stream()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
    }

    private boolean hasUsers() {
        return !configuration.get(AuthKeys.PASSWORD_FILE).isEmpty()
                || ofListeners(ListenerKeys.PASSWORD_FILE).anyMatch(file -> !file.isEmpty())
                || ofListeners(ListenerKeys.CLIENT_CA_FILE).anyMatch(file -> !file.isEmpty());
    }

    private void addOrigins() {
        for (Configuration.Listener listener : configuration.listeners()) {
            if (configuration.text(ListenerKeys.TYPE.named(listener.name())).endsWith("websocket")
                    && configuration.get(ListenerKeys.ALLOW_ANONYMOUS.named(listener.name()))) {
                add(
                        "on port " + listener.port()
                                + ", a web page without credentials is refused if its origin has another"
                                + " host or port; list the origins of your pages, such as https://app.example",
                        ListenerKeys.ALLOWED_ORIGINS.named(listener.name()).name(),
                        "'*'");
            }
        }
    }

    private void addOwners() {
        if (!hasUsers()) {
            return;
        }
        boolean dependsOnIds =
                aclFiles().stream().flatMap(file -> rulesOf(file).stream()).anyMatch(rule -> rule.contains("%c"));
        add(
                (dependsOnIds
                                ? "the ACL uses %c, so a client id belongs to the user who last used it, also without a session"
                                : "a session belongs to the user who created it")
                        + ". A device that changes its user is refused until you run `covey client CLIENT-ID --owner USER`",
                AuthKeys.BIND_SESSIONS.name(),
                "false");
    }

    private void addAcls() {
        for (String file : aclFiles()) {
            List<String> rules = rulesOf(file);
            AclSyntax syntax = AclSyntax.of(rules);
            if (hasUsers()) {
                differences.add(
                        "a $share group belongs to the user of its first member, and keeps that owner while it has"
                                + " a backlog or dead letters. A worker with another user cannot subscribe. For each such worker, "
                                + syntax.groupAdvice(file, "USER", "", "NAME"));
            }
            if (syntax == AclSyntax.MOSQUITTO) {
                differences.add(
                        "a SUBSCRIBE that matches no allowed topic is rejected, where Mosquitto grants it and sends"
                                + " nothing. There is no setting; allow the topic, or remove the subscription from the client");
                if (rules.stream().anyMatch(rule -> rule.matches("pattern\\s.*%[cu].*"))) {
                    differences.add(
                            "%c and %u allow nothing to a client whose id or user name contains a slash. There is no"
                                    + " setting; give its user `topic` lines");
                }
            }
        }
        if (!aclFiles().isEmpty()) {
            add(
                    "a denied MQTT 3 publish at QoS 1 or 2 is acknowledged as in Mosquitto, but kept as a dead letter",
                    AccessKeys.REFUSED_PUBLISH.name(),
                    "drop");
            add(
                    "if a change of the ACL takes a topic from a persistent subscriber, its messages are withheld until the"
                            + " topic is allowed again. Those on topics that it was never allowed are dropped, as in Mosquitto",
                    AccessKeys.DENIED_DELIVERY.name(),
                    "drop");
        }
    }

    private void addQueues() {
        add(
                "Mosquitto queues 1,000 messages per client, and drops further ones. Covey queues them until the disk is nearly"
                        + " full, and then rejects the publishes for the largest queues, so delete abandoned sessions",
                "mqtt.queue.messages",
                "1000",
                "mqtt.queue.transient-messages",
                "1000",
                "mqtt.queue.overflow",
                "drop-newest");
        add(
                "when the last member leaves a $share group, its queued messages become dead letters",
                "mqtt.shared.abandoned-backlog",
                "drop");
        add(
                "an MQTT 3 client gets 128 unacknowledged messages at a time, and more while it keeps up; Mosquitto sends 20",
                "mqtt.max-inflight",
                "20");
    }

    private void addLimits() {
        add("a client id may have 1,024 bytes", "mqtt.client-id-length", "65535");
        add("a topic may have 128 levels", "mqtt.topic-levels", "201");
        add(
                "a client id that takes over its own session more than 600 times a minute is delayed",
                "mqtt.takeover-rate",
                "0");
        add("a message to $delayed/SECONDS/TOPIC is published on TOPIC later", "mqtt.delayed.enabled", "false");
    }
}
