package io.covey.cli;

import io.covey.config.ConfigurationException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The base class of commands that read or change the cluster's administrative state. */
abstract class AdminCommand extends OperatorCommand {
    static final Duration IMPORT_TIMEOUT = Duration.ofMinutes(2);

    /** Longer than a node takes to report that the state is unavailable. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    JsonObject send(String method, String path, @Nullable JsonObject body) throws InterruptedException {
        return node.client().send(method, path, body, TIMEOUT);
    }

    /** Prints the result of a change, and the nodes that have not applied it. Returns the exit status. */
    int report(JsonObject response, String done) {
        System.out.println(json ? response.encodePrettily() : printable(done));
        return ClusterCommands.reportSkippedNodes(response);
    }

    static String required(@Nullable String argument, String what) {
        if (argument == null || argument.isEmpty()) {
            throw new ConfigurationException("missing argument; expected " + what);
        }
        return argument;
    }

    static JsonArray nonEmpty(List<String> values) {
        return new JsonArray(values.stream().filter(value -> !value.isBlank()).toList());
    }
}
