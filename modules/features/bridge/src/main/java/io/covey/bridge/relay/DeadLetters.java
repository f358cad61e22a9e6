package io.covey.bridge.relay;

import io.covey.bridge.runtime.BridgeEnvironment;
import io.covey.bridge.runtime.BridgeEvents;
import io.covey.bridge.runtime.BridgeLog;
import io.covey.bridge.settings.BridgeSettings;
import io.covey.bridge.settings.Credentials;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.Result;
import io.covey.bucket.deadletter.MessageLetter;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.SessionKind;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.SubAck;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the dead-letter queue of a bridge: the queue of an offline session, so it is replicated and on disk. It is
 * never evicted, so above its budget the rejected messages wait in the bridge's own queue. Owned by the event loop.
 */
public final class DeadLetters implements LocalSession.Listener {

    private static final int BATCH_MESSAGES_MAX = 64;
    private static final long RETRY_MICROS = 200_000;

    /** Only the budget limits the queue, so that it drops nothing. */
    private static final QueueLimits UNLIMITED = new QueueLimits(2_000_000_000, 1L << 50, 0);

    private final BridgeSettings settings;
    private final Credentials credentials;
    private final BridgeEnvironment environment;
    private final BridgeLog log;
    private final ArrayDeque<DeadLetter> pending = new ArrayDeque<>();
    private boolean writing;
    private boolean overBudget;

    /** Whether the session has been opened, which removes the limits that an earlier release has given it. */
    private boolean created;

    private record DeadLetter(
            Delivery delivery, int packetId, BridgeEvents.Drop reason, String detail, Runnable stored) {}

    DeadLetters(BridgeSettings settings, Credentials bridge, BridgeEnvironment environment, BridgeLog log) {
        this.settings = settings;
        this.environment = environment;
        this.log = log;
        credentials = new Credentials(
                SessionKind.BRIDGE_DEAD_LETTERS.clientId(settings.name()), bridge.userName(), bridge.password());
    }

    public String clientId() {
        return credentials.clientId();
    }

    /**
     * Stores and logs a QoS 1 or 2 message that the remote broker does not accept.
     *
     * @param stored runs later, when the message may leave the bridge's own queue
     */
    void add(Delivery delivery, int packetId, BridgeEvents.Drop reason, String detail, Runnable stored) {
        pending.add(new DeadLetter(delivery, packetId, reason, detail, stored));
        if (!writing) {
            writing = true;
            environment.loop().submit(this::write);
        }
    }

    /** Returns whether messages wait because the queue has used up its budget. */
    boolean isBlocked() {
        return overBudget && !pending.isEmpty();
    }

    /** Cancels the pending dead letters. They remain in the bridge's queue for the next connection. */
    void cancel() {
        pending.clear();
    }

    private void write() {
        if (pending.isEmpty()) {
            writing = false;
        } else if (created) {
            describe(this::enqueue);
        } else {
            new LocalSession(environment.loop(), UNLIMITED, this).open(environment.cluster(), credentials, 1);
        }
    }

    @Override
    public void opened(LocalSession session, ConnAck answer) {
        session.disconnect();
        created = true;
        write();
    }

    @Override
    public void subscribed(LocalSession session, SubAck answer) {
        throw new IllegalStateException("the dead-letter session has no subscriptions");
    }

    @Override
    public void ended(LocalSession session, String reason) {
        log.warn("bridge cannot open its dead-letter queue", 1, () -> "reason=" + reason + "; retrying");
        retry();
    }

    private void retry() {
        var unused = environment.loop().schedule(RETRY_MICROS, this::write);
    }

    private void describe(Consumer<Result.SessionDescription> next) {
        environment.command(clientId(), new Command.DescribeSession(clientId()), result -> {
            Result.SessionDescription session = sessionOf(result);
            if (session != null && session.owner() == null) {
                next.accept(session);
            } else {
                created = result == null || session != null; // an operator may have deleted the session
                retry();
            }
        });
    }

    private void enqueue(Result.SessionDescription before) {
        overBudget = environment
                .deadLetters()
                .measure(settings.name(), before.queue().bytes());
        if (overBudget) {
            retry();
            return;
        }
        List<DeadLetter> batch = pending.stream().limit(BATCH_MESSAGES_MAX).toList();
        int[] open = {batch.size()};
        boolean[] rejected = {false};
        for (DeadLetter letter : batch) {
            environment.command(clientId(), command(letter), result -> {
                if (result instanceof Result.Done) {
                    stored(letter);
                } else {
                    rejected[0] = true;
                }
                if (--open[0] == 0 && rejected[0]) {
                    retry();
                } else if (open[0] == 0) {
                    write();
                }
            });
        }
    }

    private Command command(DeadLetter letter) {
        Delivery delivery = letter.delivery;
        Message message =
                MessageLetter.forReplay(delivery.message(), delivery.message().publishedAtMillis());
        return new DeclarationCommand.AppendDeadLetter(
                clientId(),
                new MessageLetter(letter.detail, message).encode(delivery.qos(), message.expiresAtMillis()),
                DeduplicationId.ofQueuedMessage(clientId(), letter.packetId, message),
                Long.MAX_VALUE);
    }

    private static Result.@Nullable SessionDescription sessionOf(@Nullable Result result) {
        return result instanceof Result.SessionDescribed found ? found.session() : null;
    }

    private void stored(DeadLetter letter) {
        pending.removeIf(each -> each.stored == letter.stored);
        letter.stored.run();
        Message message = letter.delivery.message();
        log.countDeadLetter(letter.reason);
        log.warn(
                "bridge moved a message to its dead-letter queue",
                BridgeLog.MESSAGE_LINES,
                () -> "topic=" + BridgeLog.printable(message.topic()) + " qos="
                        + letter.delivery.qos().value()
                        + " payloadBytes=" + message.payload().length + " reason=" + BridgeLog.label(letter.reason)
                        + "; " + letter.detail + "; inspect with: covey dead-letters bridges." + settings.name()
                        + ", and resend with --replay");
    }
}
