package io.covey.testkit.scenario;

import io.covey.broker.link.ShardMessage;
import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchResult;
import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.SpilledEntry;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.loan.LoanReport;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.numbering.Issuer;
import io.covey.control.ControlMessage;
import io.covey.control.NodeLink;
import io.covey.control.NodeMessage;
import io.covey.control.NodeState;
import io.covey.control.SteadyClock;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.protocol.topic.EventTopics;
import io.covey.routing.ShardAddress;
import io.covey.testkit.time.SimulatedProcess;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Injects a run's deliberate bug at the interfaces of the core. Does nothing for {@link Tampering#NONE}. */
public final class BugInjector {
    private static final long STALL_FROM_MILLIS = 30_000;

    private final Tampering tampering;
    private final BiConsumer<ShardAddress, NodeMessage> inject;
    private final Map<String, Message> lateRetained = new HashMap<>();
    private final Map<String, Long> epochs = new HashMap<>();
    private SimulationAddOn addOn = SimulationAddOn.NONE;
    private long handedOver;
    private long losesUntilMillis;

    /** @param inject delivers forged messages to a shard */
    public BugInjector(Tampering tampering, BiConsumer<ShardAddress, NodeMessage> inject) {
        this.tampering = tampering;
        this.inject = inject;
    }

    /** Lets an add-on inject its own bugs. */
    public void use(SimulationAddOn other) {
        addOn = other;
    }

    Tampering tampering() {
        return tampering;
    }

    /**
     * Returns a possibly altered inter-node message, or null to drop it.
     *
     * @param seen the incarnations that the receiver considers members
     */
    public @Nullable NodeMessage message(ShardAddress target, NodeMessage message, List<Long> seen) {
        if (tampering == Tampering.BACKUP_SKIPPED && message instanceof ControlMessage.LeaseRequest request) {
            return new ControlMessage.LeaseRequest(request.from(), request.round(), request.term(), seen);
        }
        if (tampering == Tampering.TAKEOVER_WITHOUT_KICK && message instanceof ShardMessage.TakeoverRequest kick) {
            inject.accept(kick.replyTo(), new ShardMessage.TakeoverResponse(kick.clientId(), kick.epoch(), 0));
            return null;
        }
        if (tampering == Tampering.ROUTES_CONFIRMED_UNSEEN
                && message instanceof ControlMessage.RouteBatch batch
                && batch.number() % 2 == 0) {
            NodeMessage confirm = new ControlMessage.RouteConfirm(target.node(), batch.number(), true, List.of());
            inject.accept(new ShardAddress(batch.from(), NodeLink.CONTROL), confirm);
            return null;
        }
        if (tampering == Tampering.CHANNEL_BATCH_LOST
                && message instanceof ShardMessage.Publishes batch
                && batch.sequence() % 50 == 0) {
            return new ShardMessage.Publishes(batch.from(), batch.sequence(), List.of());
        }
        if (tampering == Tampering.HINT_FOR_ANOTHER_EPOCH && message instanceof ShardMessage.Hints sent) {
            return forNewestEpochs(sent);
        }
        return message;
    }

    private NodeMessage forNewestEpochs(ShardMessage.Hints sent) {
        List<ShardMessage.Hints.Hint> moved = new ArrayList<>();
        for (ShardMessage.Hints.Hint hint : sent.hints()) {
            List<Result.Recipient> recipients = new ArrayList<>();
            for (Result.Recipient to : hint.recipients()) {
                // The forged hint also arrives before the real one.
                long sequence = Math.max(1, to.sequence() - 1);
                long epoch = epochs.getOrDefault(to.clientId(), to.epoch());
                recipients.add(new Result.Recipient(
                        to.shard(), to.clientId(), epoch, sequence, to.qos(), to.retain(), to.subscriptionIds()));
            }
            moved.add(new ShardMessage.Hints.Hint(hint.message(), recipients));
        }
        return new ShardMessage.Hints(moved);
    }

    /** Returns a possibly altered packet of a group member, or null to drop it. */
    public @Nullable ControlPacket fromMember(String clientId, ControlPacket packet, long nowMillis) {
        if (tampering == Tampering.GROUP_STALLED && nowMillis > STALL_FROM_MILLIS && packet instanceof PubAck) {
            return null;
        }
        if (tampering == Tampering.MEMBER_STARVED
                && clientId.equals("kept1")
                && packet instanceof Subscribe subscribe) {
            SubscriptionRequest other = new SubscriptionRequest("unused", QoS.AT_LEAST_ONCE, false, false, 0);
            return new Subscribe(subscribe.packetId(), subscribe.properties(), List.of(other));
        }
        return packet;
    }

