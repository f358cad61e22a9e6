package io.covey.cli.operator;

import static io.covey.cli.terminal.Terminal.printable;

import io.covey.api.ValidationsApi;
import io.covey.api.ValidationsApi.InvalidMessage;
import io.covey.api.ValidationsApi.ValidationList;
import io.covey.api.ValidationsApi.ValidationQuery;
import io.covey.api.ValidationsApi.ValidationView;
import io.covey.cli.rest.ApiResponse;
import io.covey.cli.terminal.Table;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code covey validations}. */
@Command(
        name = "validations",
        description = {
            "Lists the message validations, and the latest invalid message of each publisher and topic.",
            "Example: covey validations --topic 'plant/#'"
        })
public final class ValidationsCommand extends OperatorCommand {
    private static final int FAILURES_MAX = 20;

    @Option(names = "--client", paramLabel = "CLIENT-ID", description = "show only the failures of this publisher")
    @Nullable
    String clientId;

    @Option(names = "--topic", paramLabel = "FILTER", description = "show only the failures on matching topics")
    @Nullable
    String topic;

    @Override
    public Integer call() throws InterruptedException {
        ApiResponse<ValidationList> response =
                client().send(ValidationsApi.LIST, new ValidationQuery(clientId, topic, FAILURES_MAX));
        print(
                response,
                new Table<>(response.value().validations())
                        .column("NAME", ValidationView::name)
                        .column("MODE", ValidationView::mode)
                        .column("TOPICS", ValidationView::topics)
                        .column("CHECKED", ValidationView::checked)
                        .column("INVALID", ValidationView::failed));
        if (!json()) {
            response.value().validations().forEach(ValidationsCommand::printDetails);
        }
        return reportMissing(response.value().missing());
    }

    private static void printDetails(ValidationView validation) {
        String prefix = "covey: warning: " + validation.name() + ": ";
        validation.warnings().forEach(warning -> System.err.println(prefix + printable(warning)));
        validation
                .reloadErrors()
                .forEach(each -> System.err.println(
                        prefix + each.node() + " keeps the previous schema: " + printable(each.error())));
        if (!validation.failures().isEmpty()) {
            System.out.println("\nInvalid messages of " + validation.name() + ":");
            new Table<>(validation.failures())
                    .column("AT", InvalidMessage::at)
                    .column("CLIENT ID", row -> row.sample().clientId())
                    .column("TOPIC", row -> row.sample().topic())
                    .column("COUNT", row -> row.sample().count())
                    .column("CAUSE", row -> row.sample().detail())
                    .column("PAYLOAD", row -> row.sample().payload())
                    .print();
        }
    }
}
