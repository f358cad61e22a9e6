package io.covey.broker.operator;

import io.covey.broker.delivery.HintRouter;
import io.covey.broker.operator.QueueMove.Outcome;
import io.covey.broker.runtime.ShardLimits;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.Result.SessionDescription;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.QueueEntry;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Replaces {@link QueueMove} before {@code FormatVersion.OUTBOX_MOVES}. It copies a chunk, and removes it only after the
 * target has it, so a node failure loses nothing but may leave one chunk in both queues. Confined to the shard's event
 * loop.
 */
final class Format13Move {
    /** The maximum number of messages in a chunk. */
    private static final int PART_MAX = 200;

    /** The retry limit for a chunk. A retry is needed when the target client connects during the move. */
    private static final int ATTEMPTS_MAX = 20;

    private static final String TIMED_OUT = "a partition did not respond in time";
    private static final int[] NO_IDS = {};

    private final ClientSearch clients;
    private final ShardLimits limits;
    private final HintRouter hints;
    private final String from;
    private final String to;
    private final int max;
    private final Consumer<Outcome> done;
    private int moved;
    private int left = -1;
    private int tries;

    Format13Move(
            ClientSearch clients,
            ShardLimits limits,
            HintRouter hints,
            String from,
            String to,
            int max,
            Consumer<Outcome> done) {
        this.clients = clients;
        this.limits = limits;
        this.hints = hints;
        this.from = from;
        this.to = to;
        this.max = max;
        this.done = done;
    }

    void begin() {
        run(to, new Command.DescribeSession(to), result -> {
            SessionDescription target = ((Result.SessionDescribed) result).session();
            if (target == null) {
                report("no session exists for client id '" + to + "'");
            } else {
                read(target);
            }
        });
    }

    private void read(SessionDescription target) {
        int free = limits.queueLimits().messagesMax() - target.queue().messages();
        if (free <= 0 || target.queue().bytes() >= limits.queueLimits().bytesMax()) {
            reportFull();
            return;
        }
        run(from, new MaintenanceCommand.ReadQueue(from, true, Math.min(PART_MAX, free)), result -> {
            Result.QueueContents queue = (Result.QueueContents) result;
            left = left < 0 ? Math.min(max, queue.messages()) : left; // later arrivals are not moved
            if (!queue.present()) {
                report("no session exists for client id '" + from + "'");
            } else if (left <= 0 || queue.first().isEmpty()) {
                report("");
            } else if (queue.first().get(0).qos() == QoS.AT_MOST_ONCE) { // EnqueueRetained cannot carry it
                report("the next message of '" + from + "' has QoS 0; moving it needs format version "
                        + FormatVersion.OUTBOX_MOVES);
            } else {
                append(target, fitting(queue.first(), target));
            }
        });
    }

    /** Returns as many of these messages as fit the byte limit of the target's queue, up to one at QoS 0. */
    private List<QueueEntry> fitting(List<QueueEntry> entries, SessionDescription target) {
        long free = limits.queueLimits().bytesMax() - target.queue().bytes();
        List<QueueEntry> fitting = new ArrayList<>();
        for (QueueEntry entry : entries) {
            free -= entry.message().sizeBytes() + Command.BYTES;
            if (free < 0 || fitting.size() == left || entry.qos() == QoS.AT_MOST_ONCE) {
                break;
            }
            fitting.add(entry);
        }
        return fitting;
    }

    private void append(SessionDescription target, List<QueueEntry> entries) {
        if (entries.isEmpty()) {
            reportFull();
            return;
        }
        List<Command.EnqueueRetained.Item> items = entries.stream()
                .map(entry -> new Command.EnqueueRetained.Item(
                        inTarget(entry.message()), entry.qos(), entry.delivery().retain(), NO_IDS))
                .toList();
        run(to, new Command.EnqueueRetained(to, target.epoch(), items), result -> {
            if (result instanceof Result.Dispatched handed) {
                tries = 0;
                send(target, handed);
                check(target, entries);
            } else if (++tries < ATTEMPTS_MAX && !isTransient(target)) {
                begin(); // the client has connected meanwhile
            } else {
                report("the session of '" + to + "' is not persistent, so it has no queue");
            }
        });
    }

    /** Gives a message the prefix of the tenant that adopts its session. */
    private Message inTarget(Message message) {
        return Namespace.isScoped(from) ? message : Namespace.containing(to).message(message);
    }

    private static boolean isTransient(SessionDescription session) {
        return session.owner() != null && session.expirySeconds() == 0;
    }

    /** Forwards the messages that the bucket has handed out to the target's connection. */
    private void send(SessionDescription target, Result.Dispatched handed) {
        ShardAddress owner = target.owner();
        if (owner == null) {
            return;
        }
        for (QueueEntry entry : handed.entries()) {
            hints.appended(
                    entry.message(),
                    List.of(new Result.Recipient(
                            owner,
                            to,
                            target.epoch(),
                            entry.sequence(),
                            entry.qos(),
                            entry.delivery().retain(),
                            entry.delivery().subscriptionIds())));
        }
    }

    /**
     * Removes the chunk from the source, unless the target's queue has dropped messages, which may include part of the
     * chunk.
     */
    private void check(SessionDescription before, List<QueueEntry> entries) {
        run(to, new Command.DescribeSession(to), result -> {
            SessionDescription target = ((Result.SessionDescribed) result).session();
            if (target == null) {
                report("the session of '" + to + "' was deleted or has expired");
            } else if (target.queue().droppedByLimit() > before.queue().droppedByLimit()) {
                reportFull();
            } else {
                remove(target, entries);
            }
        });
    }

    private void remove(SessionDescription target, List<QueueEntry> entries) {
        List<Long> fingerprints = entries.stream()
                .map(entry -> MaintenanceCommand.PurgeQueue.fingerprint(entry.message()))
                .toList();
        run(from, new MaintenanceCommand.PurgeQueue(from, fingerprints), removed -> {
            moved += entries.size();
            left -= entries.size();
            read(target);
        });
    }

    private void run(String clientId, Command command, Consumer<Result> next) {
        clients.command(clientId, command, (@Nullable Result result) -> {
            if (result == null) {
                report(TIMED_OUT);
            } else {
                next.accept(result);
            }
        });
    }

    private void reportFull() {
        report("the queue of '" + to + "' is full");
    }

    private void report(String failure) {
        done.accept(new Outcome(moved, failure));
    }
}
