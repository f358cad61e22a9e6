package io.covey.testkit.jobs;

import io.covey.broker.Node;
import io.covey.broker.declared.DeclaredGroup;
import io.covey.broker.declared.GroupRewinds;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.SharedPolicy;
import io.covey.bucket.model.SharedStrategy;
import io.covey.bucket.rewind.HistoryRange;
import io.covey.bucket.rewind.HistoryStatus;
import io.covey.bucket.rewind.Rewind;
import io.covey.protocol.packet.Publish;
import io.covey.testkit.check.History.InvariantViolated;
import io.covey.testkit.client.SimulatedClient;
import io.covey.testkit.client.SimulatedFeature;
import io.covey.testkit.scenario.Tampering;
import io.covey.testkit.time.EventQueue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A declared group with a history, which an operator rewinds during the faults. Each job that a worker had got before a
 * rewind must arrive again after it. A last rewind without faults must deliver exactly its count, with every job.
 */
public final class SimulatedRewinds implements SimulatedFeature {
    private static final String FILTER = "$share/rewound/$jobs/#";
    private static final HistoryRange ALL = new HistoryRange(0, HistoryRange.OPEN_END, "");
    private static final long POLL_MICROS = 1_000_000;

    private final EventQueue events;
    private final boolean shortens;
    private final JobPublisher publisher;
    private final List<JobWorker> workers = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();
    private final Set<String> received = new HashSet<>();

    /** The jobs that the pending rewind has yet to deliver. */
    private final Set<String> owed = new TreeSet<>();

    private GroupDeclaration declaration;
    private @Nullable Node serving;

    /** Resent until a bucket has confirmed it, which must not deliver anything twice. */
    private @Nullable Rewind unconfirmed;

    private Phase phase = Phase.DECLARING;
    private @Nullable DeclaredGroup latest;
    private long lastId;
    private long lastCount;
    private long deliveries;
    private boolean calm;

    private enum Phase {
        DECLARING,
        REWINDING,
        COUNTING,
        LAST_REWIND,
        DELETING,
        FINISHED
    }

    public SimulatedRewinds(SimulatedClient.Environment world, Tampering tampering) {
        this.shortens = tampering == Tampering.REWIND_SHORTENED;
        this.events = world.events();
        SharedStrategy strategy = SharedStrategy.values()[(int) events.between(0, SharedStrategy.values().length - 1)];
        this.declaration = new GroupDeclaration(
                "rewound",
                new SharedPolicy(strategy, 30_000),
                new QueueLimits(1_000_000, 1 << 30, 0),
                QueueOverflow.REFUSE,
                null,
                new GroupDeclaration.History(365 * 86_400, 1 << 30));
        this.publisher = new JobPublisher(world);
        for (int i = 0; i < 2; i++) {
            workers.add(new JobWorker(world, "job-worker" + i, FILTER, this::handle));
        }
    }

    /** Returns whether a run has a group with a history. */
    public static boolean arePartOf(long seed, Tampering tampering) {
        return tampering == Tampering.NONE ? Math.floorMod(seed, 10) == 5 : tampering == Tampering.REWIND_SHORTENED;
    }

    @Override
    public void start() {
        publisher.connect();
        events.after(events.between(0, 8_000_000), () -> workers.forEach(JobWorker::connect));
        publish();
        poll();
    }

    private void publish() {
        for (long i = phase == Phase.REWINDING ? events.between(1, 8) : 0; i > 0; i--) {
            publisher.publish(JobWorker.Outcome.DONE);
        }
        events.after(events.between(0, 600_000), () -> {
            if (!calm) {
                publish();
            }
        });
    }

    private JobWorker.Outcome handle(Publish job) {
        String payload = new String(job.payload(), StandardCharsets.UTF_8);
        received.add(payload);
        owed.remove(payload);
        deliveries++;
        return JobWorker.Outcome.DONE;
    }

