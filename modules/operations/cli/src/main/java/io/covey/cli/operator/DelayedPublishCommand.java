package io.covey.cli.operator;

import io.covey.api.DelayedApi;
import io.covey.api.DelayedApi.Cancellation;
import io.covey.api.DelayedApi.DelayedEntry;
import io.covey.api.DelayedApi.DelayedList;
import io.covey.api.DelayedApi.DelayedPath;
import io.covey.api.DelayedApi.DelayedSearch;
import io.covey.api.DelayedApi.DelayedSelector;
import io.covey.cli.rest.ApiResponse;
import io.covey.cli.terminal.Table;
import io.covey.config.ConfigurationException;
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
public final class DelayedPublishCommand extends AdminCommand {
    private static final int LISTED = 100;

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
        DelayedSelector selected = new DelayedSelector(filter, clientId);
        if (!cancel && id == null) {
            return list(client().send(DelayedApi.LIST, new DelayedSearch(selected, limit == null ? LISTED : limit)));
        }
        boolean selects = filter != null || clientId != null;
        if (!cancel || limit != null || selects == (id != null)) {
            throw new ConfigurationException(
                    "expected ID --cancel, or --cancel with --filter or --client; --limit is only for listing");
        }
        ApiResponse<Cancellation> response = id == null
                ? client().send(DelayedApi.CANCEL_MATCHING, selected)
                : client().send(DelayedApi.CANCEL, new DelayedPath(required(id, "an ID")));
        print(response, "delayed messages cancelled: " + response.value().cancelled());
        return reportMissing(response.value().missing());
    }

    private int list(ApiResponse<DelayedList> response) {
        print(
                response,
                new Table<>(response.value().messages())
                        .column("ID", DelayedEntry::id)
                        .column("DUE AT", DelayedEntry::dueAt)
                        .column("CLIENT ID", DelayedEntry::clientId)
                        .column("QOS", DelayedEntry::qos)
                        .column("RETAIN", DelayedEntry::retain)
                        .column("PAYLOAD BYTES", DelayedEntry::payloadBytes)
                        .column("TOPIC", DelayedEntry::topic));
        int status = reportMissing(response.value().missing());
        int listed = response.value().messages().size();
        long total = response.value().total();
        if (!json() && listed < total) {
            System.err.println(
                    "covey: listed " + listed + " of " + total + " messages; use --limit, --filter or --client");
        }
        return status;
    }
}
