package io.covey.broker.lane;

import io.covey.broker.runtime.BackPressureSource;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.spi.BrokerEvents;
import io.covey.broker.spi.BucketGateway;
import io.covey.broker.spi.NodeSettings;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchRejection;
import io.covey.bucket.batch.BatchResult;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.control.EventLoop;
import io.covey.protocol.pacing.Backoff;
import io.covey.routing.ShardAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An ordered command queue from one shard to one bucket, with one batch in flight at a time. Confined to the shard's
 * event loop.
 *
 * <p>The bucket applies commands in submission order: a lane retries a batch unchanged until it is confirmed, and sends
 * nothing else meanwhile. Acknowledgements wait in a separate list, merged per session, and go first in the next batch.
 * The lane does not wait for a batch's sync, but its results do, in order ({@link HeldResults}).
 *
 * <table><caption>States</caption>
 * <tr><td>idle</td><td>no command is queued, or the lane is lingering for more</td></tr>
 * <tr><td>in flight</td><td>a batch has been sent; new commands wait</td></tr>
 * <tr><td>backing off</td><td>the batch failed and will be retried</td></tr>
 * <tr><td>closed</td><td>the incarnation is over: the lane sends nothing and ignores responses</td></tr></table>
 */
public final class Lane implements BucketGateway.BatchCallback, BackPressureSource {
    /**
     * The backoff is the time spent on a batch so far, divided by this. A short outage is noticed quickly, and a long
     * one causes few retries.
     */
    private static final int BACK_OFF_PART = 10;

    /**
     * The backoff at most doubles per attempt, even if attempts take long, because a backup cannot apply
     * other shards' batches before this one.
     */
    private static final Backoff BACKOFF_MICROS = new Backoff(10_000, 500_000);

    /** A gateway reports an outcome within seconds, even for a partition that is unavailable. */
    static final int STUCK_SECONDS = 60;

    private static final long SYNC_RETRY_MICROS = 50_000;

    /** Is synced at every durability level, and changes nothing, because no session has an empty client id. */
    private static final List<Command> SYNC_REQUEST = List.of(new Command.ReleaseQos2("", 0, 1));

    private static final long NEVER = Long.MAX_VALUE;

    private final NodeSettings settings;
    private final ShardAddress self;
    private final EventLoop loop;
    private final BucketGateway gateway;
    private final ShardStatus status;
    private final BrokerEvents events;
    private final LaneTicker ticker;
    private final LaneBudget budget;
    private final BatchEffects effects;
    private final int partition;
    private final BatchLimit limit;
    private final HeldResults held;

    private final ArrayDeque<Command> commands = new ArrayDeque<>();
    private final ArrayDeque<Consumer<? super Result>> handlers = new ArrayDeque<>();
    private final ArrayDeque<MergedCommand> acknowledgements = new ArrayDeque<>();
    private final ArrayList<Paused> paused = new ArrayList<>();
    private long waitingBytes;

    /** The send deadlines of urgent and of all other commands. */
    private long urgentDueMicros = NEVER;

    private long lazyDueMicros = NEVER;
    private EventLoop.@Nullable Cancellable timer;
    private long timerDueMicros = NEVER;
    private boolean tickAwaited;

    private @Nullable Batch inFlight;
    private ArrayList<Consumer<? super Result>> awaiting = new ArrayList<>();

    /** Whether the next batch must wait for the results of the one in flight. */
    private boolean isBarrier;

    /** Whether a sync has failed, so that a batch must follow even if no command may. */
    private boolean syncDue;

    private long sentAtMicros;
    private int attempts;

    /** When {@link #isStuck} first found the lane busy after its latest outcome. */
    private long silentSinceMicros = NEVER;

    private long lastSequence;

    /** How many of the queued commands are polls. */
    private int polls;

    private boolean answering;
    private boolean closed;

    Lane(
            int partition,
            NodeSettings settings,
            ShardAddress self,
            EventLoop loop,
            BucketGateway gateway,
            ShardStatus status,
            BrokerEvents events,
            LaneTicker ticker,
            LaneBudget budget,
            BatchEffects effects) {
        this.settings = settings;
        this.self = self;
        this.loop = loop;
        this.gateway = gateway;
        this.status = status;
        this.events = events;
        this.ticker = ticker;
        this.budget = budget;
        this.effects = effects;
        this.partition = partition;
        this.limit = new BatchLimit(settings.batching().commandsMax());
        this.held = new HeldResults(
                settings.batching().commandsMax() * BatchLimit.GROWTH_MAX,
                settings.batching().bytesMax());
    }

