package io.covey.deadletter;

import io.covey.broker.publish.InvalidMessage;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.sink.SinkPort;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.numbering.Issuer;
import io.covey.protocol.Message;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;

/**
 * Publishes a validation's dead letters through the current validations, one at a time and exactly once. Those that are
 * still invalid go to the end of the queue. Confined to the event loop of its port.
 */
final class ValidationReplay extends SinkQueueReplay implements SinkPort.RepublishCallback {
    private static final int RECEIVE_MAXIMUM = 16;

    private final ArrayDeque<Letter> letters = new ArrayDeque<>();
    private String source = "";
    private boolean awaiting;

    private record Letter(long sequence, SinkInput input) {}

    ValidationReplay(String validation, long max, SinkPort port) {
        super(port, InvalidMessage.queueOf(validation), max);
    }

    @Override
    public void opened(long incarnation, long epoch) {
        source = listing().id() + "/" + listing().token() + "/" + incarnation;
    }

    @Override
    public void received(long sequence, Message message) {
        letters.add(new Letter(sequence, InvalidMessage.decode(message).input()));
        if (awaiting) {
            awaiting = false;
            port.loop().atEndOfTurn(() -> move(1));
        }
    }

    @Override
    protected void move(long remaining) {
        awaiting = letters.isEmpty();
        if (open(RECEIVE_MAXIMUM)) {
            fetchLater();
        } else if (!awaiting && !result().isDone()) {
            replay(letters.element());
        }
    }

    private void replay(Letter letter) {
        Message old = letter.input.message();
        if (old.isExpired(port.loop().clusterMillis())) {
            expired++;
            published();
            return;
        }
        // Without RETAIN, an old message cannot replace a newer one.
        Message message = new Message(
                old.topic(),
                old.payload(),
                old.qos(),
                false,
                old.properties(),
                port.loop().clusterMillis(),
                old.expiresAtMillis());
        port.republish(source, List.of(new SinkPort.Republished(letter.sequence, letter.input.with(message))), this);
    }

    @Override
    public void published() {
        if (!result().isDone()) {
            long sequence = letters.remove().sequence;
            reader().acknowledge(sequence, sequence);
            port.loop().submit(() -> moved(1, ""));
        }
    }

    @Override
    public void invalid(int published, String reason) {
        Letter letter = letters.element();
        port.append(
                listing().id(),
                List.of(new InvalidMessage(reason, letter.input).encode()),
                new DeduplicationId(Issuer.QUEUE.source(source), 0, letter.sequence, letter.sequence),
                rejection -> {
                    if (rejection == null) {
                        failed++;
                        published();
                    } else {
                        rejected(0, rejection);
                    }
                });
    }

    @Override
    public void rejected(int published, QuotaReason reason) {
        fail("a quota has rejected a message: " + reason.name().toLowerCase(Locale.ROOT));
    }

    @Override
    public void unavailable(int published, String reason) {
        fail(reason);
    }
}
