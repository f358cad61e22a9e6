package io.covey.testkit.jobs;

import io.covey.broker.Node;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.deadletter.DeadLetterBudget;
import io.covey.bucket.loan.GroupDeadLetter;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.QueueOverflow;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.Publish;
import io.covey.testkit.check.History.InvariantViolated;
import io.covey.testkit.client.SimulatedClient;
import io.covey.testkit.client.SimulatedFeature;
import io.covey.testkit.jobs.JobWorker.Outcome;
import io.covey.testkit.scenario.Scenario;
import io.covey.testkit.scenario.Tampering;
import io.covey.testkit.time.EventQueue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An undeclared group whose workers leave jobs unacknowledged at QoS 1 or 2, and are redeployed together. Each job that
 * it has taken must be done or a dead letter, and none may be a dead letter more often than it was published.
 */
public final class SimulatedBacklog implements SimulatedFeature, DeadLetterBudget {
    private static final String FILTER = "$share/ad-hoc/$jobs/#";
    private static final String DEAD_LETTERS = GroupDeclaration.backlogQueue(FILTER);
    private static final int JOBS_MAX = 900;
    private static final long POLL_MICROS = 1_000_000;

    private final EventQueue events;
    private final Tampering tampering;
    private final JobPublisher publisher;
    private final List<JobWorker> workers = new ArrayList<>();
    private final Set<String> doneOrKept = new HashSet<>();
    private @Nullable Node serving;
    private boolean calm;
    private boolean empty;

    /** Whether the cluster has had a format version that drops rejected jobs. */
    private boolean isUpgraded;

    public SimulatedBacklog(SimulatedClient.Environment world, Tampering tampering) {
        this.events = world.events();
        this.tampering = tampering;
        QoS qos = tampering == Tampering.NONE && events.chance(0.5) ? QoS.EXACTLY_ONCE : QoS.AT_LEAST_ONCE;
        this.publisher = new JobPublisher(world, qos);
        for (int i = 0; i < 2; i++) {
            workers.add(new JobWorker(world, "job-worker" + i, FILTER, qos, this::handle));
        }
    }

    /** Returns whether a run has such a group. A small queue that drops messages would drop its jobs too. */
    public static boolean isPartOf(long seed, Scenario scenario, Tampering tampering) {
        boolean drops = scenario.overflow() != QueueOverflow.REFUSE;
        return tampering == Tampering.NONE
                ? Math.floorMod(seed, 20) == 11 && !drops
                : tampering == Tampering.BACKLOG_LOST;
    }

    @Override
    public boolean keepsBacklog(String filter) {
        return filter.equals(FILTER);
    }

    @Override
    public void start() {
        publisher.connect();
        workers.forEach(JobWorker::connect);
        publish();
        redeploy();
    }

    private void publish() {
        for (long i = events.between(1, 8);
                i > 0 && serving != null && publisher.transmissions.size() < JOBS_MAX;
                i--) {
            publisher.publish(Outcome.DONE);
        }
        events.after(events.between(0, 600_000), calm ? this::poll : this::publish);
    }

    /** The last redeployment follows the faults, and releases the jobs that were skipped. */
    private void redeploy() {
        events.after(events.between(2_000_000, 6_000_000), () -> {
            long micros = events.between(0, 2_000_000);
            workers.forEach(events.chance(0.5) ? JobWorker::stopCleanly : worker -> worker.disconnectFor(micros));
            if (!calm) {
                redeploy();
            }
        });
    }

    private Outcome handle(Publish job) {
        if (!calm && events.chance(0.2)) {
            return Outcome.SKIP;
        }
        if (!calm && !isUpgraded && events.chance(0.1)) {
            return Outcome.REJECT;
        }
        doneOrKept.add(new String(job.payload(), StandardCharsets.UTF_8));
        return Outcome.DONE;
    }

    @Override
    public void stopActivity() {
        calm = true;
    }

    @Override
    public Incarnation attach(Node node) {
        node.state().setDeadLetterBudget(this);
        return new Incarnation() {
            @Override
            public void serving() {
                serving = node;
                isUpgraded |= node.state().members().formatVersion() < FormatVersion.KEPT_JOBS;
            }
        };
    }

    @Override
    public Command tamper(Command command) {
        return tampering == Tampering.BACKLOG_LOST && command instanceof DeclarationCommand.StoreDeadLetter
                ? new Command.FinishOutbox(new long[0])
                : command;
    }

    private void poll() {
        Node node = serving;
        events.after(POLL_MICROS, this::poll);
        if (node != null && publisher.isIdle()) {
            node.command(DEAD_LETTERS, new MaintenanceCommand.ReadQueue(DEAD_LETTERS, false, 1_000), result -> {
                if (result instanceof Result.QueueContents contents) {
                    check(contents, node);
                }
            });
        }
    }

    /** Deletes the dead letters once all jobs are accounted for, because other checks expect empty queues. */
    private void check(Result.QueueContents contents, Node node) {
        List<String> letters = contents.first().stream()
                .map(entry ->
                        GroupDeadLetter.ofStored(entry.message()).message().payload())
                .map(payload -> new String(payload, StandardCharsets.UTF_8))
                .toList();
        for (String job : letters) {
            if (Collections.frequency(letters, job) > publisher.transmissions.getOrDefault(job, 0)) {
                throw new InvariantViolated("[abandoned backlog] " + job + " is a dead letter too often");
            }
        }
        doneOrKept.addAll(letters);
        empty = letters.isEmpty();
        if (!empty && unaccounted().isEmpty()) {
            node.command(
                    DEAD_LETTERS,
                    new MaintenanceCommand.DeleteSessions(new SessionSelection(DEAD_LETTERS, false, 0)),
                    result -> {});
        }
    }

    private List<String> unaccounted() {
        return publisher.routed.stream()
                .filter(job -> !doneOrKept.contains(job))
                .limit(5)
                .toList();
    }

    @Override
    public String unsettled() {
        if (!publisher.isIdle() || !workers.stream().allMatch(JobWorker::isIdle)) {
            return "the clients of the undeclared group are busy";
        }
        return empty && unaccounted().isEmpty()
                ? ""
                : "[abandoned backlog] dead letters remain, or jobs are neither done nor dead letters: "
                        + unaccounted();
    }
}
