package io.covey.cli.operator;

import io.covey.api.DelayedApi;
import io.covey.api.DelayedApi.Cancellation;
import io.covey.api.DelayedApi.DelayedCancellation;
import io.covey.api.DelayedApi.DelayedContent;
import io.covey.api.DelayedApi.DelayedEntry;
import io.covey.api.DelayedApi.DelayedList;
import io.covey.api.DelayedApi.DelayedRead;
import io.covey.api.DelayedApi.DelayedSearch;
import io.covey.api.DelayedApi.DelayedSelector;
import io.covey.api.DelayedApi.SingleCancellation;
import io.covey.api.MessagesApi.MessageView;
import io.covey.api.confirm.Effect;
import io.covey.cli.rest.ApiResponse;
import io.covey.cli.rest.ConfirmOptions;
import io.covey.cli.rest.ConfirmOptions.Outcome;
import io.covey.cli.terminal.Table;
import io.covey.config.ConfigurationException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code covey delayed}. */
@Command(
        name = "delayed",
        description = {
            "Lists, shows or cancels delayed messages, the earliest due first.",
            "Example: covey delayed --filter 'lights/#' --cancel"
        })
public final class DelayedPublishCommand extends AdminCommand {
    private static final int LISTED = 100;

    /** The size of the largest MQTT packet. */
    private static final int PAYLOAD_BYTES_MAX = 268_435_455;

    @Parameters(
            arity = "0..1",
            paramLabel = "ID",
            description = "the one message to show with its payload, or to cancel")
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

    @Option(
            names = "--contains",
            paramLabel = "TEXT",
            description = "only messages whose topic or publisher contains this text")
    @Nullable
    String contains;

    @Option(names = "--after", paramLabel = "ID", description = "list the messages after this one")
    @Nullable
    String after;

    @Mixin
    ConfirmOptions confirm = new ConfirmOptions();

    @Override
    public Integer call() throws InterruptedException {
        DelayedSelector selected = new DelayedSelector(filter, clientId, contains);
        confirm.withoutQueues().requireAction(cancel, "--cancel");
        if (!cancel && id == null) {
            return list(
                    client().send(DelayedApi.LIST, new DelayedSearch(selected, limit == null ? LISTED : limit, after)));
        }
        boolean selects = filter != null || clientId != null || contains != null;
        if (limit != null || after != null || selects == (id != null)) {
            throw new ConfigurationException(
                    "expected ID, ID --cancel, or --cancel with --filter, --client or --contains; --limit and --after are only for listing");
        }
        if (!cancel) {
            return show(client().send(DelayedApi.SHOW, new DelayedRead(required(id, "an ID"), PAYLOAD_BYTES_MAX)));
        }
        Outcome<Cancellation> outcome = selects
                ? confirm.sendInSlices(
                        client(),
                        DelayedApi.CANCEL_MATCHING,
                        (step, withNew) -> new DelayedCancellation(selected, step))
                : confirm.send(
                        client(),
                        DelayedApi.CANCEL,
                        (step, withNew) -> new SingleCancellation(required(id, "an ID"), step));
        if (outcome.dryRun()) {
            return outcome.printPreview(json());
        }
        System.out.println(
                json() ? outcome.json("cancelled") : "delayed messages cancelled: " + outcome.count(Effect.DELAYED));
        return reportMissing(outcome, Cancellation::missing);
    }

    private int show(ApiResponse<DelayedContent> response) {
        MessageView message = response.value().message();
        print(
                response,
                new Table<>(List.of(response.value()))
                        .column("DUE AT", DelayedContent::dueAt)
                        .column("QOS", row -> message.qos())
                        .column("ENCODING", row -> message.encoding())
                        .column("TOPIC", row -> message.topic()));
        if (!json()) {
            System.out.println(message.payload());
        }
        return 0;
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
            System.err.println("covey: listed " + listed + " of " + total + " messages"
                    + (response.value().next() == null
                            ? ""
                            : "; continue with --after " + response.value().next()));
        }
        return status;
    }
}
