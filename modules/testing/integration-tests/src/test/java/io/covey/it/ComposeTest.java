package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.manual.Page;
import io.covey.it.manual.Terminal;
import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * docker-compose.yml, with the docker-compose that is installed here; HAProxy and Prometheus come from this machine's packages instead of a registry.
 * Grafana has no package here and is not started: what it is given is tried elsewhere, query by query.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("packaging")
class ComposeTest {
    private static final String PORT = "COVEY_PORT";
    private static final String HAPROXY = "covey-it-haproxy:local";
    private static final String PROMETHEUS = "covey-it-prometheus:local";
    private static final String POSTGRES = "covey-it-postgres:local";
    private static final String PROMETHEUS_PORT = "COVEY_PROMETHEUS_PORT";

    private final String project = "covey-it-" + ProcessHandle.current().pid();

    @Test
    void composeAcceptsTheFile() throws Exception {
        ExternalTools.require("docker-compose");

        assertThat(compose(Map.of(), "config", "--services").lines())
                .containsExactlyInAnyOrder(
                        "secrets", "broker1", "broker2", "broker3", "haproxy", "prometheus", "grafana");
        assertThat(compose(Map.of(), "config"))
                .contains("127.0.0.1:1883:1883", "GF_SECURITY_ADMIN_PASSWORD__FILE: /run/covey/grafana")
                .doesNotContain("0.0.0.0");
    }

    @Test
    void aBrokerOnANetworkAddressRequiresAPassword(@TempDir Path bin) throws Exception {
        ExternalTools.require("docker-compose");
        Path covey = Files.writeString(
                bin.resolve("covey"), "#!/bin/sh\necho \"$COVEY_AUTH__ALLOW_ANONYMOUS:$COVEY_AUTH__PASSWORD_FILE\"");
        Files.setPosixFilePermissions(covey, PosixFilePermissions.fromString("rwx------"));

        assertThat(authentication(bin, Map.of())).isEqualTo("true:");
        assertThat(authentication(bin, Map.of("COVEY_PUBLISH", "0.0.0.0"))).isEqualTo("false:/run/covey/passwords");
        assertThat(authentication(bin, Map.of("COVEY_PUBLISH", "192.0.2.1", "COVEY_USERS", "/data/users")))
                .isEqualTo("false:/data/users");
    }

    /** Runs a broker's command as Compose resolves it, with a program that prints its authentication settings. */
    private String authentication(Path bin, Map<String, String> variables) throws Exception {
        JsonObject broker = new JsonObject(Json.encode(
                        new Load(LoadSettings.builder().build()).loadFromString(compose(variables, "config"))))
                .getJsonObject("services")
                .getJsonObject("broker1");
        Map<String, String> environment = new HashMap<>(Map.of("PATH", bin + ":" + System.getenv("PATH")));
        broker.getJsonObject("environment")
                .forEach(variable -> environment.put(variable.getKey(), String.valueOf(variable.getValue())));
        String script = broker.getJsonArray("command").getString(0).replace("$$", "$");
        return run(environment, "sh", "-euc", script).strip();
    }

