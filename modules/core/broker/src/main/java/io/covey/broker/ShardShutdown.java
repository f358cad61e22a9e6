package io.covey.broker;

import io.covey.broker.lane.Lanes;
import io.covey.broker.link.Channels;
import io.covey.broker.registry.ConnectionRegistry;
import io.covey.broker.registry.SessionHandle;
import io.covey.broker.runtime.ShardStatus;
import io.covey.control.EventLoop;
import io.covey.protocol.ReasonCode;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/** Closes a shard's connections and completes or drops its pending work. Confined to the shard's event loop. */
final class ShardShutdown {
    /** How long a graceful stop waits for pending publishes and close reports. */
    private static final long STOP_MILLIS_MAX = 10_000;

    private static final int STOP_POLL_MICROS = 5_000;
    /** How long the shard waits for the next close report before the buckets may migrate to other nodes. */
    private static final long REPORTED_MILLIS_MAX = 5_000;

    private static final int DISCONNECT_STEP_MICROS = 10_000;
    private final EventLoop loop;
    private final ShardStatus status;
    private final ConnectionRegistry<?> registry;
    private final Lanes lanes;
    private final Channels channels;
    private final OutboxDelivery outbox;
    private final Runnable release;
    private boolean abandoning;

    private record Disconnect(
            List<? extends SessionHandle> leaving,
            long begunMillis,
            DisconnectPace pace,
            Runnable progressed,
            Runnable done) {}

    /** @param release cancels the shard's other pending requests and its timers */
    ShardShutdown(
            EventLoop loop,
            ShardStatus status,
            ConnectionRegistry<?> registry,
            Lanes lanes,
            Channels channels,
            OutboxDelivery outbox,
            Runnable release) {
        this.loop = loop;
        this.status = status;
        this.registry = registry;
        this.lanes = lanes;
        this.channels = channels;
        this.outbox = outbox;
        this.release = release;
    }

    /** Closes a new connection if the shard is shutting down. */
    void refuseIfStopping(SessionHandle connection) {
        if (status.isOver() || status.isStopping()) {
            loop.atEndOfTurn(() -> connection.shutDown(ReasonCode.SERVER_SHUTTING_DOWN));
        }
    }

    /**
     * Closes every connection and waits, with a timeout, until the buckets know. Connections are closed gradually, so
     * that the other nodes do not get a reconnect storm. New clients are refused; bucket commands continue.
     */
    void disconnect(DisconnectPace pace, Runnable progressed, Runnable done) {
        status.markStopping();
        closeDue(new Disconnect(registry.all(), loop.monotonicMillis(), pace, progressed, done), 0);
    }

    private void closeDue(Disconnect run, int from) {
        long elapsed = loop.monotonicMillis() - run.begunMillis;
        int more = Math.max(0, run.pace.window(from, elapsed) - registry.ending());
        // A shard that falls behind must not catch up in one turn, which could cost the node its lease.
        int due = Math.min(run.pace.due(run.leaving.size(), elapsed), from + loop.sliceItems());
        int to = Math.min(run.leaving.size(), Math.max(due, from + more));
        run.leaving.subList(from, to).forEach(this::shutDownUnlessOver);
        run.progressed.run();
        if (to < run.leaving.size() && !status.isOver()) {
            loop.schedule(DISCONNECT_STEP_MICROS, () -> closeDue(run, to));
        } else {
            awaitReported(run, registry.ending(), loop.monotonicMillis());
        }
    }

    private void awaitReported(Disconnect run, int fewestPending, long progressedMillis) {
        int pending = Math.min(fewestPending, registry.ending());
        long sinceMillis = pending < fewestPending ? loop.monotonicMillis() : progressedMillis;
        if (pending < fewestPending) {
            run.progressed.run();
        }
        boolean reported = registry.ending() == 0 && channels.isIdle();
        if (status.isOver() || reported || loop.monotonicMillis() - sinceMillis >= REPORTED_MILLIS_MAX) {
            run.done.run();
        } else {
            loop.schedule(STOP_POLL_MICROS, () -> awaitReported(run, pending, sinceMillis));
        }
    }

    /** Closes every connection and waits, with a timeout, until all publishes and close reports are complete. */
    void stop(Runnable done) {
        if (status.isOver()) {
            abandon(done);
            return;
        }
        status.markStopping();
        inSlices(
                registry.all().iterator(),
                this::shutDownUnlessOver,
                () -> awaitIdle(loop.monotonicMillis() + STOP_MILLIS_MAX, done));
    }

    private void shutDownUnlessOver(SessionHandle connection) {
        if (!status.isOver()) {
            connection.shutDown(ReasonCode.SERVER_SHUTTING_DOWN);
        }
    }

    private void inSlices(Iterator<? extends SessionHandle> connections, Consumer<SessionHandle> close, Runnable done) {
        for (int i = 0; i < loop.sliceItems() && connections.hasNext(); i++) {
            close.accept(connections.next());
        }
        if (connections.hasNext()) {
            loop.schedule(0, () -> inSlices(connections, close, done));
        } else {
            done.run();
        }
    }

    private void awaitIdle(long untilMillis, Runnable done) {
        boolean idle = registry.ending() == 0 && lanes.isIdle() && outbox.isIdle() && channels.isIdle();
        if (status.isOver() || idle || loop.monotonicMillis() >= untilMillis) {
            abandon(done);
        } else {
            loop.schedule(STOP_POLL_MICROS, () -> awaitIdle(untilMillis, done));
        }
    }

    /**
     * Stops the shard with its incarnation. It no longer acknowledges, delivers or reports anything
     * [lease required to serve]. Its connections close in slices. Idempotent.
     *
     * @param done runs when all connections have been closed
     */
    void abandon(Runnable done) {
        if (status.isOver()) {
            awaitAbandoned(done);
            return;
        }
        status.markOver();
        lanes.close();
        channels.close();
        outbox.close();
        release.run();
        abandoning = true;
        inSlices(registry.all().iterator(), SessionHandle::abandon, () -> {
            abandoning = false;
            done.run();
        });
    }

    private void awaitAbandoned(Runnable done) {
        if (abandoning) {
            loop.schedule(STOP_POLL_MICROS, () -> awaitAbandoned(done));
        } else {
            done.run();
        }
    }
}
