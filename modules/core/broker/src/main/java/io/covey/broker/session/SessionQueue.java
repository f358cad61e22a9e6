package io.covey.broker.session;

import io.covey.broker.delivery.DeliveryProgress;
import io.covey.broker.delivery.QueueConsumer;
import io.covey.broker.lane.AckBatcher;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.shared.SharedMemberships;
import io.covey.broker.subscribe.ConnectionSubscriptions;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.DeliveryWait;
import io.covey.bucket.model.QueueEntry;
import io.covey.connection.delivery.OutboundDeliveries;
import io.covey.protocol.Delivery;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A connection's access to its session's queue in the bucket: sends acknowledgements and receives the messages that the
 * bucket hands out. Confined to the shard's event loop.
 */
final class SessionQueue implements QueueConsumer {
    private final ShardConnection client;
    private final ShardClock clock;
    private final ConnectionSubscriptions subscriptions;
    private final SharedMemberships memberships;
    private final DeliveryProgress progress;
    /** Created on first use, so it stays null for a transient session. */
    private @Nullable AckBatcher acknowledgements;

    /** Whether a fetch is in flight. A second one would return the same messages again. */
    private boolean fetching;

    private boolean fetchAgain;

    private boolean hintMissed;

    SessionQueue(
            ShardConnection client,
            ShardClock clock,
            ConnectionSubscriptions subscriptions,
            SharedMemberships memberships,
            DeliveryProgress progress) {
        this.client = client;
        this.clock = clock;
        this.subscriptions = subscriptions;
        this.memberships = memberships;
        this.progress = progress;
    }

    /** Fetches the messages whose hints arrived before CONNACK. */
    void opened() {
        if (hintMissed && client.isOpen()) {
            fetch(client.protocol().nextSequence());
        }
    }

    @Override
    public long nextSequence() {
        return client.persistent() ? client.protocol().nextSequence() : Long.MAX_VALUE;
    }

    @Override
    public void hinted(long sequence, Delivery delivery) {
        if (client.isOpen()) {
            subscriptions.releaseHeldBefore(delivery);
            subscriptions.delivered(delivery.message());
            client.protocol().hinted(sequence, delivery, clock.nowMillis());
            memberships.pump();
        } else {
            hintMissed();
        }
    }

    @Override
    public void hintMissed() {
        hintMissed = true;
    }

    AckBatcher acknowledgements() {
        AckBatcher present = acknowledgements;
        if (present == null) {
            present = new AckBatcher(client.lane(), client.clientId(), client.epoch(), this::acknowledged);
            acknowledgements = present;
        }
        return present;
    }

    /** Queues the pending acknowledgements now, so that the caller's next command cannot overtake them. */
    void flushAcknowledgements() {
        if (acknowledgements != null) {
            acknowledgements.flush();
        }
    }

    /** Notifies the connection when its acknowledgements are stored. An empty command follows them in the lane. */
    void confirmAcknowledgements() {
        flushAcknowledgements();
        long[] none = {};
        client.lane().submit(new Command.Acknowledge(client.clientId(), client.epoch(), none, none), true, result -> {
            handed(result);
            if (result instanceof Result.Dispatched && client.isOpen()) {
                client.protocol().acknowledgementsConfirmed(clock.nowMillis());
                subscriptions.canSendNow();
                memberships.pump();
                client.settle();
            }
        });
    }

    void recordFreeIds(long belowSequence) {
        client.lane()
                .submit(new Command.RecordFreeIds(client.clientId(), client.epoch(), belowSequence), true, result -> {
                    OutboundDeliveries deliveries =
                            client.isOpen() ? client.protocol().deliveries() : null;
                    if (deliveries != null && result instanceof Result.Done) {
                        deliveries.freeIdsRecorded(belowSequence, clock.nowMillis());
                        subscriptions.canSendNow();
                        memberships.pump();
                        client.settle();
                    } else if (deliveries != null) {
                        client.superseded();
                    }
                });
    }

    /** Submits the command behind the pending acknowledgements, which free the window that it fills. */
    void withhold(Command.Withhold command) {
        flushAcknowledgements();
        client.lane().submit(command, true, result -> {
            handed(result instanceof Result.Withheld withheld ? withheld.dispatched() : result);
            OutboundDeliveries deliveries = client.isOpen() ? client.protocol().deliveries() : null;
            if (result instanceof Result.Withheld withheld && deliveries != null) {
                deliveries.withheld(withheld, clock.nowMillis());
                subscriptions.canSendNow();
                memberships.pump();
                client.settle();
            }
        });
    }

    private void acknowledged(long[] received, Result result) {
        if (!(result instanceof Result.Fenced)) {
            for (int i = 0; i < received.length && client.isOpen(); i++) {
                client.protocol().receivedRecorded(received[i], clock.lastMillis()); // sends PUBREL
            }
        }
        handed(result);
    }

    /** Delivers the queued messages in a command's result. */
    void handed(Result result) {
        if (!client.isOpen()) {
            return;
        }
        if (result instanceof Result.Dispatched handed) {
            acknowledgements().moreWaits(handed.waiting() > 0);
            subscriptions.queued(handed.waiting());
            if (!handed.entries().isEmpty()) {
                handed(handed.entries());
            }
        } else {
            client.superseded();
        }
    }

    private void handed(List<QueueEntry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            Delivery delivery = entries.get(i).delivery();
            if (!delivery.retain()) {
                subscriptions.releaseHeldBefore(delivery);
            }
        }
        client.protocol().dispatched(entries, clock.nowMillis());
        memberships.pump();
        client.settle();
    }

    @Override
    public void fetchMissing() { // [persist before delivery]
        progress.behind(client.clientId(), client.protocol().canSendNow(), clock.nowMillis());
        fetch(client.protocol().nextSequence());
    }

    @Override
    public void waitsFor(DeliveryWait wait) {
        progress.waitsFor(client.clientId(), wait, client.protocol().canSendNow(), clock.nowMillis());
    }

    /** Fetches the handed-out messages from this sequence number on. */
    void fetch(long fromSequence) {
        client.events().hintsLost();
        submitFetch(fromSequence, true);
    }

    @Override
    public void fetchLoaded() {
        flushAcknowledgements();
        submitFetch(client.protocol().nextSequence(), false);
    }

    @Override
    public void skip(List<Long> sequences) {
        OutboundDeliveries deliveries = client.isOpen() ? client.protocol().deliveries() : null;
        if (deliveries != null) {
            deliveries.recalled(sequences);
        }
    }

    private void submitFetch(long fromSequence, boolean hintsLost) {
        fetchAgain = fetching;
        if (fetching) {
            return;
        }
        fetching = true;
        client.lane().submit(new Command.Fetch(client.clientId(), client.epoch(), fromSequence), true, result -> {
            fetching = false;
            if (hintsLost && result instanceof Result.Dispatched handed && client.isOpen()) {
                fetched(handed.entries());
            }
            handed(result);
            if (fetchAgain && client.isOpen()) {
                fetchLoaded();
            }
        });
    }

    private void fetched(List<QueueEntry> entries) {
        if (entries.isEmpty()) {
            handed(entries); // the connection also needs an empty response
            return;
        }
        client.events().hintsReconciled(entries.size());
        long firstPublishedAtMillis = entries.get(0).message().publishedAtMillis();
        progress.fetched(client.protocol().canSendNow(), firstPublishedAtMillis, clock.nowMillis());
    }
}
