package io.covey.testkit.jobs;

import io.covey.broker.Node;
import io.covey.broker.declared.DeclaredGroup;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.loan.GroupDeadLetter;
import io.covey.bucket.loan.LoanReport;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.SharedPolicy;
import io.covey.bucket.model.SharedStrategy;
import io.covey.protocol.UserProperty;
import io.covey.protocol.packet.Publish;
import io.covey.testkit.check.History.InvariantViolated;
import io.covey.testkit.client.SimulatedClient;
import io.covey.testkit.client.SimulatedFeature;
import io.covey.testkit.jobs.JobWorker.Outcome;
import io.covey.testkit.scenario.Tampering;
import io.covey.testkit.time.EventQueue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A declared group whose workers start late, are redeployed together, and always fail on some jobs. Each acknowledged
 * job must be done or a dead letter, and none may exceed its deliveries or become a dead letter twice. No healthy job may
 * become one.
 */
public final class SimulatedJobs implements SimulatedFeature {

    private static final String FILTER = "$share/jobs/$jobs/#";
    private static final String DEAD_LETTERS = GroupDeclaration.deadLetterQueue(FILTER);
    private static final int DELIVERIES_MAX = 3;
    private static final int FAILING_MAX = 12;
    private static final long POLL_MICROS = 1_000_000;

    private final EventQueue events;
    private final Tampering tampering;
    private final GroupDeclaration declaration;
    private final JobPublisher publisher;
    private final List<JobWorker> workers = new ArrayList<>();
    private final Set<String> done = new HashSet<>();
    private Map<String, Integer> deadLetters = Map.of();
    private @Nullable Node serving;

    private int failing;
    private boolean declared;
    private boolean calm;
    private boolean complete;
    private boolean purged;

    public SimulatedJobs(SimulatedClient.Environment world, Tampering tampering) {
        this.events = world.events();
        this.tampering = tampering;
        SharedStrategy strategy = SharedStrategy.values()[(int) events.between(0, SharedStrategy.values().length - 1)];
        this.declaration = new GroupDeclaration(
                "jobs",
                new SharedPolicy(strategy, 30_000),
                new QueueLimits(1_000_000, 1 << 30, 0),
                QueueOverflow.REFUSE,
                new GroupDeclaration.Retries(1_000, DELIVERIES_MAX, 1 << 20, events.chance(0.3) ? 100 : 0, 400));
        this.publisher = new JobPublisher(world);
        for (int i = 0; i < 3; i++) {
            workers.add(new JobWorker(world, "job-worker" + i, FILTER, this::handle));
        }
    }

    /** Returns whether a run has a declared group. */
    public static boolean arePartOf(long seed, Tampering tampering) {
        return tampering == Tampering.NONE
                ? Math.floorMod(seed, 10) == 1
                : tampering == Tampering.DEAD_LETTER_LOST || tampering == Tampering.NEIGHBOURS_BLAMED;
    }

    @Override
    public void start() {
        publisher.connect();
        publish();
        events.after(events.between(3_000_000, 15_000_000), () -> {
            workers.forEach(JobWorker::connect);
            redeploy();
        });
    }

    private void publish() {
        for (long i = declared ? events.between(1, 8) : 0; i > 0; i--) {
            boolean fails = failing < FAILING_MAX && events.chance(0.03);
            failing += fails ? 1 : 0;
            publisher.publish(fails ? Outcome.values()[(int) events.between(1, 4)] : Outcome.DONE);
        }
        events.after(events.between(0, 400_000), calm ? this::poll : this::publish);
    }

    private void redeploy() {
        events.after(events.between(5_000_000, 15_000_000), () -> {
            if (!calm) {
                long micros = events.between(0, 4_000_000);
                workers.forEach(events.chance(0.5) ? JobWorker::stopCleanly : worker -> worker.disconnectFor(micros));
                redeploy();
            }
        });
    }

    private Outcome handle(Publish job) {
        String payload = new String(job.payload(), StandardCharsets.UTF_8);
        for (UserProperty count : job.properties().userProperties()) {
            if (Integer.parseInt(count.value()) > DELIVERIES_MAX) {
                throw new InvariantViolated("[declared group] " + payload + " arrived with " + count);
            }
        }
        Outcome outcome = Outcome.valueOf(payload.substring(0, payload.indexOf(' ')));
        if (outcome == Outcome.DONE) {
            done.add(payload);
        }
        return outcome;
    }

    @Override
    public void stopActivity() {
        calm = true;
    }

    @Override
    public Incarnation attach(Node node) {
        node.declareGroups(Map.of(FILTER, declaration));
        return new Incarnation() {
            @Override
            public void serving() {
                serving = node;
                node.declaredGroups().whenStored(60_000, missing -> declared |= missing.isEmpty());
            }
        };
    }

    @Override
    public Command tamper(Command command) {
        if (tampering == Tampering.NEIGHBOURS_BLAMED && command instanceof GroupCommand.Settle settle) {
            settle.reports().stream()
                    .map(LoanReport::failed)
                    .filter(failed -> !failed.isEmpty())
                    .forEach(failed ->
                            failed.replaceAll(each -> new LoanReport.Failure(each.sequence(), each.cause(), false)));
        }
        return tampering == Tampering.DEAD_LETTER_LOST && command instanceof DeclarationCommand.StoreDeadLetter
                ? new Command.FinishOutbox(new long[0])
                : command;
    }

    /** Reads the dead letters until all jobs are accounted for. Then deletes them, because other checks expect empty queues. */
    private void poll() {
        Node node = serving;
        if (purged) {
            return;
        }
        events.after(POLL_MICROS, this::poll);
        if (node != null && complete) {
            node.command(
                    DEAD_LETTERS,
                    new MaintenanceCommand.DeleteSessions(new SessionSelection(DEAD_LETTERS, false, 0)),
                    result -> purged |= result != null);
        } else if (node != null && publisher.isIdle()) {
            node.declaredGroups().list(page -> {
                if (page.missing().isEmpty()
                        && page.first().stream()
                                .map(DeclaredGroup::backlog)
                                .toList()
                                .equals(List.of(0L))) {
                    node.command(
                            DEAD_LETTERS, new MaintenanceCommand.ReadQueue(DEAD_LETTERS, false, 1_000), this::check);
                }
            });
        }
    }

    private void check(@Nullable Result result) {
        if (complete || !(result instanceof Result.QueueContents contents)) {
            return;
        }
        deadLetters = new HashMap<>();
        contents.first().forEach(entry -> {
            byte[] payload = GroupDeadLetter.ofStored(entry.message()).message().payload();
            deadLetters.merge(new String(payload, StandardCharsets.UTF_8), 1, Integer::sum);
        });
        deadLetters.forEach((payload, count) -> {
            if (payload.startsWith(Outcome.DONE.name())) {
                throw new InvariantViolated("[declared group] the healthy job " + payload + " is a dead letter");
            }
            if (count > publisher.transmissions.getOrDefault(payload, 0)) {
                throw new InvariantViolated("[declared group] " + payload + " is a dead letter " + count + " times");
            }
        });
        complete = unaccounted().isEmpty();
    }

    private List<String> unaccounted() {
        return publisher.acknowledged.stream()
                .filter(payload -> !done.contains(payload) && !deadLetters.containsKey(payload))
                .limit(5)
                .toList();
    }

    @Override
    public String unsettled() {
        if (!publisher.isIdle() || !workers.stream().allMatch(JobWorker::isIdle)) {
            return "the clients of the declared group are busy";
        }
        return purged
                ? ""
                : "the declared group is not empty, or jobs are neither done nor dead letters: " + unaccounted();
    }
}
