package io.covey.cli.operator;

import static io.covey.cli.terminal.Terminal.printable;

import io.covey.api.ConnectionTestApi.TestRequest;
import io.covey.api.ConnectionTestApi.TestResult;
import io.covey.api.DeadLettersApi;
import io.covey.api.SinksApi;
import io.covey.api.SinksApi.BlockedRow;
import io.covey.api.SinksApi.RuleError;
import io.covey.api.SinksApi.SinkDetails;
import io.covey.api.SinksApi.SinkList;
import io.covey.api.SinksApi.SinkNode;
import io.covey.api.SinksApi.SinkPath;
import io.covey.api.SinksApi.SinkQueue;
import io.covey.api.SinksApi.SinkSummary;
import io.covey.api.binding.ApiJson;
import io.covey.cli.rest.ApiResponse;
import io.covey.cli.terminal.Table;
import io.covey.config.ConfigurationException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code covey sinks}: shows the sinks of a running cluster, pauses them, and handles their dead letters. */
@Command(
        name = "sinks",
        description = {
            "Shows the sinks of a running cluster, pauses or resumes one, or handles its dead letters.",
            "Example: covey sinks hot-pumps --dead-letters"
        })
public final class SinksCommand extends AdminCommand {

    @Parameters(arity = "0..1", paramLabel = "NAME", description = "show this sink in detail, or act on it")
    @Nullable
    String name;

    @Option(names = "--pause", description = "pause delivery on all nodes; messages are queued")
    boolean pause;

    @Option(names = "--resume", description = "resume delivery on all nodes")
    boolean resume;

    @Option(names = "--test", description = "test the connection and the statement from one node, without writing")
    boolean test;

    @Option(names = "--skip", paramLabel = "ROW", description = "move a row that blocks its queue to the dead letters")
    @Nullable
    String skip;

    @Mixin
    DeadLettersCommand.Options deadLetters = new DeadLettersCommand.Options();

    @Override
    public Integer call() throws InterruptedException {
        long actions = deadLetters.countActions()
                + (pause ? 1 : 0)
                + (resume ? 1 : 0)
                + (test ? 1 : 0)
                + (skip == null ? 0 : 1);
        if (actions > 1 || (actions == 1 && name == null)) {
            throw new ConfigurationException("expected the name of a sink and one of --pause, --resume, --test, --skip,"
                    + " --dead-letters, --replay and --purge");
        }
        if (name == null) {
            return list(client().send(SinksApi.LIST));
        }
        if (pause || resume) {
            return reportPause(
                    client().send(pause ? SinksApi.PAUSE : SinksApi.RESUME, new SinkPath(name)), name, pause);
        }
        if (test) {
            ApiResponse<TestResult> response = client().send(SinksApi.TEST, new TestRequest(name, Map.of()));
            TestResult result = response.value();
            System.out.println(json() ? response.text() : printable(result.node() + ": " + result.message()));
            return result.ok() ? 0 : 1;
        }
        if (skip != null) {
            ApiResponse<SinksApi.Skipping> response =
                    client().send(SinksApi.SKIP, new SinksApi.SkipRequest(name, skip));
            System.out.println(json() ? response.text() : "moving row " + skip + " to the dead letters");
            return 0;
        }
        if (actions == 0) {
            return show(client().send(SinksApi.SHOW, new SinkPath(name)));
        }
        return deadLetters.run(this, DeadLettersApi.OF_SINKS, name);
    }

    private static Table<SinkSummary> table(List<SinkSummary> sinks) {
        return new Table<>(sinks)
                .column("NAME", row -> row.backlog().name())
                .column("TYPE", SinkSummary::type)
                .column("STATE", SinkSummary::state)
                .column("MATCHED", row -> row.counts().matched())
                .column("FAILED", row -> row.counts().failed())
                .column("DELIVERED", row -> row.counts().delivered())
                .column("QUEUED", row -> row.backlog().queued())
                .column("LAG SECONDS", row -> row.backlog().lagSeconds())
                .column("DEAD LETTERS", row -> row.backlog().deadLetters())
                .column("FILTERED", row -> row.counts().filtered())
                .column("REJECTED", row -> row.counts().rejected())
                .column("DROPPED", row -> row.counts().dropped())
                .column("PROBLEM", SinkSummary::problem);
    }

    private int list(ApiResponse<SinkList> response) {
        print(response, table(response.value().sinks()));
        response.value().sinks().forEach(SinksCommand::printWarnings);
        List<SinkQueue> removed = response.value().removed();
        if (!json() && !removed.isEmpty()) {
            System.out.println();
            System.out.println("Queues of removed sinks:");
            new Table<>(removed)
                    .column("NAME", SinkQueue::name)
                    .column("QUEUED", SinkQueue::queued)
                    .column("DEAD LETTERS", SinkQueue::deadLetters)
                    .column("BYTES", SinkQueue::bytes)
                    .print();
        }
        return reportMissing(response.value().missing());
    }

    private static void printWarnings(SinkSummary sink) {
        sink.warnings().forEach(warning -> System.err.println("covey: " + printable(warning)));
        if (sink.deadLettersFull()) {
            System.err.println("covey: the dead letters of sink "
                    + sink.backlog().name() + " exceed their limit; replay or purge them");
        }
        for (String each : sink.notConfiguredOn()) {
            System.err.println("covey: sink " + sink.backlog().name() + " is not configured on node " + each
                    + ", so it misses the messages published there");
        }
    }

    private int show(ApiResponse<SinkDetails> response) {
        SinkSummary sink = response.value().summary();
        if (json()) {
            System.out.println(response.text());
        } else {
            table(List.of(sink)).print();
            String sql = sink.sql().strip().replaceAll("\\s+", " ");
            System.out.println();
            System.out.println(printable(sql.isEmpty() ? "Topics: " + Table.textOf(sink.topics()) : "Rule: " + sql));
            System.out.println();
            new Table<>(response.value().nodes())
                    .column("NODE", SinkNode::node)
                    .column("PAUSED", SinkNode::paused)
                    .column("WORKERS", row -> row.counts().workers())
                    .column("MATCHED", row -> row.counts().matched())
                    .column("FAILED", row -> row.counts().failed())
                    .column("DELIVERED", row -> row.counts().delivered())
                    .column("RETRIED", row -> row.counts().retried())
                    .column("PROBLEM", SinkNode::problem)
                    .print();
            printBlocked(response.value().blocked());
            printFailure(response.value().lastRuleFailure());
        }
        printWarnings(sink);
        return reportMissing(response.value().missing());
    }

    private static void printBlocked(List<BlockedRow> rows) {
        if (!rows.isEmpty()) {
            System.out.println();
            System.out.println("Rows that block their queues; fix the cause, or use --skip ROW:");
            new Table<>(rows)
                    .column("ROW", BlockedRow::row)
                    .column("ATTEMPTS", BlockedRow::attempts)
                    .column("CLIENT", row -> row.failure().clientId())
                    .column("TOPIC", row -> row.failure().topic())
                    .column("PAYLOAD", row -> row.failure().payload())
                    .column("ERROR", row -> row.failure().reason())
                    .print();
        }
    }

    private static void printFailure(@Nullable RuleError failure) {
        if (failure != null) {
            System.out.println();
            System.out.println("Last rule failure:");
            ApiJson.toJson(failure)
                    .forEach(field -> System.out.printf("  %-9s %s%n", field.getKey(), Table.textOf(field.getValue())));
        }
    }
}
