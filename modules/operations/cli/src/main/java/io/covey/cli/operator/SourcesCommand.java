package io.covey.cli.operator;

import static io.covey.cli.terminal.Terminal.printable;

import io.covey.api.ConnectionTestApi.TestRequest;
import io.covey.api.ConnectionTestApi.TestResult;
import io.covey.api.DeadLettersApi;
import io.covey.api.SourcesApi;
import io.covey.api.SourcesApi.RemovedSource;
import io.covey.api.SourcesApi.SourceDetails;
import io.covey.api.SourcesApi.SourceList;
import io.covey.api.SourcesApi.SourceNode;
import io.covey.api.SourcesApi.SourcePartition;
import io.covey.api.SourcesApi.SourcePath;
import io.covey.api.SourcesApi.SourceSummary;
import io.covey.cli.rest.ApiResponse;
import io.covey.cli.terminal.Table;
import io.covey.config.ConfigurationException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code covey sources}: shows the sources of a running cluster, pauses them, and handles their dead letters. */
@Command(
        name = "sources",
        description = {
            "Shows the Kafka sources of a running cluster, pauses or resumes one, or handles its dead letters.",
            "Example: covey sources commands --dead-letters"
        })
public final class SourcesCommand extends AdminCommand {

    @Parameters(arity = "0..1", paramLabel = "NAME", description = "show this source in detail, or act on it")
    @Nullable
    String name;

    @Option(names = "--pause", description = "stop reading and leave the consumer group, on all nodes")
    boolean pause;

    @Option(names = "--resume", description = "resume reading on all nodes")
    boolean resume;

    @Option(
            names = "--test",
            description = "test the connection, the topics and the group from one node, without reading")
    boolean test;

    @Option(
            names = "--continue-from",
            paramLabel = "POSITION",
            description = "where a stopped source continues: committed, earliest or latest")
    @Nullable
    String continueFrom;

    @Mixin
    DeadLettersCommand.Options deadLetters = new DeadLettersCommand.Options();

    @Override
    public Integer call() throws InterruptedException {
        long actions = deadLetters.countActions()
                + (pause ? 1 : 0)
                + (resume ? 1 : 0)
                + (test ? 1 : 0)
                + (continueFrom == null ? 0 : 1);
        if (actions > 1 || (actions == 1 && name == null)) {
            throw new ConfigurationException("expected the name of a source and one of --pause, --resume, --test,"
                    + " --continue-from, --dead-letters, --replay and --purge");
        }
        if (name == null) {
            return list(client().send(SourcesApi.LIST));
        }
        if (pause || resume) {
            return reportPause(
                    client().send(pause ? SourcesApi.PAUSE : SourcesApi.RESUME, new SourcePath(name)), name, pause);
        }
        if (continueFrom != null) {
            return continueFrom(name, continueFrom);
        }
        if (test) {
            ApiResponse<TestResult> response = client().send(SourcesApi.TEST, new TestRequest(name, Map.of()));
            TestResult result = response.value();
            System.out.println(json() ? response.text() : printable(result.node() + ": " + result.message()));
            return result.ok() ? 0 : 1;
        }
        if (actions == 0) {
            return show(client().send(SourcesApi.SHOW, new SourcePath(name)));
        }
        return deadLetters.run(this, DeadLettersApi.OF_SOURCES, name);
    }

    private int continueFrom(String source, String position) throws InterruptedException {
        ApiResponse<SourcesApi.SourceContinued> response =
                client().send(SourcesApi.CONTINUE, new SourcesApi.ContinueRequest(source, position));
        print(response, response.value().partitions().size() + " partitions will continue from " + position);
        return 0;
    }

    private static Table<SourceSummary> table(List<SourceSummary> sources) {
        return new Table<>(sources)
                .column("NAME", SourceSummary::name)
                .column("STATE", SourceSummary::state)
                .column("RECEIVED", row -> row.counts().received())
                .column("PUBLISHED", row -> row.counts().published())
                .column("UNMATCHED", row -> row.counts().unmatched())
                .column(
                        "SKIPPED",
                        row -> row.counts().skipped().values().stream()
                                .mapToLong(Long::longValue)
                                .sum())
                .column("LAG", SourceSummary::lag)
                .column("LAG SECONDS", SourceSummary::lagSeconds)
                .column("DEAD LETTERS", SourceSummary::deadLetters)
                .column("PROBLEM", SourceSummary::problem);
    }

    private int list(ApiResponse<SourceList> response) {
        print(response, table(response.value().sources()));
        response.value().sources().forEach(SourcesCommand::printWarnings);
        for (RemovedSource removed : response.value().removed()) {
            System.err.println("covey: the removed source " + removed.name() + " has left " + removed.deadLetters()
                    + " dead letters; configure it again to replay or purge them");
        }
        return reportMissing(response.value().missing());
    }

    private static void printWarnings(SourceSummary source) {
        String prefix = "covey: source " + source.name();
        if (source.state().equals("stopped")) {
            System.err.println(prefix + " has stopped: " + printable(source.problem()));
        }
        if (source.deadLettersFull()) {
            System.err.println(prefix + " has exceeded dead-letter-bytes; replay or purge its dead letters");
        }
        if (source.counts().dropped() > 0) {
            System.err.println(prefix + " has dropped " + source.counts().dropped() + " failed records");
        }
        if (source.counts().lost() > 0) {
            System.err.println(prefix + " has missed " + source.counts().lost() + " offsets that Kafka deleted");
        }
        source.notConfiguredOn().forEach(node -> System.err.println(prefix + " is not configured on node " + node));
    }

    private int show(ApiResponse<SourceDetails> response) {
        SourceSummary source = response.value().summary();
        if (json()) {
            System.out.println(response.text());
        } else {
            table(List.of(source)).print();
            String sql = source.sql().strip().replaceAll("\\s+", " ");
            System.out.println();
            System.out.println(printable(sql.isEmpty() ? "Topics: " + Table.textOf(source.topics()) : "Rule: " + sql));
            System.out.println(printable("Consumer group: " + source.group()));
            System.out.println(source.counts().skipped().entrySet().stream()
                    .map(reason -> reason.getValue() + " " + reason.getKey())
                    .collect(Collectors.joining(", ", "Skipped: ", "")));
            printParts(response.value());
        }
        printWarnings(source);
        return reportMissing(response.value().missing());
    }

    private static void printParts(SourceDetails details) {
        System.out.println();
        new Table<>(details.nodes())
                .column("NODE", SourceNode::node)
                .column("PAUSED", SourceNode::paused)
                .column("PARTITIONS", row -> row.assigned().size())
                .column("RECEIVED", row -> row.counts().received())
                .column("PUBLISHED", row -> row.counts().published())
                .column("RETRIED", row -> row.counts().retried())
                .column("PROBLEM", SourceNode::problem)
                .print();
        if (!details.partitions().isEmpty()) {
            System.out.println();
            new Table<>(details.partitions())
                    .column("TOPIC", SourcePartition::topic)
                    .column("PARTITION", SourcePartition::partition)
                    .column("NODE", SourcePartition::node)
                    .column("COMMITTED", SourcePartition::committed)
                    .column("END", SourcePartition::end)
                    .column("LAG", SourcePartition::lag)
                    .print();
        }
    }
}
