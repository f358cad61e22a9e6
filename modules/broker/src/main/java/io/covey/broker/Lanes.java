package io.covey.broker;

import io.covey.bucket.Batch;
import io.covey.bucket.Command;
import io.covey.bucket.MaintenanceCommand;
import io.covey.bucket.OutboxEntry;
import io.covey.bucket.Partitions;
import io.covey.bucket.PayloadCounts;
import io.covey.bucket.Result;
import io.covey.control.EventLoop;
import io.covey.control.NodeState;
import io.covey.control.RouteAnnouncer;
import io.covey.protocol.Message;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * All lanes of a shard, with their shared send tick and their combined memory limit. Confined to the shard's event
 * loop.
 */
final class Lanes implements BackPressureSource {
    final NodeSettings settings;
    final ShardAddress self;
    final EventLoop loop;
    final BucketGateway gateway;
    final NodeState state;
    final RouteAnnouncer announcer;
    final BrokerEvents events;
    final OutboxHandler outbox;
    final Consumer<String> endIncarnation;
    final EventInterest eventInterest;
    private final Lane[] lanes;
    private final List<ShardConnection> paused = new ArrayList<>();
    private long waitingBytes;

    /** The large payloads in {@link #waitingBytes}. A payload that is queued in several lanes counts once. */
    private final PayloadCounts waitingPayloads = new PayloadCounts();

    private final ArrayList<Lane> atTick = new ArrayList<>();
    private boolean tickScheduled;
    private boolean leaseSeen;

    /** Receives the outbox entries that this shard's confirmed batches have created. */
    interface OutboxHandler {
        /** Called for an entry before the results of its batch are handled. */
        void created(int partition, OutboxEntry entry);

        /** Publishes an entry after the results of its batch have been handled. */
        void publish(int partition, OutboxEntry entry);
    }

    Lanes(
            NodeSettings settings,
            ShardAddress self,
            EventLoop loop,
            BucketGateway gateway,
            NodeState state,
            RouteAnnouncer announcer,
            BrokerEvents events,
            OutboxHandler outbox,
            Consumer<String> endIncarnation) {
        this.settings = settings;
        this.self = self;
        this.loop = loop;
        this.gateway = gateway;
        this.state = state;
        this.announcer = announcer;
        this.events = events;
        this.outbox = outbox;
        this.endIncarnation = endIncarnation;
        this.eventInterest = new EventInterest(state);
        this.lanes = new Lane[gateway.partitionCount()];
        for (int partition = 0; partition < lanes.length; partition++) {
            lanes[partition] = new Lane(this, partition);
        }
    }

    int count() {
        return lanes.length;
    }

    Lane lane(int partition) {
        return lanes[partition];
    }

    /**
     * Sends a {@link MaintenanceCommand}. Buckets do not store these results, so the command is resubmitted if a
     * response was lost.
     */
    void ask(int partition, MaintenanceCommand command, Consumer<Result> answer) {
        lane(partition).submit(command, true, result -> {
            if (result instanceof Result.MaintenanceResult) {
                answer.accept(result);
            } else {
                ask(partition, command, answer);
            }
        });
    }

    int partitionOfClient(String clientId) {
        return Partitions.ofClient(clientId, lanes.length);
    }

    int partitionOfTopic(String topic) {
        return Partitions.ofTopic(topic, lanes.length);
    }

    int partitionOfShared(String filter) {
        return Partitions.ofShared(filter, lanes.length);
    }

    /** Returns whether the node holds its lease now. */
    boolean holdsLease() {
        return state.holdsLease(loop.monotonicMillis());
    }

    /**
     * Returns whether the shard may handle input: the node holds its lease, or has not had one yet. Ends the
     * incarnation if the lease was lost [lease required to serve].
     */
    boolean mayAct() {
        if (holdsLease()) {
            leaseSeen = true;
            return true;
        }
        if (!leaseSeen) {
            return true; // the node is starting and has no clients yet
        }
        endIncarnation.accept("lost quorum: the lease expired");
        return false;
    }

    /** Counts a command of this size that enters a lane's queue. */
    void addWaiting(Command command, long bytes) {
        waitingBytes += bytes;
        if (bytes >= Message.LARGE_PAYLOAD_BYTES) {
            for (byte[] payload : Batch.largePayloads(command)) {
                waitingBytes -= waitingPayloads.add(payload) ? 0 : payload.length;
            }
        }
    }

    /** Reverts {@link #addWaiting} for a command that leaves a lane's queue. */
    void removeWaiting(Command command, long bytes) {
        waitingBytes -= bytes;
        if (bytes >= Message.LARGE_PAYLOAD_BYTES) {
            for (byte[] payload : Batch.largePayloads(command)) {
                waitingBytes += waitingPayloads.remove(payload) ? 0 : payload.length;
            }
        }
    }

    /** Returns whether so much is queued in all lanes together that publishers have to pause. */
    boolean isAboveHighWatermark() {
        return waitingBytes >= settings.waiting().shardBytesMax();
    }

    /** Returns whether new clients must be refused, since each could add one more publish before it is paused. */
    boolean isFull() {
        return waitingBytes >= 2 * settings.waiting().shardBytesMax();
    }

    @Override
    public void resumeLater(ShardConnection connection) {
        paused.add(connection);
    }

    /** Resumes publishers once the queued bytes have fallen to half the limit. */
    void resumePaused() {
        if (!paused.isEmpty() && waitingBytes <= settings.waiting().shardBytesMax() / 2) {
            List<ShardConnection> resumed = List.copyOf(paused);
            paused.clear();
            resumed.forEach(ShardConnection::resume);
        }
    }

    /**
     * Returns the send deadline of an urgent command. Under load, all lanes wait for the same tick, so that batches for
     * one node share a message. Otherwise the command is sent at the end of the loop iteration.
     */
    long urgentDueMicros(long nowMicros) {
        int linger = settings.batching().lingerMicros();
        return linger == 0 || !loop.isBusy() ? nowMicros : (nowMicros / linger + 1) * linger;
    }

    /** Polls the lane at the next tick. All lanes share one timer. */
    void awaitTick(Lane lane, long delayMicros) {
        atTick.add(lane);
        if (!tickScheduled) {
            tickScheduled = true;
            loop.schedule(delayMicros, this::tick);
        }
    }

    private void tick() {
        tickScheduled = false;
        List<Lane> due = List.copyOf(atTick);
        atTick.clear();
        due.forEach(Lane::tick);
    }

    boolean isIdle() {
        for (Lane lane : lanes) {
            if (!lane.isIdle()) {
                return false;
            }
        }
        return true;
    }

    void close() {
        paused.clear();
        for (Lane lane : lanes) {
            lane.close();
        }
    }
}
