package io.covey.broker;

import io.covey.bucket.Command;
import io.covey.bucket.DeduplicationId;
import io.covey.bucket.OutboxEffect;
import io.covey.bucket.OutboxEntry;
import io.covey.bucket.QuotaReason;
import io.covey.bucket.Result;
import io.covey.bucket.SharedCommand;
import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Executes the entries of bucket outboxes: publishes wills and client events, and passes Shared Subscription messages to members or back
 * to the group. Then removes the entries. Bounded by the outboxes. Confined to the shard's event loop.
 *
 * <p>A shard executes an entry once. The bucket may list the entry again until it is removed; the client may have
 * published more by then, and a repeated will would follow those messages [message ordering]. An entry that another
 * shard started is executed again if that shard may have failed. Target buckets deduplicate by the entry's number.
 * Shards do too, but one whose first subscriber arrived meanwhile does not know the number. A delayed will is therefore
 * left to the shard with the client's new connection, and {@link DispatchedWills} propagates the number.
 */
final class OutboxDelivery implements Publication.Owner {
    private final Shard shard;
    private final DelayedPublisher delayed;
    private final Map<EntryKey, InFlightEntry> inFlight = new HashMap<>();

    private record EntryKey(int partition, long number) {}

    /** An entry that is still in the outbox, and the callbacks that wait for its removal. */
    private static final class InFlightEntry {
        private final List<Runnable> done = new ArrayList<>(1);
        /** Whether all targets have received the entry. */
        private boolean delivered;
    }

    OutboxDelivery(Shard shard) {
        this.shard = shard;
        this.delayed = new DelayedPublisher(shard);
    }

    /** Returns whether this shard has executed an entry that may still be in the outbox. */
    boolean isDelivered(int partition, long number) {
        InFlightEntry work = inFlight.get(new EntryKey(partition, number));
        return work != null && work.delivered;
    }

    /** Executes an entry. {@code done} runs when the bucket has removed it from the outbox. */
    void publish(int partition, OutboxEntry entry, Runnable done) {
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

    private void start(int partition, OutboxEntry entry, EntryKey key, InFlightEntry work) {
        DeduplicationId origin = DeduplicationId.ofOutbox(partition, entry);
        if (entry.effect() instanceof OutboxEffect.PublishWill will) {
            work.done.add(() -> shard.fanOut.willFinished(will.clientId(), origin));
            shard.wills.publish(
                    will.clientId(), partition, entry.number(), () -> publish(partition, entry.number(), origin, will));
        } else if (entry.effect() instanceof OutboxEffect.TransferToSession over) {
            handOver(partition, entry.number(), origin, over);
        } else if (entry.effect() instanceof OutboxEffect.OfferToConnection offer) {
            shard.fanOut.lend(partition, entry, offer);
            shard.channels.whenReceived(offer.shard(), () -> done(key));
        } else if (entry.effect() instanceof OutboxEffect.ReturnToGroup back) {
            Command command = new SharedCommand.ReturnToGroup(
                    back.filter(), back.clientId(), back.incarnation(), back.messages(), back.left(), origin);
            lane(shard.lanes.partitionOfShared(back.filter())).submit(command, true, result -> done(key));
        } else if (entry.effect() instanceof OutboxEffect.PublishDelayed due) {
            delayed.publish(origin, due, () -> done(key, true));
        } else if (entry.effect() instanceof OutboxEffect.PublishEvents page) {
            new EventPublisher(shard, partition, entry.number(), page, () -> done(key, true)).dispatch();
        }
    }

    private Lane lane(int partition) {
        return shard.lanes.lane(partition);
    }

    private void publish(int partition, long number, DeduplicationId origin, OutboxEffect.PublishWill will) {
        Message message = will.message();
        Tracer tracer = shard.tracer;
        if (tracer != null) {
            tracer.will(will.clientId(), message);
        }
        Publication publication = new Publication(this, message, will.clientId(), number, partition, origin, 0);
        if (message.retain()) {
            lane(shard.lanes.partitionOfTopic(message.topic()))
                    .submit(new Command.StoreRetained(message, origin), true, publication);
        }
        shard.willQueues.add(publication);
    }

    /** Adds a group's message to a member's queue, or returns it to the group if the session does not accept it. */
    private void handOver(int partition, long number, DeduplicationId origin, OutboxEffect.TransferToSession over) {
        Command command = new SharedCommand.TransferToSession(
                over.filter(), over.clientId(), over.incarnation(), over.message(), origin, over.orderedEpoch());
        EntryKey key = new EntryKey(partition, number);
        lane(shard.lanes.partitionOfClient(over.clientId())).submit(command, true, result -> {
            if (!(result instanceof Result.TransferResult handed)) {
                throw new IllegalStateException("unexpected result for a Shared Subscription transfer: " + result);
            }
            if (handed.taken()) {
                shard.appended(over.message(), handed.recipients());
                done(key);
            } else {
                lane(partition)
                        .submit(
                                new SharedCommand.DeclineTransfer(number, handed.gone(), handed.offlineEpoch()),
                                true,
                                declined -> done(key));
            }
        });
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
            lane(key.partition).submit(finish, urgent, result -> shard.loop.atEndOfTurn(() -> finished(key, work)));
        }
    }

    private void finished(EntryKey key, InFlightEntry work) {
        inFlight.remove(key);
        work.done.forEach(Runnable::run);
    }

    /** Leaves a will to the shard that now has the client. The bucket has already listed the will to that shard. */
    void leave(Publication publication) {
        EntryKey key = new EntryKey(publication.packetId, publication.token);
        InFlightEntry work = inFlight.get(key);
        if (work != null) {
            finished(key, work);
        }
        shard.wills.published(publication.publisher, publication.packetId, publication.token);
    }

    @Override
    public void retained(Publication publication) {
        Tracer tracer = shard.tracer;
        if (tracer != null) {
            tracer.retained(publication.publisher, publication.message, publication.refused);
        }
        shard.willQueues.dispatch(publication.publisher);
    }

    @Override
    public void appended(Publication publication, Result.Appended appended) {
        Tracer tracer = shard.tracer;
        if (tracer != null) {
            tracer.stored(publication.publisher, publication.message, appended.matched(), appended.refused());
        }
        shard.appended(publication.message, appended.recipients());
    }

    @Override
    public void finished(Publication publication) {
        QuotaReason refused = publication.refused;
        if (refused != null) {
            // The client is gone and cannot be notified, so count the message as dropped.
            shard.events.dropped(DropReason.of(refused), 1);
        }
        // The client may reconnect to another node, whose messages bypass this shard's channels.
        shard.channels.whenReceived(() -> shard.loop.atEndOfTurn(() -> {
            done(new EntryKey(publication.packetId, publication.token));
            shard.wills.published(publication.publisher, publication.packetId, publication.token);
        }));
    }

    @Override
    public boolean isRejectable() {
        return false; // no client could retry the will
    }

    @Override
    public void numbered(Publication publication, Result.Qos2Received number) {
        throw new IllegalStateException("an outbox delivery must not request a QoS 2 number");
    }

    @Override
    public void fenced(Publication publication) {
        throw new IllegalStateException("an outbox delivery has no epoch and cannot be fenced");
    }

    /** Returns whether no entry is in progress. */
    boolean isIdle() {
        return inFlight.isEmpty();
    }

    /** Drops everything. The next owner of each bucket executes its entries. */
    void close() {
        inFlight.clear();
        delayed.close();
    }
}
