package io.covey.broker;

import io.covey.broker.delayed.DelayedPublisher;
import io.covey.broker.delivery.HintRouter;
import io.covey.broker.delivery.MoveDelivery;
import io.covey.broker.delivery.UnfinishedFlowMonitor;
import io.covey.broker.event.EventPublisher;
import io.covey.broker.lane.Lane;
import io.covey.broker.lane.Lanes;
import io.covey.broker.tenant.LocalTenant;
import io.covey.broker.tenant.ShardTenants;
import io.covey.broker.will.WillDelivery;
import io.covey.bucket.command.AccessCommand;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.numbering.Issuer;
import io.covey.control.EventLoop;
import io.covey.control.NodeState;
import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Executes the entries of bucket outboxes: publishes wills and client events, and passes Shared Subscription messages to members or back
 * to the group. Then removes the entries. Bounded by the outboxes. Confined to the shard's event loop.
 *
 * <p>A shard executes an entry once. The bucket may list the entry again until it is removed; the client may have
 * published more by then, and a repeated will would follow those messages [message ordering]. An entry that another
 * shard started is executed again if that shard may have failed. Target buckets deduplicate by the entry's number.
 * Shards do too, but one whose first subscriber arrived meanwhile does not know the number. A delayed will is therefore
 * left to the shard with the client's new connection, and {@code DispatchedWills} propagates the number.
 */
final class OutboxDelivery {
    private final EventLoop loop;
    private final NodeState state;
    private final Lanes lanes;
    private final ShardTenants tenants;
    private final HintRouter hints;
    private final MoveDelivery moves;
    private final WillDelivery wills;
    private final DelayedPublisher delayed;
    private final EventPublisher.Pages eventPages;
    private final Map<EntryKey, InFlightEntry> inFlight = new HashMap<>();

    private record EntryKey(int partition, long number) {}

    /** An entry that is still in the outbox, and the callbacks that wait for its removal. */
    private static final class InFlightEntry {
        private final List<Runnable> done = new ArrayList<>(1);
        /** Whether all targets have received the entry. */
        private boolean delivered;
    }

    OutboxDelivery(
            EventLoop loop,
            NodeState state,
            ShardTenants tenants,
            Lanes lanes,
            HintRouter hints,
            MoveDelivery moves,
            WillDelivery wills,
            DelayedPublisher delayed,
            EventPublisher.Pages eventPages) {
        this.loop = loop;
        this.state = state;
        this.lanes = lanes;
        this.tenants = tenants;
        this.hints = hints;
        this.moves = moves;
        this.wills = wills;
        this.delayed = delayed;
        this.eventPages = eventPages;
    }

    void created(int partition, OutboxEntry entry) {
        InFlightEntry work = inFlight.get(new EntryKey(partition, entry.number()));
        if (state.isConfigured() && (work == null || !work.delivered)) {
            wills.created(partition, entry);
        }
    }

    void publish(int partition, OutboxEntry entry) {
        publish(partition, entry, () -> {});
    }

    /** Executes an entry. {@code done} runs when the bucket has removed it, or if it must be listed again. */
    void publish(int partition, OutboxEntry entry, Runnable done) {
        if (!state.isConfigured() && isPublish(entry.effect())) {
            done.run(); // stored sinks and ACL rules would miss it; the bucket's owner redelivers it
            return;
        }
        EntryKey key = new EntryKey(partition, entry.number());
        InFlightEntry present = inFlight.get(key);
        if (present != null) {
            present.done.add(done);
            return;
        }
        InFlightEntry work = new InFlightEntry();
        work.done.add(done);
        inFlight.put(key, work);
        start(partition, entry, key, work);
    }

    private static boolean isPublish(OutboxEffect effect) {
        return effect instanceof OutboxEffect.PublishWill
                || effect instanceof OutboxEffect.PublishDelayed
                || effect instanceof OutboxEffect.PublishEvents;
    }

