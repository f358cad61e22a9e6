package io.covey.deadletter;

import io.covey.broker.publish.SinkInput;
import io.covey.broker.sink.SinkPort;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.Result;
import io.covey.bucket.deadletter.MessageLetter;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.numbering.Issuer;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * Publishes invalid messages through the current validations, one at a time and exactly once. Those that are still invalid
 * go to the end of the queue. Confined to the event loop of its port.
 */
final class InvalidReplay extends SinkQueueReplay implements SinkPort.RepublishCallback {
    private static final int RECEIVE_MAXIMUM = 16;

    private String source = "";

    InvalidReplay(long max, SinkPort port) {
        super(port, DeadLetterQueueId.INVALID_MESSAGES, max, RECEIVE_MAXIMUM);
    }

    @Override
    public void opened(long incarnation, long epoch) {
        source = listing().id() + "/" + listing().token() + "/" + incarnation;
    }

    private MessageLetter first() {
        return Objects.requireNonNull(MessageLetter.decode(letters.element().message()));
    }

    @Override
    protected void replay(int count) {
        MessageLetter letter = first();
        long nowMillis = port.loop().clusterMillis();
        if (letter.message().isExpired(nowMillis)) { // [MQTT-3.3.2-5]
            expired++;
            published();
            return;
        }
        SinkInput input = new SinkInput(
                MessageLetter.forReplay(letter.message(), nowMillis),
                letter.clientId(),
                letter.identity(),
                letter.peerAddress(),
                List.of(),
                letter.sparkplugMetrics());
        port.republish(
                source, List.of(new SinkPort.Republished(letters.element().sequence(), input)), this);
    }

    @Override
    public void published() {
        acknowledge(1, "");
    }

    @Override
    public void invalid(int published, String reason) {
        MessageLetter old = first();
        Message again = new MessageLetter(
                        reason,
                        old.message(),
                        old.clientId(),
                        old.identity(),
                        old.peerAddress(),
                        old.sparkplugMetrics())
                .encode(QoS.AT_LEAST_ONCE, Message.NEVER);
        long sequence = letters.element().sequence();
        DeduplicationId origin = new DeduplicationId(Issuer.QUEUE.source(source), 0, sequence, sequence);
        port.appendDeadLetter(
                new DeclarationCommand.AppendDeadLetter(listing().id(), again, origin, Long.MAX_VALUE), result -> {
                    if (result instanceof Result.QuotaExceeded exceeded) {
                        rejected(0, exceeded.quotaReason());
                    } else {
                        failed++;
                        published();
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