    @Test
    void clientsFindTheirSessionsThroughHaproxyWhicheverBrokerDies(@TempDir Path scratch) throws Exception {
        ExternalTools.require("docker-compose", "haproxy", "prometheus", "/usr/lib/postgresql/*/bin/postgres");
        Map<String, String> environment = environment();
        String images = NodeImage.root().resolve("scripts/program-image").toString();
        run(Map.of(), images, "haproxy", HAPROXY);
        run(Map.of(), images, "prometheus", PROMETHEUS);
        run(Map.of(), images, "postgres", POSTGRES);
        InetSocketAddress proxy =
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(environment.get(PORT)));
        try {
            assertThat(run(environment, "scripts/compose", "up"))
                    .contains("The cluster is ready", "127.0.0.1:" + proxy.getPort())
                    .doesNotContain("Grafana");
            grafanaCanReadOnlyItsOwnRandomPassword();
            compose(environment, "up", "-d", "prometheus");
            try (Probe probe = new Probe(new ProbeTarget(proxy, proxy, false), Mqtt.V5)) {
                ConnectBytes connect = new ConnectBytes(Mqtt.V5, probe.id("reader")).persistent();
                connected(probe, connect, false).subscribe(probe.topic("#"), 1).disconnect();
                publish(probe, "one");
                for (String broker : List.of("broker1", "broker2")) {
                    compose(environment, "kill", broker);
                    publish(probe, broker + " is dead");
                    compose(environment, "start", broker);
                    awaitHealthy(environment, broker);
                }

                Wire reader = connected(probe, connect, true);
                for (String expected : List.of("one", "broker1 is dead", "broker2 is dead")) {
                    reader.receive(probe.topic("x"), expected, 1);
                }
                reader.quiet();
            }
            prometheusKnowsAllBrokers(environment);
            try (Terminal terminal = new Terminal(scratch, environment, environment.get(PORT))) {
                terminal.follow(Page.read("docs/start/sink-tutorial.md"));
            }
        } finally {
            compose(environment, "down", "-v", "--timeout", "20");
        }
    }

    private void grafanaCanReadOnlyItsOwnRandomPassword() throws Exception {
        String read = "for file in /run/covey/*; do [ ! -r $file ] || echo $file $(cat $file); done";
        String docker = "docker run --rm --network=none --user=472:0 --entrypoint=sh -v \"$0\" \"$1\" -c \"$2\"";

        assertThat(run(Map.of(), "sh", "-c", docker, project + "_secrets:/run/covey:ro", NodeImage.name(), read))
                .matches("/run/covey/grafana [0-9a-f-]{36}\n");
    }

    /** It finds them by the names that they have there, and has the rules. */
    private static void prometheusKnowsAllBrokers(Map<String, String> environment) throws Exception {
        String api = "http://127.0.0.1:" + environment.get(PROMETHEUS_PORT) + "/api/v1/";
        Waiting.untilDone("Prometheus has scraped all brokers", () -> {
            String ready = get(api + "query?query=count(covey_ready%7Bjob%3D%22covey%22%7D%3D%3D1)");
            if (!ready.contains("\"3\"")) {
                throw new IOException(ready);
            }
        });
        assertThat(get(api + "targets"))
                .contains(
                        "\"instance\":\"broker1:8080\"",
                        "\"instance\":\"broker2:8080\"",
                        "\"instance\":\"broker3:8080\"");
        assertThat(get(api + "rules")).contains("CoveyUnderReplicated").doesNotContain("\"health\":\"err\"");
    }

    private static String get(String address) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address)).build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private Map<String, String> environment() throws Exception {
        Map<String, String> environment = new HashMap<>();
        environment.put("COMPOSE_PROJECT_NAME", project);
        environment.put("COMPOSE_PROFILES", "proxy");
        environment.put("COMPOSE_FILE", "docker-compose.yml:deploy/postgres/docker-compose.yml");
        environment.put("COVEY_POSTGRES_IMAGE", POSTGRES);
        environment.put("COVEY_IMAGE", NodeImage.name());
        environment.put("COVEY_HAPROXY_IMAGE", HAPROXY);
        environment.put("COVEY_PROMETHEUS_IMAGE", PROMETHEUS);
        int[][] ports = LoopbackPorts.free(5, 2);
        environment.put(PORT, Integer.toString(ports[0][0]));
        environment.put("COVEY_HAPROXY_STATS_PORT", Integer.toString(ports[0][1]));
        environment.put(PROMETHEUS_PORT, Integer.toString(ports[4][0]));
        for (int broker = 1; broker <= 3; broker++) {
            environment.put("COVEY_BROKER" + broker + "_PORT", Integer.toString(ports[broker][0]));
            environment.put("COVEY_BROKER" + broker + "_MANAGEMENT_PORT", Integer.toString(ports[broker][1]));
        }
        return environment;
    }

    /** Tries until a broker that is ready has it. */
    private static Wire connected(Probe probe, ConnectBytes connect, boolean sessionPresent)
            throws InterruptedException {
        List<Wire> accepted = new ArrayList<>();
        Waiting.untilDone("a client is accepted", () -> {
            try {
                Wire wire = probe.send(connect);
                Packet connack = wire.nextOrEnd();
                if (connack == null || connack.code() != 0) {
                    throw new IOException("not accepted: " + connack);
                }
                assertThat(connack.sessionPresent()).isEqualTo(sessionPresent);
                accepted.add(wire);
            } catch (Wire.BrokenOff notYet) {
                throw new IOException(notYet);
            }
        });
        return accepted.get(0);
    }

    private static void publish(Probe probe, String payload) throws Exception {
        connected(probe, new ConnectBytes(Mqtt.V5, probe.id("writer")), false)
                .publish(probe.topic("x"), payload, 1)
                .disconnect();
    }

    private void awaitHealthy(Map<String, String> environment, String broker) throws Exception {
        Waiting.untilDone(broker + " is well", () -> compose(environment, "exec", "-T", broker, "covey", "health"));
    }

    private String compose(Map<String, String> environment, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("docker-compose", "-p", project));
        command.addAll(List.of(arguments));
        return run(environment, command.toArray(String[]::new));
    }

    private static String run(Map<String, String> environment, String... command) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(NodeImage.root().toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().putAll(environment);
        Process process = builder.start();
        String told = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(
                    String.join(" ", command) + " ended with status " + process.exitValue() + ": " + told);
        }
        return told;
    }
}