    private void start(int partition, OutboxEntry entry, EntryKey key, InFlightEntry work) {
        DeduplicationId origin = DeduplicationId.ofOutbox(partition, entry);
        if (entry.effect() instanceof OutboxEffect.PublishWill will) {
            work.done.add(() -> wills.removed(will.clientId(), origin));
            wills.publish(partition, entry.number(), origin, will, () -> done(key), () -> leave(key));
        } else if (entry.effect() instanceof OutboxEffect.TransferToSession over) {
            handOver(partition, entry.number(), origin, over);
        } else if (entry.effect() instanceof OutboxEffect.OfferToConnection) {
            done(key); // from data of Covey 0.1; its connection has closed, so the group takes the message back
        } else if (entry.effect() instanceof OutboxEffect.ReturnToGroup back) {
            Command command = new SharedCommand.ReturnToGroup(
                    back.filter(), back.clientId(), back.incarnation(), back.messages(), back.left(), origin);
            lane(lanes.partitionOfShared(back.filter())).submit(command, true, result -> done(key));
        } else if (entry.effect() instanceof OutboxEffect.StoreDeadLetter store) {
            storeDeadLetter(key, origin, store);
        } else if (entry.effect() instanceof OutboxEffect.UpdateGroup each) {
            lanes.lane(each.update().target())
                    .submit(new GroupCommand.Update(each.update(), entry.number()), true, result -> {
                        if (result instanceof Result.Fenced) {
                            leave(key); // the next Tick lists it again
                        } else {
                            done(key, true);
                        }
                    });
        } else if (entry.effect() instanceof OutboxEffect.PublishDelayed due) {
            delayed.publish(origin, due, () -> done(key, true));
        } else if (entry.effect() instanceof OutboxEffect.PublishEvents page) {
            eventPages.publish(partition, entry.number(), page, () -> done(key, true), () -> leave(key));
        } else if (entry.effect() instanceof OutboxEffect.CheckPublishers check) {
            checkPublishers(key, check.watermarks());
        } else if (entry.effect() instanceof OutboxEffect.CheckDeadLetters check) {
            checkDeadLetters(key, check);
        } else if (entry.effect() instanceof OutboxEffect.MoveMessages) {
            moves.deliver(entry, status -> loop.atEndOfTurn(() -> finished(key, work)));
        }
    }

    private Lane lane(int partition) {
        return lanes.lane(partition);
    }

    /** Adds a group's message to a member's queue, or returns it to the group if the session does not accept it. */
    private void handOver(int partition, long number, DeduplicationId origin, OutboxEffect.TransferToSession over) {
        Command command = new SharedCommand.TransferToSession(
                over.filter(), over.clientId(), over.incarnation(), over.message(), origin, over.orderedEpoch());
        EntryKey key = new EntryKey(partition, number);
        lane(lanes.partitionOfClient(over.clientId())).submit(command, true, result -> {
            if (!(result instanceof Result.TransferResult handed)) {
                throw new IllegalStateException("unexpected result for a Shared Subscription transfer: " + result);
            }
            if (handed.taken()) {
                hints.appended(over.message(), handed.recipients());
                done(key);
            } else {
                // A transfer can overtake the member's SUBSCRIBE, so a missing subscription must not remove the member.
                // A client that has really left is removed by its Leave, or by the end of its session.
                lane(partition)
                        .submit(
                                new SharedCommand.DeclineTransfer(number, /* gone= */ false, handed.offlineEpoch()),
                                true,
                                declined -> done(key));
            }
        });
    }

