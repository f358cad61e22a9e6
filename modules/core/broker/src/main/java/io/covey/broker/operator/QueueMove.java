package io.covey.broker.operator;

import io.covey.broker.delivery.MoveDelivery;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.Result.SessionDescription;
import io.covey.bucket.deadletter.MessageLetter;
import io.covey.bucket.model.SessionKind;
import io.covey.control.EventLoop;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Moves one session's queued messages to the end of another session's queue, in steps. Each step is an entry in the
 * source's outbox, which any node can complete, so retried and concurrent moves append each message once
 * [exactly once]. Confined to the shard's event loop.
 */
public final class QueueMove {
    /** The maximum number of messages in a step. */
    private static final int STEP_MAX = 200;

    private static final String TIMED_OUT = "a partition did not respond in time";

    private final EventLoop loop;
    private final ClientSearch clients;
    private final MoveDelivery delivery;
    private final MaintenanceCommand.StartMove request;
    private final Consumer<Outcome> done;
    private int stepMax = STEP_MAX;
    private int moved;
    private int wanted;
    private boolean reported;

    /**
     * The result of a move.
     *
     * @param messages how many were moved. After a timeout, one more step may complete
     * @param failure why the rest were not, or the empty string
     */
    public record Outcome(int messages, String failure) {}

    /** @param request the whole move, which is split into commands of one step each */
    QueueMove(
            EventLoop loop,
            ClientSearch clients,
            MoveDelivery delivery,
            MaintenanceCommand.StartMove request,
            Consumer<Outcome> done) {
        this.loop = loop;
        this.clients = clients;
        this.delivery = delivery;
        this.request = request;
        this.done = done;
        this.wanted = request.max();
    }

    void begin() {
        if (SessionKind.isWithheld(request.to())) {
            report("messages cannot be moved to withheld ones; name a client as the target");
            return;
        }
        if (MessageLetter.hasPublishers(request.from())) {
            report("invalid and denied messages cannot be moved; replay them with covey dead-letters");
            return;
        }
        describeTarget(target -> {
            if (target == null) {
                report("no session exists for client id '" + request.to() + "'");
            } else {
                startStep();
            }
        });
    }

    private void startStep() {
        if (moved >= wanted) {
            report("");
            return;
        }
        int max = Math.min(stepMax, wanted - moved);
        send(
                request.from(),
                new MaintenanceCommand.StartMove(request.from(), request.to(), max, request.withInFlight()),
                result -> {
                    if (result instanceof Result.MoveStarted step) {
                        started(step);
                    } else {
                        report(
                                "the withheld messages are being checked against a changed ACL; retry when their client has connected and finished that");
                    }
                });
    }

    private void started(Result.MoveStarted step) {
        OutboxEntry entry = step.entry();
        if (entry == null) {
            report(step.present() ? "" : "no session exists for client id '" + request.from() + "'");
        } else if (step.resumed()) {
            deliver(entry, status -> startStep()); // its messages count for the move that took them
        } else {
            wanted = Math.min(wanted, moved + step.messages()); // later arrivals are not moved
            int messages =
                    ((OutboxEffect.MoveMessages) entry.effect()).entries().size();
            deliver(entry, status -> finished(status, messages));
        }
    }

    private void deliver(OutboxEntry entry, Consumer<MoveDelivery.Status> next) {
        EventLoop.Cancellable timeout = loop.schedule(2_000L * ClientSearch.MILLIS_MAX, () -> report(TIMED_OUT));
        delivery.deliver(entry, status -> {
            timeout.cancel();
            if (!reported) {
                next.accept(status);
            }
        });
    }

    private void finished(MoveDelivery.Status status, int messages) {
        if (status == MoveDelivery.Status.APPENDED) {
            moved += messages;
            startStep();
        } else if (status == MoveDelivery.Status.NO_QUEUE) {
            describeTarget(target -> report("the session of '" + request.to() + "' "
                    + (target == null ? "was deleted or has expired" : "is not persistent, so it has no queue")));
        } else if (status == MoveDelivery.Status.UNKNOWN) {
            report("another attempt has finished a step, so up to " + messages + " more messages may have moved");
        } else if (messages > 1) {
            stepMax = messages / 2; // the target appends all messages of a step or none
            startStep();
        } else {
            report("the queue of '" + request.to() + "' is full");
        }
    }

    private void describeTarget(Consumer<@Nullable SessionDescription> next) {
        send(
                request.to(),
                new Command.DescribeSession(request.to()),
                result -> next.accept(((Result.SessionDescribed) result).session()));
    }

    private void send(String clientId, Command command, Consumer<Result> next) {
        clients.command(clientId, command, (@Nullable Result result) -> {
            if (result == null) {
                report(TIMED_OUT);
            } else {
                next.accept(result);
            }
        });
    }

    private void report(String failure) {
        reported = true;
        done.accept(new Outcome(moved, failure));
    }
}