    /** Returns the term under which a node may change buckets. */
    public long bucketTerm(NodeState state, long monotonicMillis, long departureView) {
        if (tampering == Tampering.BACKUP_SKIPPED) {
            return state.holdsLease(monotonicMillis) ? ApplyContext.STANDALONE_TERM : ApplyContext.NO_TERM;
        }
        long term = state.bucketTerm(monotonicMillis, departureView);
        boolean constant = tampering == Tampering.TERM_CONSTANT || tampering == Tampering.GENERATION_NOT_RAISED;
        return constant && term != ApplyContext.NO_TERM ? ApplyContext.STANDALONE_TERM : term;
    }

    /** Returns the node that a bucket records as its owner. */
    public long owner(long self, long ownerBefore) {
        return tampering == Tampering.GENERATION_NOT_RAISED && ownerBefore != 0 ? ownerBefore : self;
    }

    /** Returns whether a backup timeout counts as a confirmation. */
    public boolean silenceConfirms() {
        return tampering == Tampering.SILENCE_IS_CONFIRMATION;
    }

    public boolean replicasPresent(boolean present) {
        return present || tampering == Tampering.BACKUP_SKIPPED;
    }

    public List<Long> awaited(List<Long> backups) {
        return tampering == Tampering.CONFIRMED_BEFORE_BACKUP ? List.of() : backups;
    }

    public long monotonicMillis(SimulatedProcess process, long nowMillis) {
        return tampering == Tampering.CLOCK_STOPS_WHILE_FROZEN ? process.unfrozenMillis(nowMillis) : nowMillis;
    }

    /** Returns a node's cluster time. */
    public long clusterMillis(SteadyClock clock, long wallMillis) {
        return tampering == Tampering.WALL_CLOCK_FOLLOWED ? wallMillis : clock.millis();
    }

    /** Returns whether a replica counts as having all its chunks. */
    public boolean hasChunks(boolean complete) {
        return complete || tampering == Tampering.REPLICA_WITHOUT_CHUNKS;
    }

    /** Returns the batch number up to which a replica's garbage may be deleted. */
    public long confirmedNumber(Bucket replica) {
        return tampering == Tampering.GARBAGE_DELETED_EARLY ? replica.version().number() : replica.confirmedNumber();
    }

    /** Returns the possibly altered parts of a load. */
    public List<QueuePart> loaded(List<QueuePart> parts) {
        return tampering == Tampering.LOAD_SKIPS_MESSAGE
                ? parts.stream().map(BugInjector::withoutFirst).toList()
                : parts;
    }

    private static QueuePart withoutFirst(QueuePart part) {
        if (part.kept().size() < 2) {
            return part;
        }
        List<QueuePart.Drop> drops = new ArrayList<>(part.drops());
        drops.add(new QueuePart.Drop(QueuePart.Reason.MESSAGE_EXPIRED, 0, "", 1));
        List<SpilledEntry> kept = part.kept().subList(1, part.kept().size());
        return new QueuePart(
                part.queue(), part.run(), part.from(), drops, kept, part.size(), part.next(), part.rewrite());
    }

    /** Returns the possibly altered parts of a load that is submitted for the second time. */
    public List<QueuePart> loadedAgain(List<QueuePart> parts) {
        return tampering == Tampering.STALE_LOAD_APPLIED
                ? parts.stream().map(BugInjector::atNewFront).toList()
                : parts;
    }

    private static QueuePart atNewFront(QueuePart part) {
        long from = part.from() + part.messages();
        return new QueuePart(
                part.queue(), part.run(), from, part.drops(), part.kept(), part.size(), part.next(), part.rewrite());
    }

    public Batch batch(Batch batch) {
        List<Command> commands = new ArrayList<>();
        for (Command command : batch.commands()) {
            commands.add(addOn.tamper(command(command, batch.sender())));
        }
        if (tampering == Tampering.GROUP_LOSS_AT_FAILOVER) {
            commands.replaceAll(command -> lostAtFailover(command, batch.timeMillis()));
        }
        if (tampering == Tampering.DEPARTURE_WITHOUT_EVENTS
                && commands.get(0) instanceof EventCommand.RecordEvents
                && commands.stream().anyMatch(Command.NodeDeparted.class::isInstance)) {
            commands.set(0, new EventCommand.RecordEvents(0, ""));
        }
        return new Batch(batch.sender(), batch.sequence(), batch.timeMillis(), commands);
    }

