package io.covey.cli.mosquittodb;

import io.covey.api.migration.MigrationApi;
import io.covey.api.migration.MigrationApi.MigratedSession;
import io.covey.api.migration.MigrationApi.MigrationBatch;
import io.covey.api.migration.MigrationApi.MigrationItem;
import io.covey.api.migration.MigrationApi.MigrationOutcome;
import io.covey.api.migration.MigrationApi.MigrationRequest;
import io.covey.cli.rest.ManagementClient;
import io.covey.cli.terminal.Table;
import io.covey.cli.terminal.Terminal;
import io.covey.config.ConfigurationException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Sends the items of a file to the cluster, as a dry run or for real, and counts the outcomes. */
final class ImportPass implements ItemConverter.Target {
    private static final int REQUEST_BYTES_MAX = 1 << 20;
    private static final int PROBLEMS_MAX = 20;
    /** A full node accepts messages again once it has moved queues to disk. */
    private static final int ATTEMPTS_MAX = 20;

    private static final long RETRY_MILLIS = 500;

    private final ManagementClient node;
    private final String importId;
    private final boolean dryRun;
    private final List<MigrationItem> pending = new ArrayList<>();
    private long pendingBytes;

    private record Cell(DataKind what, String status) {}

    private final Map<Cell, Long> counts = new HashMap<>();
    private final Map<String, Long> omitted = new TreeMap<>();
    private final List<String> problems = new ArrayList<>();
    private long problemCount;
    /** The outcome of the latest session. A dry run cannot detect that its further items share a failure. */
    private MigrationOutcome ofSession = new MigrationOutcome("imported", null);

    ImportPass(ManagementClient node, String importId, boolean dryRun) {
        this.node = node;
        this.importId = importId;
        this.dryRun = dryRun;
    }

    @Override
    public void add(MigrationItem item, long bytes) throws InterruptedException {
        if (item.kind().equals("publish")
                || pending.size() == MigrationApi.ITEMS_MAX
                || pendingBytes + bytes > REQUEST_BYTES_MAX) {
            flush();
        }
        pending.add(item);
        pendingBytes += bytes;
    }

    @Override
    public void omit(String what, long count) {
        if (count > 0) {
            omitted.merge(what, count, Long::sum);
        }
    }

    @Override
    public void reject(String subject, String reason, Map<DataKind, Integer> lost) {
        lost.forEach((what, count) -> count(what, "invalid", count));
        reject(subject, reason);
    }

    private void reject(String subject, String reason) {
        if (++problemCount <= PROBLEMS_MAX) {
            problems.add(subject + ": " + reason);
        }
    }

    /** Sends the pending items until each has a final outcome. */
    void flush() throws InterruptedException {
        List<MigrationItem> unsent = List.copyOf(pending);
        Map<Long, MigrationOutcome> outcomes = new HashMap<>();
        for (int attempt = 1; !unsent.isEmpty(); attempt++) {
            List<MigrationOutcome> results = node.send(
                            MigrationApi.IMPORT, new MigrationRequest(dryRun, new MigrationBatch(importId, unsent)))
                    .value()
                    .outcomes();
            for (int i = 0; i < unsent.size(); i++) {
                outcomes.put(unsent.get(i).number(), results.get(i));
            }
            unsent = unsent.stream()
                    .filter(item -> outcomeOf(item, outcomes).status().equals("retry"))
                    .toList();
            if (!unsent.isEmpty() && attempt == ATTEMPTS_MAX) {
                throw new ConfigurationException(Terminal.printable(subjectOf(unsent.getFirst()) + ": "
                        + outcomeOf(unsent.getFirst(), outcomes).reason()));
            }
            Thread.sleep(unsent.isEmpty() ? 0 : RETRY_MILLIS);
        }
        pending.forEach(item -> record(item, outcomeOf(item, outcomes)));
        pending.clear();
        pendingBytes = 0;
    }

    private static MigrationOutcome outcomeOf(MigrationItem item, Map<Long, MigrationOutcome> outcomes) {
        return Objects.requireNonNull(outcomes.get(item.number()));
    }

    private void record(MigrationItem item, MigrationOutcome given) {
        MigratedSession session = item.session();
        boolean inherits =
                item.kind().equals("queue") && List.of("exists", "invalid").contains(ofSession.status());
        MigrationOutcome outcome = inherits ? ofSession : given;
        String status = outcome.status();
        if (session != null) {
            ofSession = outcome;
            count(DataKind.SESSIONS, status, 1);
            count(DataKind.SUBSCRIPTIONS, status, session.subscriptions().size());
        }
        count(
                item.clientId() != null
                        ? DataKind.QUEUED
                        : item.kind().equals("retained") ? DataKind.RETAINED : DataKind.UNRELEASED,
                status,
                item.messages().size());
        if (!inherits && status.equals("invalid")) {
            reject(subjectOf(item), String.valueOf(outcome.reason()));
        } else if (!inherits
                && status.equals("exists")
                && item.clientId() != null
                && !item.messages().isEmpty()) {
            reject(
                    subjectOf(item),
                    "the cluster already has a session of this client id, which would not get the queued messages;"
                            + " to import them, delete that session and repeat the import");
        }
    }

    private void count(DataKind what, String status, long count) {
        counts.merge(new Cell(what, status), count, Long::sum);
    }

    private static String subjectOf(MigrationItem item) {
        return item.clientId() != null
                ? "the session " + item.clientId()
                : "the message on " + item.messages().getFirst().topic();
    }

    /** Returns whether some data cannot be imported. */
    boolean hasProblems() {
        return problemCount > 0;
    }

    /** Prints the counts, and the problems on standard error. */
    void print() {
        new Table<>(List.of(DataKind.values()))
                .column("DATA", what -> what.label)
                .column(dryRun ? "TO IMPORT" : "IMPORTED", what -> countOf(what, "imported"))
                .column("EARLIER RUN", what -> countOf(what, "earlier"))
                .column("ALREADY PRESENT", what -> countOf(what, "exists"))
                .column("REJECTED", what -> countOf(what, "invalid"))
                .print();
        omitted.forEach((what, count) -> System.out.println("omitted " + what + ": " + count));
        problems.forEach(problem -> System.err.println("covey: cannot import " + Terminal.printable(problem)));
        if (problemCount > problems.size()) {
            System.err.println("covey: and " + (problemCount - problems.size()) + " more");
        }
    }

    private long countOf(DataKind what, String status) {
        return counts.getOrDefault(new Cell(what, status), 0L);
    }
}
