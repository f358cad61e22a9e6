package io.covey.broker.sink;

import io.covey.broker.delivery.HintRouter;
import io.covey.broker.event.EventReports;
import io.covey.broker.lane.Lanes;
import io.covey.broker.publish.Admission;
import io.covey.broker.publish.InternalPublisher;
import io.covey.broker.publish.Publication;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.spi.DueMessageAuthorizer;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.tenant.Remainder;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.deadletter.MessageLetter;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.numbering.Issuer;
import io.covey.control.EventLoop;
import io.covey.control.NodeState;
import io.covey.protocol.Message;
import io.covey.routing.ShardAddress;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What the workers of sinks and sources need from one shard. Confined to the shard's event loop, unless a method notes otherwise.
 * Callbacks do not run once the incarnation is over.
 */
public final class SinkPort {
    private final ShardAddress self;
    private final EventLoop loop;
    private final ShardStatus status;
    private final Lanes lanes;
    private final HintRouter hints;
    private final SinkAppends sinkAppends;
    private final EventReports eventReports;
    private final NodeState state;
    private final InternalPublisher.Context publishing;
    private final Admission admission;

    /** A message to republish, and the position of its source in the sink's queue. */
    public record Republished(long position, SinkInput input) {}

    /**
     * A message, and the id by which its receivers recognize a retry.
     *
     * @param only the only queues that lack a source's message, or null for all receivers
     */
    public record Numbered(
            DeduplicationId id, SinkInput input, @Nullable Remainder only) {
        public Numbered(DeduplicationId id, SinkInput input) {
            this(id, input, null);
        }
    }

    /** Receives the outcome of {@link #republish} and {@link #publishRecords}. */
    public interface RepublishCallback {

        /** Reports, before the outcome, that no subscription or sink has taken the published message at this index. */
        default void unmatched(int index) {}

        /** Reports, before a rejection, which queues lack the source's message at this index. All others have it. */
        default void missing(int index, Remainder queues) {}

        /** Reports that all receivers have all messages. */
        void published();

        /** Reports that a quota has rejected the message after the first {@code published} ones. */
        void rejected(int published, QuotaReason reason);

        /** Reports that the message after the first {@code published} ones is invalid, so that a retry would fail too. */
        void invalid(int published, String reason);

        /** Reports that the message after the first {@code published} ones could not be validated, and needs a retry. */
        void unavailable(int published, String reason);
    }

    public SinkPort(
            ShardAddress self,
            NodeState state,
            Lanes lanes,
            HintRouter hints,
            SinkAppends sinkAppends,
            EventReports eventReports,
            InternalPublisher.Context publishing,
            Admission admission) {
        this.self = self;
        this.loop = publishing.loop();
        this.status = publishing.status();
        this.state = state;
        this.lanes = lanes;
        this.hints = hints;
        this.sinkAppends = sinkAppends;
        this.eventReports = eventReports;
        this.publishing = publishing;
        this.admission = admission;
    }

    /** Returns the shard's event loop. Thread-safe. */
    public EventLoop loop() {
        return loop;
    }

    /** Returns the number of partitions. Thread-safe. */
    public int partitions() {
        return lanes.count();
    }

    /** Sets the rules for this shard's subsequent publishes, or null for none. Thread-safe. */
    public void setRouter(@Nullable SinkRouter router) {
        sinkAppends.setRouter(router);
        eventReports.selectForSinks(router == null ? 0 : router.eventInterest());
    }

    /** Returns whether the node still holds its lease [lease required to serve]. */
    public boolean mayServe() {
        return status.mayServe();
    }

    /** Lists the sink queues of one partition. */
    public void listQueues(int partition, Consumer<List<Result.SinkQueueList.Queue>> listed) {
        lanes.poll(
                partition,
                new MaintenanceCommand.ListSinkQueues(),
                result -> listed.accept(((Result.SinkQueueList) result).queues()));
    }

    /**
     * Takes over a queue.
     *
     * @param receiveMaximum about half the number of messages that the reader gets before it acknowledges any
     */
    public SinkQueueReader open(
            Result.SinkQueueList.Queue queue, int receiveMaximum, SinkQueueReader.Listener listener) {
        SinkQueueReader reader = new SinkQueueReader(
                self, loop, hints, lanes.lane(lanes.partitionOfClient(queue.id())), queue.id(), listener);
        hints.register(queue.id(), reader);
        reader.open(queue.token(), receiveMaximum);
        return reader;
    }

