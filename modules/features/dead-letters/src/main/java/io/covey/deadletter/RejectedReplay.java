package io.covey.deadletter;

import io.covey.broker.publish.SinkInput;
import io.covey.broker.sink.SinkPort;
import io.covey.broker.spi.DueMessageAuthorizer;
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
 * Publishes invalid or denied messages through the current validations, one at a time and exactly once. A denied one is
 * first authorized as its publisher, and an invalid one is rejected while its user's deletion is incomplete. Those that
 * are still rejected go to the end of the queue. Confined to the event loop of its port.
 */
final class RejectedReplay extends SinkQueueReplay implements SinkPort.RepublishCallback {
    private static final int RECEIVE_MAXIMUM = 16;

    /** The time of a message comes from another node, so one without a delay may be slightly ahead. */
    private static final int CLOCK_SKEW_MILLIS = 500;

    private final boolean authorizes;
    private String source = "";

    RejectedReplay(DeadLetterQueueId queue, long max, SinkPort port) {
        super(port, queue, max, RECEIVE_MAXIMUM);
        this.authorizes = queue.owner() == DeadLetterQueueId.Owner.DENIED;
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
        } else if (!authorizes && letter.identity().user().isEmpty()) {
            publish(letter);
        } else if (authorizes && letter.message().publishedAtMillis() > nowMillis + CLOCK_SKEW_MILLIS) {
            invalid(0, "the delayed message is not due yet");
        } else {
            port.authorize(letter, decision -> decided(letter, decision));
        }
    }

    private void decided(MessageLetter letter, DueMessageAuthorizer.Decision decision) {
        if (isDone()) {
            return;
        }
        switch (decision) {
            case ALLOWED -> publish(letter);
            case DENIED ->
                invalid(
                        0,
                        authorizes
                                ? "its publisher was still not authorized at the last replay"
                                : "its user has been deleted");
            case UNAVAILABLE -> fail("the user or its rules could not be loaded");
        }
    }

    private void publish(MessageLetter letter) {
        SinkInput input = new SinkInput(
                MessageLetter.forReplay(letter.message(), port.loop().clusterMillis()),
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
        Message again = first().withReason(reason).encode(QoS.AT_LEAST_ONCE, Message.NEVER);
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
