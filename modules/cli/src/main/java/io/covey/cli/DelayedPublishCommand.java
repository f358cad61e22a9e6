package io.covey.cli;

import io.covey.config.ConfigurationException;
import io.vertx.core.json.JsonObject;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code covey delayed}. */
@Command(
        name = "delayed",
        description = {
            "Lists or cancels delayed messages, the earliest due first.",
            "Example: covey delayed --filter 'lights/#' --cancel"
        })
final class DelayedPublishCommand extends AdminCommand {
    private static final String PATH = "/api/v1/delayed";

    @Parameters(arity = "0..1", paramLabel = "ID", description = "the one message to cancel")
    @Nullable
    String id;

    @Option(names = "--filter", paramLabel = "FILTER", description = "only messages whose target topic matches")
    @Nullable
    String filter;

    @Option(names = "--client", paramLabel = "CLIENT_ID", description = "only messages of this publisher")
    @Nullable
    String clientId;

    @Option(names = "--limit", paramLabel = "N", description = "list at most this many, up to 1000 (default: 100)")
    @Nullable
    Integer limit;

    @Option(
            names = "--cancel",
            description = "cancel the message with this ID, or all that --filter and --client select")
    boolean cancel;

    @Override
    public Integer call() throws InterruptedException {
        String selected = with(with(PATH, "filter", filter), "clientId", clientId);
        if (!cancel && id == null) {
            return list(send("GET", with(selected, "limit", limit), null));
        }
        boolean selects = filter != null || clientId != null;
        if (!cancel || limit != null || selects == (id != null)) {
            throw new ConfigurationException(
                    "expected ID --cancel, or --cancel with --filter or --client; --limit is only for listing");
        }
        JsonObject response = send("DELETE", id == null ? selected : PATH + "/" + encoded(required(id, "an ID")), null);
        System.out.println(
                json ? response.encodePrettily() : "delayed messages cancelled: " + response.getInteger("cancelled"));
        return reportMissing(response);
    }

    private int list(JsonObject response) {
        int status =
                printList(response, "messages", "id", "dueAt", "clientId", "qos", "retain", "payloadBytes", "topic");
        int listed = response.getJsonArray("messages").size();
        int total = response.getInteger("total");
        if (!json && listed < total) {
            System.err.println(
                    "covey: listed " + listed + " of " + total + " messages; use --limit, --filter or --client");
        }
        return status;
    }
}