    /** Appends messages to a queue atomically. The callback receives the quota that rejected them, or null. */
    public void append(
            String queue, List<Message> messages, DeduplicationId origin, Consumer<@Nullable QuotaReason> confirmed) {
        sinkAppends.append(
                lanes.partitionOfClient(queue),
                messages.stream()
                        .map(message -> new Command.AppendToSinks.Row(queue, message))
                        .toList(),
                origin,
                confirmed);
    }

    /** Authorizes the replay of a denied message with the current rules, and of an invalid one unless its user is deleted. */
    public void authorize(MessageLetter letter, Consumer<DueMessageAuthorizer.Decision> decided) {
        Consumer<DueMessageAuthorizer.Decision> onLoop = decision -> loop.submit(() -> {
            if (status.mayServe()) {
                decided.accept(decision);
            }
        });
        if (letter.subject().isEmpty()) {
            admission
                    .authorizer()
                    .checkUser(letter.clientId(), letter.identity().user(), onLoop);
        } else {
            admission.authorizer().authorizeReplay(letter.clientId(), letter.subject(), letter.message(), onLoop);
        }
    }

    /** Appends a letter to a dead-letter queue. */
    public void appendDeadLetter(DeclarationCommand.AppendDeadLetter append, Consumer<Result> confirmed) {
        lanes.lane(lanes.partitionOfClient(append.queue())).submit(append, true, confirmed);
    }

    /** Appends dead letters to their group again; see {@link DeclarationCommand.ReplayDeadLetters}. */
    public void replayToGroup(DeclarationCommand.ReplayDeadLetters replay, Consumer<Result> confirmed) {
        lanes.lane(lanes.partitionOfShared(replay.filter())).submit(replay, true, confirmed);
    }

    /** Lets a group's bucket forget a replay whose letters below the watermark have left the dead-letter queue. */
    public void finishReplay(String filter, Command.AdvanceWatermark watermark) {
        lanes.lane(lanes.partitionOfShared(filter)).submit(watermark, false, result -> {});
    }

    /**
     * Publishes messages without checking ACLs.
     *
     * @param source the identity of the queue that the positions refer to
     * @param messages at least one, in ascending order of position
     */
    public void republish(String source, List<Republished> messages, RepublishCallback callback) {
        String issuer = Issuer.REPUBLISH.source(source);
        long floor = messages.get(0).position();
        List<Numbered> numbered = messages.stream()
                .map(each -> new Numbered(new DeduplicationId(issuer, 0, each.position(), floor), each.input()))
                .toList();
        publish(
                numbered,
                callback,
                (batch, item, index) -> admission.admit(
                        MessageSource.REPUBLISH, batch, item.input().message(), source, index, item.id()),
                admission::countAccepted);
    }

    /**
     * Publishes the messages of a source in order, without checking ACLs.
     *
     * @param publisher the client id under which the source publishes
     * @param messages at least one
     */
    public void publishRecords(String publisher, List<Numbered> messages, RepublishCallback callback) {
        publish(
                messages,
                callback,
                (batch, item, index) -> {
                    Publication publication = admission.admit(
                            MessageSource.KAFKA, batch, item.input().message(), publisher, index, item.id());
                    Remainder only = item.only();
                    boolean restricted = only != null && only.partitions() == partitions();
                    publication.attach(new MissingReceivers(partitions(), restricted));
                    if (only != null && restricted) {
                        admission.restrict(publication, only);
                    }
                    return publication;
                },
                admission::countAccepted);
    }

    private void publish(
            List<Numbered> messages,
            RepublishCallback callback,
            RepublishBatch.Admit admit,
            Consumer<Publication> accepted) {
        if (state.storageFull()) {
            callback.rejected(0, QuotaReason.STORAGE);
        } else {
            new RepublishBatch(publishing, messages, callback, accepted).start(admit);
        }
    }

    /** Publishes messages of one publisher from a tenant's deferred queue, in order. */
    public void publishDeferred(
            String publisher, @Nullable Remainder only, List<Numbered> messages, RepublishCallback callback) {
        publish(
                messages,
                callback,
                (batch, item, index) -> admission.admitDeferred(
                        batch, item.input().message(), publisher, index, item.id(), only, publishing.nowMillis()),
                counted -> {}); // before it was deferred
    }
}