    /**
     * A result handler with a second callback, {@code live}, which runs when all nodes know the routes that the batch
     * changed.
     */
    public record RouteWaiter(Consumer<? super Result> confirmed, Runnable live) implements Consumer<Result> {
        @Override
        public void accept(Result result) {
            confirmed.accept(result);
        }
    }

    /**
     * Queues a command. The handler receives the result when the bucket has confirmed the batch, unless the node has
     * lost its lease by then.
     */
    public void submit(Command command, boolean urgent, Consumer<? super Result> handler) {
        if (closed) {
            return;
        }
        commands.add(command);
        handlers.add(handler);
        long bytes = command.sizeBytes();
        waitingBytes += bytes;
        budget.addWaiting(command, bytes);
        arrived(urgent);
    }

    /**
     * Queues a query that is repeated regularly and tolerates an unconfirmed result. A batch of only such queries is
     * neither replicated nor logged, so that an idle node writes nothing.
     */
    public void poll(Command query, boolean urgent, Consumer<? super Result> handler) {
        polls++;
        submit(query, urgent, new PollHandler(handler));
    }

    private record PollHandler(Consumer<? super Result> handler) implements Consumer<Result> {
        @Override
        public void accept(Result result) {
            handler.accept(result);
        }
    }

    /**
     * Adds acknowledgements to the next batch. Must not be called again until that batch has taken them.
     */
    public void submit(MergedCommand merged) {
        if (!closed) {
            acknowledgements.add(merged);
            arrived(false);
        }
    }

    /** Removes acknowledgements that the caller sends with another command. */
    void withdraw(MergedCommand merged) {
        acknowledgements.remove(merged);
    }

    /** Makes the queued acknowledgements urgent. */
    public void expedite() {
        arrived(true);
    }

    private void arrived(boolean urgent) {
        boolean atEndOfTurn = false;
        if (urgent && urgentDueMicros == NEVER) {
            long now = loop.monotonicMicros();
            urgentDueMicros = ticker.urgentDueMicros(now);
            atEndOfTurn = urgentDueMicros == now;
        } else if (!urgent && lazyDueMicros == NEVER) {
            lazyDueMicros = ticker.lazyDueMicros(
                    loop.monotonicMicros(), settings.batching().lazyLingerMicros());
        } else if (commands.size() < settings.batching().commandsMax()) {
            return; // the first queued command has set the deadline
        }
        if (inFlight == null && !answering) {
            pump(atEndOfTurn);
        }
    }

    /** Handles the tick that all lanes share. */
    void tick() {
        tickAwaited = false;
        pump(false);
    }

    /** Sends a batch if commands are due, or sets a timer for when they will be. */
    private void pump(boolean atEndOfTurn) {
        if (inFlight != null || answering || closed) {
            return;
        }
        if (syncDue) {
            sendForSync();
            return;
        }
        long due = Math.min(urgentDueMicros, lazyDueMicros);
        if (due == NEVER || held.blocksLane()) {
            return;
        }
        if (commands.size() >= settings.batching().commandsMax()) {
            send();
        } else if (atEndOfTurn) {
            loop.atEndOfTurn(() -> pump(false));
        } else {
            long now = loop.monotonicMicros();
            if (due <= now) {
                send();
            } else if (due == urgentDueMicros) {
                awaitTick(due - now);
            } else {
                arm(due, due - now);
            }
        }
    }

    private void awaitTick(long delayMicros) {
        if (!tickAwaited) {
            tickAwaited = true;
            ticker.awaitTick(this, delayMicros);
        }
    }

    private void arm(long dueMicros, long delayMicros) {
        if (timer != null) {
            if (timerDueMicros <= dueMicros) {
                return;
            }
            timer.cancel();
        }
        timerDueMicros = dueMicros;
        timer = loop.schedule(delayMicros, () -> {
            timer = null;
            timerDueMicros = NEVER;
            pump(false);
        });
    }

    private void disarm() {
        if (timer != null) {
            timer.cancel();
            timer = null;
            timerDueMicros = NEVER;
        }
    }