    private Command lostAtFailover(Command command, long nowMillis) {
        if (command instanceof Command.NodeDeparted) {
            losesUntilMillis = nowMillis + 2_000;
        }
        if (nowMillis < losesUntilMillis
                && command instanceof Command.Append append
                && append.message().qos() == QoS.AT_LEAST_ONCE) {
            List<String> others = append.shared().stream()
                    .filter(filter -> !filter.startsWith("$share/connections/"))
                    .toList();
            return new Command.Append(append.message(), append.publisher(), append.origin(), others);
        }
        return command;
    }

    private Command command(Command command, ShardAddress sender) {
        if (command instanceof Command.Append append
                && (tampering == Tampering.DEDUPLICATION_LOST
                        || tampering == Tampering.EVENT_PUBLISHED_AGAIN
                                && EventTopics.isEvent(append.message().topic()))) {
            return new Command.Append(append.message(), append.publisher(), null, append.shared());
        }
        if (tampering == Tampering.DEDUPLICATION_LOST_AT_TAKEOVER
                && command instanceof Command.Append append
                && append.origin() != null) {
            DeduplicationId origin = append.origin();
            DeduplicationId byShard = new DeduplicationId(
                    origin.source() + sender, origin.incarnation(), origin.number(), origin.floor());
            return new Command.Append(append.message(), append.publisher(), byShard, append.shared());
        }
        if (tampering == Tampering.WILL_PUBLISHED_AGAIN || tampering == Tampering.RETAINED_LATE) {
            return outboxOrRetained(command);
        }
        if ((tampering == Tampering.GIVEN_BACK_NEVER || tampering == Tampering.SKIPPED_LOAN_LOCKS)
                && command instanceof GroupCommand.Settle settle) {
            return new GroupCommand.Settle(
                    settle.queue(),
                    settle.shard(),
                    settle.reports().stream().map(this::report).toList());
        }
        if (command instanceof SharedCommand shared) {
            return shared(shared);
        }
        if (tampering == Tampering.WILL_KEPT_AT_DISCONNECT && command instanceof Command.CloseSession close) {
            return new Command.CloseSession(
                    close.clientId(), close.epoch(), close.expirySeconds(), true, close.lastSentSequence());
        }
        return staleEpoch(command);
    }

    /** Returns how much of the delivery budget the owner takes as held by stalled consumers. */
    public long stalledBytes(long actual) {
        return tampering == Tampering.STALLED_CONSUMERS_COUNTED ? 0 : actual;
    }

    /** Reports all messages of a closed connection as completed, or none as overdue. */
    private LoanReport report(LoanReport report) {
        long[] completed = tampering == Tampering.GIVEN_BACK_NEVER && report.has(LoanReport.CLOSED)
                ? LongStream.range(1, report.received()).toArray()
                : report.completed();
        return new LoanReport(
                report.feed(),
                report.window(),
                report.flags(),
                report.received(),
                completed,
                report.begun(),
                report.transferred(),
                tampering == Tampering.SKIPPED_LOAN_LOCKS ? new long[0] : report.overdue(),
                report.recall());
    }

    private Command shared(SharedCommand command) {
        if (tampering == Tampering.HANDED_OVER_AGAIN && command instanceof SharedCommand.TransferToSession over) {
            DeduplicationId origin = over.origin();
            DeduplicationId fresh = new DeduplicationId(origin.source() + ++handedOver, origin.incarnation(), 1, 1);
            return new SharedCommand.TransferToSession(
                    over.filter(), over.clientId(), over.incarnation(), over.message(), fresh, over.orderedEpoch());
        }
        if (tampering == Tampering.GIVEN_BACK_NEVER && command instanceof SharedCommand.ReturnToGroup back) {
            return new SharedCommand.ReturnToGroup(
                    back.filter(), back.clientId(), back.incarnation(), List.of(), back.left(), back.origin());
        }
        return command;
    }

    private Command staleEpoch(Command command) {
        if (tampering == Tampering.STALE_EPOCH_ACCEPTED && command instanceof Command.Acknowledge acknowledge) {
            return new Command.Acknowledge(
                    acknowledge.clientId(),
                    epochs.getOrDefault(acknowledge.clientId(), acknowledge.epoch()),
                    acknowledge.released(),
                    acknowledge.received());
        }
        if (tampering == Tampering.STALE_EPOCH_ACCEPTED && command instanceof Command.CloseSession close) {
            return new Command.CloseSession(
                    close.clientId(),
                    epochs.getOrDefault(close.clientId(), close.epoch()),
                    close.expirySeconds(),
                    close.publishWill(),
                    close.lastSentSequence());
        }
        return command;
    }

