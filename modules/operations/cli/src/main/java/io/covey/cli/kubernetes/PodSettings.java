package io.covey.cli.kubernetes;

import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.covey.config.Key;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * What a pod of the chart, or its template, gives its node.
 *
 * @param cluster the section {@code cluster} of the configuration file; empty if the file is unknown
 */
record PodSettings(Manifest pod, Manifest cluster) {
    /**
     * Decides which nodes can join each other.
     *
     * @param secret the name of the Secret with the cluster secret, or the empty string
     * @param former the name of the Secret that is also accepted, or the empty string
     */
    record Security(String secret, String former, boolean isRequired, String encryption) {}

    static PodSettings of(Manifest pod, String file) {
        Object root;
        try {
            root = new Load(LoadSettings.builder().build()).loadFromString(file);
        } catch (YamlEngineException invalid) {
            throw new ConfigurationException("the release's ConfigMap is not valid YAML; correct or delete it");
        }
        return new PodSettings(pod, new Manifest(JsonObject.of("file", root)).at("file", "cluster"));
    }

    /** Returns the value of a key under {@code cluster} in its base unit, or as it is written if it is invalid. */
    String setting(Key<?> key) {
        String text = cluster.text(key.name().substring("cluster.".length()));
        try {
            Object value = ConfigurationLoader.load(text.isEmpty() ? Map.of() : Map.of(key.name(), text), "the chart")
                    .get(key);
            return value instanceof Duration duration ? Long.toString(duration.toMillis()) : String.valueOf(value);
        } catch (ConfigurationException invalid) {
            return text; // an installed value that this upgrade may be correcting
        }
    }

    /** Returns the value of a numeric key under {@code cluster}, or 0 if it is invalid. */
    int number(Key<Integer> key) {
        String text = setting(key);
        return text.matches("\\d{1,9}") ? Integer.parseInt(text) : 0;
    }

    private Manifest container() {
        return pod.at("spec", "containers").item("name", "covey");
    }

    private String variable(String name) {
        return container().at("env").item("name", name).text("value");
    }

    private String secretOf(String volume) {
        return pod.at("spec", "volumes").item("name", volume).text("secret", "secretName");
    }

    Security security() {
        String encryption = variable("COVEY_CLUSTER__ENCRYPTION") + variable("COVEY_CLUSTER_ENCRYPTION");
        return new Security(
                secretOf("cluster-secret"),
                secretOf("cluster-former-secret"),
                variable("COVEY_CLUSTER__SECRET_REQUIRED").equals("true"),
                encryption.isEmpty() ? "disabled" : encryption);
    }

    boolean isClustered() {
        return container().at("env").item("name", "COVEY_CLUSTER__HOST").exists();
    }

    boolean hasEventBusTls() {
        return !secretOf("cluster-tls").isEmpty();
    }

    boolean isDrill() {
        return variable("COVEY_NODE__DRILL").equals("true");
    }

    boolean watchesReplicas() {
        return !variable("COVEY_CLUSTER_STATEFUL_SET").isEmpty();
    }

    /** Returns whether this pod, when it is scaled away, runs until it is drained. */
    boolean waitsForDrain() {
        return watchesReplicas()
                && !variable("COVEY_CLUSTER__DRAIN_ON_STOP").isEmpty()
                && pod.number("spec", "terminationGracePeriodSeconds") >= TimeUnit.HOURS.toSeconds(1);
    }

    /** Returns the names of the ports to which the Service sends clients. */
    List<String> clientPorts() {
        return container().list("ports").stream()
                .map(port -> port.text("name"))
                .filter(name -> name.matches("mqtts?|websocket|wss|listener-\\d+"))
                .toList();
    }
}