    private void send() {
        disarm();
        int max = limit.commands();
        List<Command> taken = new ArrayList<>(Math.min(max, commands.size() + acknowledgements.size()));
        // If both kinds are queued, each gets half of the batch, so that neither starves the other.
        int acknowledgementsMax = max - Math.min(commands.size(), max / 2);
        while (taken.size() < acknowledgementsMax && !acknowledgements.isEmpty()) {
            isBarrier |= acknowledgements.remove().take(taken, awaiting);
        }
        long bytes = 0;
        long bytesMax = settings.batching().bytesMax();
        for (int left = Math.min(max - taken.size(), commands.size()); left > 0; left--) {
            Command command = commands.element();
            long next = command.sizeBytes();
            if (bytes > 0 && bytes + next > bytesMax) {
                break;
            }
            bytes += next;
            budget.removeWaiting(command, next);
            taken.add(commands.remove());
            awaiting.add(handlers.remove());
        }
        waitingBytes -= bytes;
        Command leading = effects.leadingCommand();
        if (leading != null) {
            taken.add(0, leading);
            awaiting.add(0, result -> {});
        }

        sentAtMicros = loop.monotonicMicros();
        // Commands that did not fit are already due, and go in the next batch.
        urgentDueMicros = commands.isEmpty() ? NEVER : sentAtMicros;
        lazyDueMicros = acknowledgements.isEmpty() ? NEVER : sentAtMicros;
        attempts = 0;
        long sequence = polls > 0 && tookOnlyPolls() ? Batch.READ : ++lastSequence;
        attempt(new Batch(self, sequence, loop.clusterMillis(), Collections.unmodifiableList(taken)));
    }

    /** Sends a batch without any effect, whose sync covers the held results. */
    private void sendForSync() {
        syncDue = false;
        awaiting.add(result -> {});
        sentAtMicros = loop.monotonicMicros();
        attempts = 0;
        attempt(new Batch(self, ++lastSequence, loop.clusterMillis(), SYNC_REQUEST));
    }

    private boolean tookOnlyPolls() {
        int taken = 0;
        for (int i = 0; i < awaiting.size(); i++) {
            taken += awaiting.get(i) instanceof PollHandler ? 1 : 0;
        }
        polls -= taken;
        return taken == awaiting.size();
    }

    private void attempt(Batch batch) {
        inFlight = batch;
        attempts++;
        gateway.submit(partition, batch, this);
    }

    @Override
    public void confirmed(BatchResult result) {
        if (inFlight != null && !held.isEmpty() && inFlight.commands().equals(SYNC_REQUEST)) {
            written(result).accept(true); // the partition's new owner never syncs
            return;
        }
        Batch batch = completeBatch(result);
        if (batch == null) {
            return;
        }
        if (held.isEmpty()) {
            isBarrier = false;
            deliver(result, awaiting);
        } else {
            held.add(hold(batch, result), false);
        }
        proceed();
    }

    @Override
    public Consumer<Boolean> written(BatchResult result) {
        Batch batch = completeBatch(result);
        if (batch == null) {
            return synced -> {};
        }
        HeldResults.Held waiting = hold(batch, result);
        held.add(waiting, true); // [durable before ack]
        syncDue = false;
        proceed();
        return synced -> synced(waiting, synced);
    }

    /** Ends the batch in flight and returns it, or returns null if its results must not be used. */
    private @Nullable Batch completeBatch(BatchResult result) {
        Batch batch = inFlight;
        long nowMicros = loop.monotonicMicros();
        if (closed || batch == null || !status.mayActAt(nowMicros / 1_000)) {
            return null; // [lease required to serve]: the confirmation came too late
        }
        assert result.results().size() == batch.commands().size() : "expected one result per command";
        if (held.isEmpty()) {
            silentSinceMicros = NEVER;
        }
        inFlight = null;
        long micros = nowMicros - sentAtMicros;
        events.batchConfirmed(batch.commands().size(), micros);
        int fullBatches = commands.size() / limit.commands();
        if (fullBatches > 0 && attempts == 1) { // a failover is no overload
            loop.reportBacklog(fullBatches * micros);
        }
        limit.confirmed(batch.commands().size(), commands.size() + acknowledgements.size(), micros);
        return batch;
    }

    private HeldResults.Held hold(Batch batch, BatchResult result) {
        HeldResults.Held waiting = new HeldResults.Held(batch, result, awaiting, sentAtMicros, isBarrier);
        awaiting = new ArrayList<>();
        isBarrier = false;
        return waiting;
    }

    private void synced(HeldResults.Held batch, boolean succeeded) {
        if (closed || !status.mayAct()) {
            return; // [lease required to serve]
        }
        silentSinceMicros = NEVER;
        held.synced(batch, succeeded);
        if (!succeeded) {
            events.batchRetried(BucketGateway.NOT_SYNCED);
            loop.schedule(SYNC_RETRY_MICROS, () -> {
                syncDue = held.needsAnotherSync();
                pump(false);
            });
            return;
        }
        for (HeldResults.Held next = held.poll(); next != null; next = held.poll()) {
            deliver(next.result, next.handlers);
        }
        proceed();
    }

    private void deliver(BatchResult result, List<Consumer<? super Result>> resultHandlers) {
        answering = true;
        effects.beforeResults(partition, result);
        effects.afterResults(partition, result, answer(result.results(), resultHandlers));
        answering = false;
    }

