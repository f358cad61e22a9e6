package io.covey.bucket;

import io.covey.bucket.batch.BatchResult;
import io.covey.bucket.command.AccessCommand;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.deadletter.MessageLetter;
import io.covey.bucket.loan.GroupDeadLetter;
import io.covey.bucket.loan.LoanReport;
import io.covey.bucket.model.GroupClaim;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.GroupLayout;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.SharedPolicy;
import io.covey.bucket.model.SharedStrategy;
import io.covey.bucket.rewind.HistoryRange;
import io.covey.bucket.rewind.Rewind;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/**
 * Draws batches for groups that lend, with all their queues in one bucket. It learns sequences, layouts and outbox
 * entries from the results, so that most commands have an effect.
 */
@NullMarked
public final class RandomGroupCommands {
    private static final List<String> FILTERS = List.of("$share/g/a", "$share/g/#");
    private static final List<String> CLIENTS = List.of("c0", "c1", "c2");
    private static final int FEEDS_MAX = 8;

    private final RandomCommands commands;
    private final RandomGenerator random;
    private final List<GroupCommand.Attach> feeds = new ArrayList<>();
    private final Map<Long, Long> nextSequences = new HashMap<>();
    private final Map<String, GroupLayout> layouts = new HashMap<>();
    private final Map<Long, OutboxEffect> outbox = new TreeMap<>();
    private boolean declares;
    private long lastNumber = 10;

    public RandomGroupCommands(RandomCommands commands) {
        this.commands = commands;
        this.random = commands.random;
    }

    /** Adds the commands of declared groups, which need the newest format version. */
    public RandomGroupCommands withDeclarations() {
        declares = true;
        return this;
    }

    public void learn(BatchResult batch) {
        batch.loans().forEach(grant -> nextSequences.put(grant.feed(), grant.nextSequence()));
        batch.outbox().forEach(entry -> outbox.put(entry.number(), entry.effect()));
        for (Result result : batch.results()) {
            if (result instanceof Result.Redirected redirected) {
                redirected.groups().forEach(group -> layouts.put(group.filter(), group.layout()));
            } else if (result instanceof Result.TickResult tick) {
                tick.outbox().forEach(entry -> outbox.put(entry.number(), entry.effect()));
            }
        }
    }

    public List<Command> next(long nowMillis) {
        String filter = any(FILTERS);
        int kind = random.nextInt(100);
        if (feeds.isEmpty() || kind < 7) {
            return connect(filter);
        }
        if (declares && kind < 11) {
            return List.of(declaration(filter, nowMillis));
        }
        if (declares && kind < 14) {
            return List.of(rewindOrCount(filter, nowMillis));
        }
        if (kind < 42) {
            return publish(filter, nowMillis);
        }
        if (kind < 85) {
            return List.of(settle(random.nextInt(feeds.size()), feeds.size() > FEEDS_MAX));
        }
        if (kind < 97) {
            return executeOutbox();
        }
        String client = any(CLIENTS);
        return List.of(
                kind == 97
                        ? leave(filter, client)
                        : new SharedCommand.ReturnToGroup(filter, client, 1, List.of(), true, null));
    }

    /** Returns the commands that end all groups. */
    public List<Command> leaveAll() {
        List<Command> batch = new ArrayList<>();
        while (!feeds.isEmpty()) {
            batch.add(settle(0, true));
        }
        batch.add(new GroupCommand.ForgetEpoch(FILTERS.get(0), CLIENTS.get(0), lastNumber));
        if (declares) {
            batch.add(new DeclarationCommand.AppendDeadLetter(
                    MessageLetter.INVALID_QUEUE, commands.message(0, 1), null, 1_000));
        }
        for (String filter : FILTERS) {
            CLIENTS.forEach(id -> batch.add(leave(filter, id)));
            if (declares) {
                batch.add(new DeclarationCommand.Undeclare(filter, true));
            }
        }
        return batch;
    }

    /** Returns the commands that finish the known outbox entries, and a Tick that lists further ones. */
    public List<Command> executeOutbox() {
        List<Command> batch = new ArrayList<>();
        outbox.forEach((number, effect) -> {
            if (effect instanceof OutboxEffect.UpdateGroup each) {
                batch.add(new GroupCommand.Update(each.update(), number));
            }
            if (effect instanceof OutboxEffect.StoreDeadLetter store) {
                batch.add(new DeclarationCommand.StoreDeadLetter(store, DeduplicationId.ofOutbox(0, number, number)));
            }
            if (effect instanceof OutboxEffect.CheckDeadLetters check) {
                batch.add(new AccessCommand.SettleEndedGroups(check.timeMillis(), check.filters(), List.of()));
            }
            batch.add(
                    !(effect instanceof OutboxEffect.UpdateGroup) && random.nextBoolean()
                            ? new SharedCommand.DeclineTransfer(number, false, -1)
                            : new Command.FinishOutbox(new long[] {number}));
        });
        outbox.clear();
        batch.add(new Command.Tick());
        return batch;
    }

