package io.covey.broker;

import io.covey.bucket.Command;
import io.covey.bucket.Origin;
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
 * Carries out the entries of buckets' outboxes: publishes wills, and hands messages of Shared Subscriptions to members or back to the group. Then it takes
 * them off the outbox. Bounded by the outboxes. Owned by the shard's loop.
 *
 * <p>A shard carries out an entry once. Until the bucket has taken the entry off its outbox, it may name the entry again; the client may have gone on by
 * then, and a will that came again would follow later messages [order is kept]. What another shard has begun is carried out again where that one may be gone.
 * Target buckets drop such repeats by the entry's number. Shards do so too, but a shard whose first subscriber came meanwhile does not know the number. So a will
 * that was held up is left to the shard that has a new connection of its client, and {@link DispatchedWills} passes the number on.
 */
final class OutboxDelivery implements Publication.Owner {
    private final Shard shard;
    private final Map<Key, InWork> inWork = new HashMap<>();

    private record Key(int partition, long number) {}

    /** An entry that the outbox still has, and the callers that wait for its end. */
    private static final class InWork {
        private final List<Runnable> done = new ArrayList<>(1);
        /** Whether all targets have it. */
        private boolean carriedOut;
    }

    OutboxDelivery(Shard shard) {
        this.shard = shard;
    }

    /** Whether this shard has carried out an entry that the outbox may still have. */
    boolean isCarriedOut(int partition, long number) {
        InWork work = inWork.get(new Key(partition, number));
        return work != null && work.carriedOut;
    }

    /** Carries out an entry; {@code done} runs when the bucket has taken it off the outbox. */
    void publish(int partition, OutboxEntry entry, Runnable done) {
        Key key = new Key(partition, entry.number());
        InWork present = inWork.get(key);
        if (present != null) {
            present.done.add(done);
            return;
        }
        InWork work = new InWork();
        work.done.add(done);
        inWork.put(key, work);
        start(partition, entry, key, work);
    }

    private void start(int partition, OutboxEntry entry, Key key, InWork work) {
        Origin origin = Origin.ofOutbox(partition, entry);
        if (entry.effect() instanceof OutboxEffect.Publish will) {
            work.done.add(() -> shard.fanOut.willFinished(will.clientId(), origin));
            shard.wills.publish(
                    will.clientId(), partition, entry.number(), () -> publish(partition, entry.number(), origin, will));
        } else if (entry.effect() instanceof OutboxEffect.HandOver over) {
            handOver(partition, entry.number(), origin, over);
        } else if (entry.effect() instanceof OutboxEffect.Offer offer) {
            shard.fanOut.lend(partition, entry, offer);
            shard.channels.whenReceived(offer.shard(), () -> done(key));
        } else if (entry.effect() instanceof OutboxEffect.GiveBack back) {
            Command command = new SharedCommand.GiveBack(
                    back.filter(), back.clientId(), back.incarnation(), back.messages(), back.left(), origin);
            lane(shard.lanes.partitionOfShared(back.filter())).submit(command, true, result -> done(key));
        }
    }

    private Lane lane(int partition) {
        return shard.lanes.lane(partition);
    }

    private void publish(int partition, long number, Origin origin, OutboxEffect.Publish will) {
        Message message = will.message();
        Tracer tracer = shard.tracer;
        if (tracer != null) {
            tracer.will(will.clientId(), message);
        }
        Publication publication = new Publication(this, message, will.clientId(), number, partition, origin, 0);
        if (message.retain()) {
            lane(shard.lanes.partitionOfTopic(message.topic()))
                    .submit(new Command.Retain(message, origin), true, publication);
        }
        shard.willQueues.add(publication);
    }

    /** Puts a message of a group into the queue of a member's session, or gives it back to the group when the session does not take it. */
    private void handOver(int partition, long number, Origin origin, OutboxEffect.HandOver over) {
        Command command =
                new SharedCommand.HandOver(over.filter(), over.clientId(), over.incarnation(), over.message(), origin);
        Key key = new Key(partition, number);
        lane(shard.lanes.partitionOfClient(over.clientId())).submit(command, true, result -> {
            if (!(result instanceof Result.HandedOver handed)) {
                throw new IllegalStateException("no answer to a HandOver: " + result);
            }
            if (handed.taken()) {
                shard.appended(over.message(), handed.recipients());
                done(key);
            } else {
                lane(partition)
                        .submit(
                                new SharedCommand.Decline(number, handed.gone(), handed.awayEpoch()),
                                true,
                                declined -> done(key));
            }
        });
    }

    private void done(Key key) {
        InWork work = inWork.get(key);
        if (work != null) {
            work.carriedOut = true;
            Command finish = new Command.FinishOutbox(new long[] {key.number});
            // The answer to the same batch may still name the entry.
            lane(key.partition).submit(finish, false, result -> shard.loop.atEndOfTurn(() -> finished(key, work)));
        }
    }

    private void finished(Key key, InWork work) {
        inWork.remove(key);
        work.done.forEach(Runnable::run);
    }

    /** Leaves a will to the shard that has the client: its bucket has told that one of the will. */
    void leave(Publication publication) {
        Key key = new Key(publication.packetId, publication.token);
        InWork work = inWork.get(key);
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
            // The client is gone and cannot be told. The operator sees the loss among the dropped messages.
            shard.events.dropped(DropReason.of(refused), 1);
        }
        // The client may go on at another node, whose messages do not pass through this shard's channels.
        shard.channels.whenReceived(() -> shard.loop.atEndOfTurn(() -> {
            done(new Key(publication.packetId, publication.token));
            shard.wills.published(publication.publisher, publication.packetId, publication.token);
        }));
    }

    @Override
    public void numbered(Publication publication, Result.Numbered number) {
        throw new IllegalStateException("an outbox entry has its number");
    }

    @Override
    public void fenced(Publication publication) {
        throw new IllegalStateException("an outbox entry has no epoch");
    }

    /** Whether no entry is being carried out. */
    boolean isIdle() {
        return inWork.isEmpty();
    }

    /** Drops everything. The next owner of each bucket carries its entries out. */
    void close() {
        inWork.clear();
    }
}