    private void proceed() {
        pump(false);
        resumePaused();
        budget.resumePaused();
    }

    /**
     * Passes each result to its handler. Returns the callbacks that wait for route propagation, or null if there are
     * none.
     */
    private @Nullable List<Runnable> answer(List<Result> results, List<Consumer<? super Result>> resultHandlers) {
        List<Runnable> live = null;
        for (int i = 0; i < results.size() && !closed; i++) {
            Consumer<? super Result> handler = resultHandlers.get(i);
            try {
                handler.accept(results.get(i));
            } catch (RuntimeException bug) {
                // Rethrown in a task of its own, so that the other commands of this lane complete.
                loop.submit(() -> {
                    throw bug;
                });
            }
            if (handler instanceof RouteWaiter routed) {
                live = live == null ? new ArrayList<>() : live;
                live.add(routed.live());
            }
        }
        resultHandlers.clear();
        return live;
    }

    @Override
    public void refused(BatchRejection refusal) {
        if (refusal == BatchRejection.SEQUENCE_GAP) {
            if (!closed) {
                status.endIncarnation("partition " + partition + " has declared this node departed");
            }
        } else {
            retry(refusal.name());
        }
    }

    @Override
    public void unknown(String cause) {
        retry(cause);
    }

    private void retry(String cause) {
        Batch batch = inFlight;
        if (closed || batch == null || !status.mayAct()) {
            return;
        }
        if (!cause.equals(BucketGateway.INTERNAL_ERROR)) {
            silentSinceMicros = NEVER;
        }
        events.batchRetried(cause);
        loop.schedule(backOffMicros(), () -> {
            if (!closed) {
                attempt(batch);
            }
        });
    }

    private long backOffMicros() {
        long tried = loop.monotonicMicros() - sentAtMicros;
        return Math.min(BACKOFF_MICROS.delay(attempts), Math.max(BACKOFF_MICROS.first(), tried / BACK_OFF_PART));
    }

    /**
     * Returns the source of back-pressure if this lane, or all of the shard's lanes together, are overloaded; otherwise
     * null.
     */
    public @Nullable BackPressureSource congestion() {
        if (commands.size() >= settings.waiting().laneCommandsMax() / 2
                || waitingBytes >= settings.waiting().laneBytesMax()) {
            return this;
        }
        return budget.isAboveHighWatermark() ? budget : null;
    }

    /** Returns whether so many commands are queued that new clients are refused. */
    public boolean isFull() {
        return commands.size() >= settings.waiting().laneCommandsMax();
    }

    @Override
    public void resumeLater(Paused connection) {
        paused.add(connection);
    }

    private void resumePaused() {
        if (paused.isEmpty()
                || commands.size() > settings.waiting().laneCommandsMax() / 4
                || waitingBytes > settings.waiting().laneBytesMax() / 2) {
            return;
        }
        List<Paused> resumed = new ArrayList<>(paused);
        paused.clear();
        resumed.forEach(Paused::resume);
    }

    /**
     * Returns whether a fault of this node blocks the lane: its batch gets no outcome, or only internal errors. A lane
     * that retries for an unavailable partition is not stuck, because that affects all nodes alike. Call it periodically.
     */
    boolean isStuck() {
        if (closed || (inFlight == null && !answering && held.isEmpty())) {
            return false;
        }
        long now = loop.monotonicMicros();
        silentSinceMicros = Math.min(silentSinceMicros, now);
        return now - silentSinceMicros >= STUCK_SECONDS * 1_000_000L;
    }

    /** Returns for how long the oldest batch has been unconfirmed, including its retries and its sync, or 0. */
    long pendingMicros(long nowMicros) {
        if (!held.isEmpty()) {
            return nowMicros - held.oldestSentAtMicros();
        }
        return closed || inFlight == null ? 0 : nowMicros - sentAtMicros;
    }

    /** Describes a stuck lane for the operator. */
    String describeStuck() {
        return "event loop " + self.shard() + " has been unable to send to partition " + partition + " for over "
                + STUCK_SECONDS + " s";
    }

    /** Returns whether nothing is queued or in flight. */
    boolean isIdle() {
        return inFlight == null && held.isEmpty() && commands.isEmpty() && acknowledgements.isEmpty();
    }

    /** Drops all commands without calling their handlers. */
    void close() {
        closed = true;
        disarm();
        commands.forEach(command -> budget.removeWaiting(command, command.sizeBytes()));
        waitingBytes = 0;
        commands.clear();
        handlers.clear();
        acknowledgements.clear();
        held.clear();
        paused.clear();
    }
}