    private Command outboxOrRetained(Command command) {
        if (tampering == Tampering.RETAINED_LATE) {
            if (command instanceof Command.StoreRetained retain) {
                Message before = lateRetained.put(retain.message().topic(), retain.message());
                return before == null ? command : new Command.StoreRetained(before, retain.origin());
            }
            return command;
        }
        if (command instanceof Command.FinishOutbox) {
            return new Command.FinishOutbox(new long[0]);
        }
        if (command instanceof Command.Append append && append.origin() != null) {
            boolean will = DeduplicationId.issuerOf(append.origin()) == Issuer.OUTBOX;
            return will ? new Command.Append(append.message(), append.publisher(), null, append.shared()) : command;
        }
        return command;
    }

    /** Returns a possibly altered batch result for the sender. */
    public BatchResult result(BatchResult result) {
        List<Result> results = result.results().stream().map(this::result).toList();
        boolean omitted =
                tampering == Tampering.WILL_UNTOLD && results.stream().anyMatch(Result.SessionOpened.class::isInstance);
        List<OutboxEntry> outbox = result.outbox();
        return new BatchResult(
                results,
                result.routes(),
                omitted
                        ? outbox.stream()
                                .filter(entry -> !(entry.effect() instanceof OutboxEffect.PublishWill))
                                .toList()
                        : outbox,
                result.loans());
    }

    private Result result(Result result) {
        if (tampering == Tampering.PACKET_ID_REUSED && result instanceof Result.SessionOpened opened) {
            return withEntriesMovedUp(opened);
        } else if (tampering == Tampering.REFUSAL_IGNORED && result instanceof Result.Appended appended) {
            return new Result.Appended(appended.recipients(), appended.matched(), appended.dropped(), null);
        } else if (tampering == Tampering.RETAINED_UNKNOWN && result instanceof Result.RetainedPages found) {
            return new Result.RetainedPages(
                    found.pages().stream().map(BugInjector::publishedLater).toList());
        }
        return result;
    }

    private static Result.RetainedPage publishedLater(Result.RetainedPage page) {
        List<Message> messages =
                page.messages().stream().map(BugInjector::publishedLater).toList();
        return new Result.RetainedPage(messages, page.more(), page.after());
    }

    private static Message publishedLater(Message message) {
        return new Message(
                message.topic(),
                message.payload(),
                message.qos(),
                message.retain(),
                message.properties(),
                message.publishedAtMillis() + 1,
                message.expiresAtMillis());
    }

    /**
     * Shifts each queue entry to its predecessor's sequence number, which reuses Packet Identifiers that the client may
     * still hold.
     */
    private static Result.SessionOpened withEntriesMovedUp(Result.SessionOpened opened) {
        List<QueueEntry> moved = new ArrayList<>();
        for (int i = 1; i < opened.entries().size(); i++) {
            QueueEntry entry = opened.entries().get(i);
            moved.add(new QueueEntry(
                    opened.entries().get(i - 1).sequence(), entry.delivery(), entry.state(), entry.dup()));
        }
        return new Result.SessionOpened(
                opened.epoch(),
                opened.incarnation(),
                opened.sessionPresent(),
                opened.predecessors(),
                opened.entries().isEmpty() ? opened.entries() : moved,
                opened.nextSequence(),
                opened.received(),
                opened.subscriptions(),
                opened.shares(),
                opened.parkedBelow(),
                opened.withheld(),
                opened.cursors(),
                opened.staleIdsFrom());
    }

    public void applied(Batch batch, BatchResult result) {
        for (int i = 0; i < result.results().size(); i++) {
            if (result.results().get(i) instanceof Result.SessionOpened opened
                    && batch.commands().get(i) instanceof Command.OpenSession open) {
                epochs.merge(open.clientId(), opened.epoch(), Math::max);
            }
        }
        if (tampering == Tampering.HINT_BEFORE_CONFIRMATION) {
            hintEarly(batch, result);
        }
    }

    private void hintEarly(Batch batch, BatchResult result) {
        for (int i = 0; i < result.results().size(); i++) {
            if (result.results().get(i) instanceof Result.Appended appended
                    && batch.commands().get(i) instanceof Command.Append append) {
                for (Result.Recipient recipient : appended.recipients()) {
                    inject.accept(recipient.shard(), hint(append, recipient));
                }
            }
        }
    }

    private static NodeMessage hint(Command.Append append, Result.Recipient recipient) {
        return new ShardMessage.Hints(List.of(new ShardMessage.Hints.Hint(append.message(), List.of(recipient))));
    }
}