    @Override
    public void stopActivity() {
        calm = true;
    }

    @Override
    public Incarnation attach(Node node) {
        nodes.add(node);
        node.declareGroups(Map.of(FILTER, declaration));
        return new Incarnation() {
            @Override
            public void serving() {
                serving = node;
            }
        };
    }

    @Override
    public Command tamper(Command command) {
        return shortens && command instanceof DeclarationCommand.StartRewind start
                ? new DeclarationCommand.StartRewind(
                        FILTER,
                        new Rewind(start.rewind().id(), new HistoryRange(0, HistoryRange.OPEN_END, "$jobs/1"), 0))
                : command;
    }

    private void poll() {
        Node node = serving;
        if (phase == Phase.FINISHED) {
            return;
        }
        events.after(POLL_MICROS, this::poll);
        Rewind pending = unconfirmed;
        if (node != null && pending != null) {
            node.declaredGroups().rewinds().start(FILTER, pending, outcome -> {
                if (outcome == GroupRewinds.Outcome.DONE && pending.equals(unconfirmed)) {
                    unconfirmed = null;
                }
            });
        } else if (node != null) {
            node.declaredGroups().list(page -> {
                if (page.missing().isEmpty() && !page.first().isEmpty() && unconfirmed == null) {
                    advance(node, page.first().get(0));
                }
            });
        }
    }

    private void advance(Node node, DeclaredGroup group) {
        latest = group;
        HistoryStatus status = group.measured().history();
        boolean hasHistory = group.declaration().history() != null;
        boolean isRewound = status.rewind().id() == lastId && !status.isUnfinished() && owed.isEmpty();
        boolean isDrained = isRewound && calm && publisher.isIdle() && group.backlog() == 0;
        switch (phase) {
            case DECLARING -> {
                if (calm) {
                    deleteHistory();
                } else if (hasHistory) {
                    node.declaredGroups().whenStored(60_000, missing -> {
                        phase = phase == Phase.DECLARING && missing.isEmpty() ? Phase.REWINDING : phase;
                    });
                }
            }
            case REWINDING -> {
                if (isDrained && received.containsAll(publisher.acknowledged)) {
                    phase = Phase.COUNTING;
                } else if (isRewound && !calm && events.chance(0.3)) {
                    rewind();
                }
            }
            case COUNTING -> node.declaredGroups().rewinds().count(FILTER, ALL, () -> false, this::counted);
            case LAST_REWIND -> {
                if (isDrained) {
                    if (deliveries != lastCount) {
                        throw new InvariantViolated(
                                "[rewind] counted " + lastCount + " jobs, and delivered " + deliveries);
                    }
                    deleteHistory();
                }
            }
            case DELETING, FINISHED -> phase = hasHistory ? phase : Phase.FINISHED;
        }
    }

    private void counted(GroupRewinds.Count count) {
        if (phase == Phase.COUNTING && count.outcome() == GroupRewinds.Outcome.DONE) {
            phase = Phase.LAST_REWIND;
            lastCount = count.messages();
            deliveries = 0;
            rewind();
        }
    }

    private void rewind() {
        owed.addAll(received);
        unconfirmed = new Rewind(++lastId, ALL, 0);
    }

    /** Other checks expect empty disks. */
    private void deleteHistory() {
        phase = Phase.DELETING;
        declaration = declaration.withHistory(null);
        nodes.forEach(node -> node.declareGroups(Map.of(FILTER, declaration)));
    }

    @Override
    public String unsettled() {
        if (!publisher.isIdle() || !workers.stream().allMatch(JobWorker::isIdle)) {
            return "the clients of the rewound group are busy";
        }
        return phase == Phase.FINISHED
                ? ""
                : "rewind " + lastId + " is in phase " + phase + ", and owes "
                        + owed.stream().limit(5).toList() + "; unconfirmed: " + unconfirmed + "; " + latest;
    }
}
