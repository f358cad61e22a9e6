package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** An operator follows a client and a topic through three nodes. */
@Timeout(180)
@ExtendWith(HealthyCluster.class)
class TraceTest {
    private static final int NODES = 3;
    private static final int SECONDS = 8;
    /** The end of each client id here; before it stands the name of its probe. */
    private static final Pattern ROLE = Pattern.compile("sender|kept|brief|late");

    /** One line: what happened to whom, and the number of the message. */
    private record Step(String what, String message, String node) {
        static Step of(String line) {
            JsonObject json = new JsonObject(line);
            Matcher role = ROLE.matcher(json.getString("clientId"));
            return new Step(
                    json.getString("step") + " " + (role.find() ? role.group() : ""),
                    json.getString("message", ""),
                    json.getString("node"));
        }
    }

    private static CompletableFuture<List<Step>> trace(NodeProcess node, String filter, String value)
            throws IOException, InterruptedException {
        String query = "?format=lines&seconds=" + SECONDS + "&" + filter + "="
                + URLEncoder.encode(value, StandardCharsets.UTF_8);
        HttpRequest request = node.authorized(HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + node.managementPort() + "/api/v1/trace" + query)))
                .build();
        HttpResponse<Stream<String>> lines =
                HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofLines());
        return CompletableFuture.supplyAsync(() -> lines.body().map(Step::of).toList());
    }

    @Test
    void wayOfMessagesAcrossNodes(ClusterProcesses cluster) throws Exception {
        List<Probe> probes = new ArrayList<>();
        try {
            for (int i = 0; i < NODES; i++) {
                probes.add(cluster.probe(i, Mqtt.V5));
            }
            String topic = probes.get(0).topic("way");
            Wire kept = probes.get(1).accepted(probes.get(1).connect("kept").persistent());
            kept.subscribe(topic, 2);
            Wire brief = probes.get(2).client("brief").subscribe(topic, 0);
            ConnectBytes connect = probes.get(0).connect("sender").will(topic, "gone", 1, false);
            CompletableFuture<List<Step>> ofClient =
                    trace(cluster.node(2), "client", probes.get(0).id("sender"));
            CompletableFuture<List<Step>> ofTopic = trace(cluster.node(1), "topic", topic);
            Probe.elapse(1_000); // until all nodes take part

            Wire sender = probes.get(0).accepted(connect);
            sender.publish(topic, "followed", 2);
            kept.receive(topic, "followed");
            brief.receive(topic, "followed");
            sender.retain(topic, "last", 1);
            kept.receive(topic, "last");
            brief.receive(topic, "last");
            Wire late = probes.get(1).client("late").subscribe(topic, 1);
            late.receive(topic, "last");
            sender.drop();
            kept.receive(topic, "gone");
            JsonObject message = new JsonObject().put("topic", topic).put("payload", "by hand");
            cluster.node(0).post("/api/v1/publish", message.encode());
            kept.receive(topic, "by hand");

            List<Step> client = ofClient.get();
            assertThat(client.stream().map(Step::what).toList())
                    .containsSubsequence("connected sender", "received sender", "disconnected sender", "ended ");
            assertSteps(client);
            List<Step> all = ofTopic.get();
            assertSteps(all);
            assertThat(all).as("an operator's publish").anyMatch(step -> step.what.equals("received "));
        } finally {
            for (Probe probe : probes) {
                probe.close();
            }
        }
    }

    /** All steps of the first message, and that later ones are told apart. */
    private static void assertSteps(List<Step> steps) {
        String first = steps.stream()
                .filter(step -> step.what.equals("received sender"))
                .findFirst()
                .orElseThrow()
                .message;
        List<Step> followed =
                steps.stream().filter(step -> step.message.equals(first)).toList();
        assertThat(followed.stream().map(Step::what))
                .contains(
                        "received sender",
                        "queued kept",
                        "stored sender",
                        "sent kept",
                        "acknowledged kept",
                        "sent brief",
                        "acknowledged sender");
        assertThat(followed.stream().map(Step::node).distinct().count()).isGreaterThanOrEqualTo(NODES);
        assertThat(steps.stream()
                        .filter(step -> step.what.equals("received sender"))
                        .map(Step::message)
                        .distinct())
                .as("the message, the retained one and the Will")
                .hasSize(3);
        assertThat(steps).anyMatch(step -> step.what.equals("sent late"));
    }
}
