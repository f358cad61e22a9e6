package io.covey.cli.operator;

import static io.covey.cli.terminal.Terminal.printable;

import io.covey.api.ConfigurationApi;
import io.covey.api.ConfigurationApi.AuditEntry;
import io.covey.api.ConfigurationApi.AuditList;
import io.covey.api.ConfigurationApi.AuditQuery;
import io.covey.api.ConfigurationApi.ChangedValue;
import io.covey.cli.rest.ApiResponse;
import io.covey.cli.terminal.TimeArgument;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code covey audit}. */
@Command(
        name = "audit",
        description = {
            "Lists the changes and exports of operators, newest first.",
            "Example: covey audit access.rules --since 7d"
        })
public final class AuditCommand extends ListCommand {
    @Parameters(arity = "0..1", paramLabel = "TEXT", description = "only entries that contain this text")
    @Nullable
    String contains;

    @Option(names = "--who", description = "only callers whose name contains this text")
    @Nullable
    String who;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "a local time such as '2030-01-31 12:00', or an age such as 12h")
    @Nullable
    String since;

    @Option(names = "--until", paramLabel = "TIME", description = "only entries before this time or age")
    @Nullable
    String until;

    @Override
    public Integer call() throws InterruptedException {
        AuditQuery query = new AuditQuery(
                limit,
                who,
                contains,
                since == null ? null : TimeArgument.instant("--since", since),
                until == null ? null : TimeArgument.instant("--until", until),
                after);
        ApiResponse<AuditList> response = client().send(ConfigurationApi.AUDIT, query);
        if (json()) {
            System.out.println(response.text());
        } else {
            response.value().changes().forEach(AuditCommand::show);
        }
        printCursor(response.value().next());
        return reportMissing(response.value().missing());
    }

    private static void show(AuditEntry entry) {
        System.out.println(printable(String.join(
                        "  ",
                        entry.at().truncatedTo(ChronoUnit.SECONDS).toString(),
                        entry.who(),
                        entry.request(),
                        "status=" + entry.status(),
                        entry.what())
                .strip()));
        for (ChangedValue value : entry.values()) {
            List<String> lines = value.diff() == null
                    ? List.of(Objects.toString(value.oldValue(), "(none)") + " -> "
                            + Objects.toString(value.newValue(), "(none)"))
                    : value.diff();
            lines.forEach(line -> System.out.println(printable("    " + value.name() + ": " + line)));
        }
    }
}
