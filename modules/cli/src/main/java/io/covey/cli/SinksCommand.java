package io.covey.cli;

import io.covey.config.ConfigurationException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code covey sinks}: shows the sinks of a running cluster, pauses them, and handles their dead letters. */
@Command(
        name = "sinks",
        description = {
            "Shows the sinks of a running cluster, pauses or resumes one, or handles its dead letters.",
            "Example: covey sinks hot-pumps --dead-letters"
        })
final class SinksCommand extends OperatorCommand {
    private static final String PATH = "/api/v1/sinks";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String[] COLUMNS = {
        "name", "type", "state", "matched", "failed", "delivered", "queued", "lagSeconds", "deadLetters", "problem"
    };

    @Parameters(arity = "0..1", paramLabel = "NAME", description = "show this sink in detail, or act on it")
    @Nullable
    String name;

    @Option(names = "--pause", description = "pause delivery on all nodes; messages are queued")
    boolean pause;

    @Option(names = "--resume", description = "resume delivery on all nodes")
    boolean resume;

    @Option(names = "--dead-letters", description = "list the oldest dead letters")
    boolean deadLetters;

    @Option(names = "--replay", description = "append the dead letters to the sink's queues again")
    boolean replay;

    @Option(names = "--purge", description = "delete all dead letters")
    boolean purge;

    @Option(
            names = "--limit",
            paramLabel = "COUNT",
            description = "the most dead letters to list (default: 100) or replay (default: all)")
    @Nullable
    Long limit;

    @Override
    public Integer call() throws InterruptedException {
        checkOptions();
        if (name == null) {
            return list(send("GET", PATH));
        }
        String path = PATH + "/" + encoded(name);
        if (pause || resume) {
            return reportPause(send("POST", path + (pause ? "/pause" : "/resume")));
        }
        if (deadLetters) {
            JsonObject response = send("GET", with(path + "/dead-letters", "limit", limit));
            return printList(response, "deadLetters", "failedAt", "clientId", "topic", "payload", "reason");
        }
        if (replay) {
            return replayInSlices(path + "/dead-letters/replay");
        }
        return purge ? printCount(send("DELETE", path + "/dead-letters"), "purged") : show(send("GET", path));
    }

    private void checkOptions() {
        long actions = List.of(pause, resume, deadLetters, replay, purge).stream()
                .filter(given -> given)
                .count();
        if (actions > 1 || (actions == 1 && name == null)) {
            throw new ConfigurationException(
                    "expected the name of a sink and one of --pause, --resume, --dead-letters, --replay and --purge");
        }
        if (limit != null && !deadLetters && !replay) {
            throw new ConfigurationException("--limit applies only to --dead-letters and --replay");
        }
    }

    /** Repeats the request, because each one replays for only a few seconds. */
    private int replayInSlices(String path) throws InterruptedException {
        long replayed = 0;
        Long remaining = limit;
        do {
            JsonObject response = send("POST", with(path, "limit", remaining));
            replayed += response.getLong("replayed");
            remaining = response.getLong("remaining", 0L);
            if (remaining > 0) {
                System.err.println("covey: " + replayed + " dead letters replayed, " + remaining + " remaining");
            }
        } while (remaining > 0);
        return printCount(new JsonObject().put("replayed", replayed), "replayed");
    }

    private JsonObject send(String method, String path) throws InterruptedException {
        JsonObject response = node.client().send(method, path, null, TIMEOUT);
        if (response.containsKey("error")) { // an earlier release can send it with status 200
            throw new ConfigurationException(response.getString("error"));
        }
        return response;
    }

    private int list(JsonObject response) {
        int status = printList(response, "sinks", COLUMNS);
        response.getJsonArray("sinks").forEach(sink -> warnIfPartlyConfigured((JsonObject) sink));
        JsonArray removed = response.getJsonArray("removed");
        if (!json && !removed.isEmpty()) {
            System.out.println();
            System.out.println("Queues of removed sinks:");
            table(removed, "name", "queued", "deadLetters", "bytes").forEach(System.out::println);
        }
        if (!response.getBoolean("supported")) {
            System.err.println(
                    "covey: a node runs a release without sinks; no sink queues messages until it is upgraded");
        }
        return status;
    }

    private static void warnIfPartlyConfigured(JsonObject sink) {
        for (Object each : sink.getJsonArray("notConfiguredOn")) {
            System.err.println("covey: sink " + sink.getString("name") + " is not configured on node " + each
                    + ", so it misses the messages published there");
        }
    }

    private int show(JsonObject sink) {
        if (json) {
            System.out.println(sink.encodePrettily());
        } else {
            table(new JsonArray().add(sink), COLUMNS).forEach(System.out::println);
            String sql = sink.getString("sql").strip().replaceAll("\\s+", " ");
            System.out.println();
            System.out.println(
                    printable(sql.isEmpty() ? "Topics: " + textOf(sink.getJsonArray("topics")) : "Rule: " + sql));
            System.out.println();
            JsonArray nodes = sink.getJsonArray("nodes");
            table(nodes, "node", "paused", "workers", "matched", "failed", "delivered", "retried", "problem")
                    .forEach(System.out::println);
            printFailure(sink.getJsonObject("lastRuleFailure"));
        }
        warnIfPartlyConfigured(sink);
        return reportMissing(sink);
    }

    private static void printFailure(@Nullable JsonObject failure) {
        if (failure != null) {
            System.out.println();
            System.out.println("Last rule failure:");
            for (String field : List.of("at", "clientId", "topic", "payload", "error")) {
                System.out.printf("  %-9s %s%n", field, printable(failure.getString(field)));
            }
        }
    }

    private int reportPause(JsonObject response) {
        int status = ClusterCommands.reportSkippedNodes(response);
        if (json) {
            System.out.println(response.encodePrettily());
        } else {
            System.out.println(name
                    + (pause ? " paused" : " resumed")
                    + (status == 0 ? "" : " on some nodes only")
                    + (response.getBoolean("stored", false) ? "" : "; a node loses this when it restarts"));
        }
        return status;
    }

    private int printCount(JsonObject response, String field) {
        System.out.println(json ? response.encodePrettily() : response.getLong(field) + " dead letters " + field);
        return 0;
    }
}