    private Command declaration(String filter, long nowMillis) {
        int kind = random.nextInt(8);
        if (kind == 0) {
            return new DeclarationCommand.Undeclare(filter, random.nextBoolean());
        }
        if (kind < 3) {
            GroupDeadLetter letter =
                    new GroupDeadLetter(5, GroupDeadLetter.Cause.TIMEOUT, commands.message(nowMillis, 1));
            return new DeclarationCommand.ReplayDeadLetters(filter, "q", ++lastNumber, List.of(letter, letter));
        }
        GroupDeclaration declaration = new GroupDeclaration(
                "g",
                new SharedPolicy(any(List.of(SharedStrategy.values())), 5_000),
                new QueueLimits(random.nextInt(4) == 0 ? 10 : 0, 0, random.nextInt(3)),
                random.nextBoolean() ? null : any(List.of(QueueOverflow.values())),
                kind == 3
                        ? null
                        : new GroupDeclaration.Retries(1_000, random.nextInt(3), 2_000, kind % 2 * 500, 2_000));
        GroupDeclaration.History history = random.nextInt(5) == 0
                ? null
                : new GroupDeclaration.History(1 + random.nextInt(30), 1L << random.nextInt(10, 16));
        return new DeclarationCommand.Declare(
                filter, declaration.withHistory(history), 20, history == null && random.nextBoolean());
    }

    private Command rewindOrCount(String filter, long nowMillis) {
        HistoryRange range = random.nextInt(5) == 0
                ? HistoryRange.EMPTY
                : new HistoryRange(
                        nowMillis - random.nextInt(20_000), HistoryRange.OPEN_END, random.nextBoolean() ? "" : "a/#");
        return random.nextBoolean()
                ? new DeclarationCommand.StartRewind(filter, new Rewind(nowMillis, range, 0))
                : new DeclarationCommand.CountHistory(
                        QueueName.ofGroup(filter, random.nextInt(2)), -1 - random.nextInt(3), range);
    }

    private List<LoanReport.Failure> failures(long next) {
        return LongStream.of(declares ? sequences(next) : new long[0])
                .mapToObj(each -> each % 3 == 0
                        ? new LoanReport.Failure(each, GroupDeadLetter.Cause.DISCONNECT, false, random.nextInt(16))
                        : new LoanReport.Failure(
                                each, any(List.of(GroupDeadLetter.Cause.values())), random.nextBoolean()))
                .toList();
    }

    private static Command leave(String filter, String clientId) {
        return new SharedCommand.Leave(filter, clientId, 1, Long.MAX_VALUE);
    }

    private List<Command> connect(String filter) {
        SharedCommand.Join join = new SharedCommand.Join(
                filter,
                any(CLIENTS),
                1,
                ++lastNumber,
                commands.shard(),
                random.nextInt(4) > 0,
                QoS.EXACTLY_ONCE,
                4,
                -1,
                new SharedPolicy(any(List.of(SharedStrategy.values())), 5_000),
                SharedCommand.Join.ANY_SIZE);
        Command check = new GroupCommand.CheckClaim(filter, join.clientId(), 1, new GroupClaim(List.of("ann"), false));
        List<Command> batch = new ArrayList<>(List.of(check, join, attach(join, QueueName.HOME)));
        if (layouts.containsKey(filter)) {
            batch.add(attach(join, 1));
        }
        return batch;
    }

    private Command attach(SharedCommand.Join join, int part) {
        GroupCommand.Attachment connection = new GroupCommand.Attachment(
                join.shard(), ++lastNumber, join.clientId(), 1, join.epoch(), random.nextBoolean());
        GroupCommand.Attach attach = new GroupCommand.Attach(QueueName.ofGroup(join.filter(), part), connection, 4, 20);
        feeds.add(attach);
        return attach;
    }

    private List<Command> publish(String filter, long nowMillis) {
        Message message = commands.message(nowMillis, 1 + random.nextInt(2));
        String publisher = any(CLIENTS);
        lastNumber++;
        DeduplicationId origin =
                random.nextBoolean() ? null : DeduplicationId.ofClient("p", 1, lastNumber, lastNumber + 1);
        Command home = new Command.Append(message, publisher, origin, List.of(filter));
        GroupLayout layout = layouts.get(filter);
        return layout == null
                ? List.of(home)
                : List.of(
                        home,
                        new GroupCommand.Append(
                                QueueName.ofGroup(filter, 1), layout.generation(), message, publisher, origin));
    }

    private Command settle(int index, boolean close) {
        GroupCommand.Attach feed = close ? feeds.remove(index / 2) : feeds.get(index);
        long id = feed.connection().feed();
        long next = nextSequences.getOrDefault(id, 1L);
        int flags = close ? LoanReport.CLOSED : random.nextInt(1 << random.nextInt(9)) & ~LoanReport.CLOSED;
        LoanReport.Recall recall = random.nextInt(4) > 0
                ? null
                : new LoanReport.Recall(
                        Math.max(1, next - random.nextInt(3)),
                        sequences(next),
                        1,
                        random.nextBoolean(),
                        random.nextBoolean() ? List.of() : List.of("a", "a/b", "b"),
                        random.nextInt(5) == 0 ? 30 : Long.MAX_VALUE);
        LoanReport report = new LoanReport(
                id,
                random.nextInt(8),
                flags,
                Math.max(1, next - random.nextInt(2)),
                sequences(next),
                sequences(next),
                sequences(next),
                random.nextInt(4) == 0 ? sequences(next) : new long[0],
                recall,
                failures(next),
                List.of());
        return new GroupCommand.Settle(feed.queue(), feed.connection().shard(), List.of(report));
    }

    private long[] sequences(long next) {
        return LongStream.range(Math.max(1, next - 12), next)
                .filter(each -> random.nextInt(3) == 0)
                .toArray();
    }

    private <T> T any(List<T> some) {
        return some.get(random.nextInt(some.size()));
    }
}