    private void storeDeadLetter(EntryKey key, DeduplicationId origin, OutboxEffect.StoreDeadLetter store) {
        long bytesMax = store.isOfBacklog() ? limitForBacklog(store) : store.bytesMax();
        Command command = new DeclarationCommand.StoreDeadLetter(
                new OutboxEffect.StoreDeadLetter(store.from(), store.letter(), bytesMax, store.repeatable()), origin);
        lane(lanes.partitionOfClient(store.queue())).submit(command, true, result -> {
            if (result instanceof Result.Done) {
                done(key, true);
            } else {
                lane(key.partition)
                        .submit(new SharedCommand.DeclineTransfer(key.number, false, -1), true, declined -> done(key));
            }
        });
    }

    /** A dead letter would outlast the deletion of its tenant. */
    private long limitForBacklog(OutboxEffect.StoreDeadLetter store) {
        Message message = store.letter().message();
        LocalTenant tenant = tenants.of(message.topic());
        boolean keeps = (tenant == null || !tenant.isDeleted())
                && state.deadLetterBudget().keepsBacklog(store.from().name());
        return keeps ? Long.MAX_VALUE : 0;
    }

    /** Lets a bucket forget the owners of the ended groups that have no dead letters [ownership]. */
    private void checkDeadLetters(EntryKey key, OutboxEffect.CheckDeadLetters check) {
        Set<String> withLetters = new HashSet<>();
        int[] pending = {2 * check.filters().size()};
        for (String filter : check.filters()) {
            for (String queue :
                    List.of(GroupDeclaration.backlogQueue(filter), GroupDeclaration.deadLetterQueue(filter))) {
                lane(lanes.partitionOfClient(queue)).submit(new Command.DescribeSession(queue), true, result -> {
                    Result.SessionDescription letters = ((Result.SessionDescribed) result).session();
                    if (letters != null && letters.queue().messages() > 0) {
                        withLetters.add(filter);
                    }
                    if (--pending[0] == 0) {
                        Command settle = new AccessCommand.SettleEndedGroups(
                                check.timeMillis(),
                                check.filters().stream()
                                        .filter(each -> !withLetters.contains(each))
                                        .toList(),
                                check.filters().stream()
                                        .filter(withLetters::contains)
                                        .toList());
                        lane(key.partition).submit(settle, true, settled -> done(key, true));
                    }
                });
            }
        }
    }

    /** Lets a bucket forget the publishes of the clients that have completed them, or have no session [exactly once]. */
    private void checkPublishers(EntryKey key, List<Command.AdvanceWatermark> watermarks) {
        int[] pending = {watermarks.size()};
        for (Command.AdvanceWatermark watermark : watermarks) {
            String clientId = Objects.requireNonNull(Issuer.clientIdOf(watermark.source()));
            UnfinishedFlowMonitor.checkPublisher(lanes, clientId, finished -> {
                if (finished) {
                    lane(key.partition).submit(watermark, false, advanced -> {});
                }
                if (--pending[0] == 0) {
                    done(key, true);
                }
            });
        }
    }

    private void done(EntryKey key) {
        done(key, false);
    }

    /** @param urgent whether other entries wait for the removal of this one */
    private void done(EntryKey key, boolean urgent) {
        InFlightEntry work = inFlight.get(key);
        if (work != null) {
            work.delivered = true;
            Command finish = new Command.FinishOutbox(new long[] {key.number});
            // The response to the same batch may still list the entry.
            lane(key.partition).submit(finish, urgent, result -> loop.atEndOfTurn(() -> finished(key, work)));
        }
    }

    private void finished(EntryKey key, InFlightEntry work) {
        inFlight.remove(key);
        work.done.forEach(Runnable::run);
    }

    /** Forgets an entry that is left to another shard, to which the bucket lists it. */
    private void leave(EntryKey key) {
        InFlightEntry work = inFlight.get(key);
        if (work != null) {
            finished(key, work);
        }
    }

    /** Returns whether no entry is in progress. */
    boolean isIdle() {
        return inFlight.isEmpty();
    }

    /** Drops everything. The next owner of each bucket executes its entries. */
    void close() {
        inFlight.clear();
        delayed.close();
        wills.close();
    }
}
