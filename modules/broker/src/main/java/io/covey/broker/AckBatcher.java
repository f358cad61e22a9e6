package io.covey.broker;

import io.covey.bucket.Command;
import io.covey.bucket.Result;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Collects what one client has acknowledged until the lane tells the bucket. The lane waits for more while it is busy or lingers, and then sends all as
 * one command. Bounded by the messages that are handed to the connection, at most 65,534. Owned by the shard's loop.
 */
final class AckBatcher {
    /** When the bucket has more for the client, so many acknowledgements leave at once: they make room for it. */
    private static final int HASTEN_AT = 32;

    private static final long[] NONE = {};

    private final Lane lane;
    private final String clientId;
    private final long epoch;
    private final Confirmed confirmed;
    private long[] released = NONE;
    private int releasedCount;
    private long[] received = NONE;
    private int receivedCount;
    private boolean listed;
    private boolean moreWaits;

    /** Takes the result of one command. */
    interface Confirmed {
        /** The bucket has recorded these PUBRECs, in the order in which they came; the result has the messages that it hands out next. */
        void acknowledged(long[] received, Result result);
    }

    AckBatcher(Lane lane, String clientId, long epoch, Confirmed confirmed) {
        this.lane = lane;
        this.clientId = clientId;
        this.epoch = epoch;
        this.confirmed = confirmed;
    }

    /** The client is done with a sequence. */
    void released(long sequence) {
        if (releasedCount == released.length) {
            released = Arrays.copyOf(released, Math.max(8, releasedCount * 2));
        }
        released[releasedCount++] = sequence;
        list();
        if (moreWaits && releasedCount == HASTEN_AT) {
            lane.hasten();
        }
    }

    /** PUBREC came; its client waits for PUBREL. */
    void received(long sequence) {
        if (receivedCount == received.length) {
            received = Arrays.copyOf(received, Math.max(8, receivedCount * 2));
        }
        received[receivedCount++] = sequence;
        list();
        lane.hasten();
    }

    /** Tells whether the bucket holds messages for the session that wait for room. */
    void moreWaits(boolean now) {
        moreWaits = now;
    }

    private void list() {
        if (!listed) {
            listed = true;
            lane.submit(this);
        }
    }

    /** Moves the collected acknowledgements into a batch. */
    void take(List<Command> commands, List<Consumer<? super Result>> handlers) {
        listed = false;
        long[] arrived = receivedCount == 0 ? NONE : Arrays.copyOf(received, receivedCount);
        Command command = command(arrived);
        commands.add(command);
        handlers.add(result -> confirmed.acknowledged(arrived, result));
    }

    /** Queues the collected acknowledgements now, because the next command of the caller must not overtake them. */
    void flush() {
        if (listed) {
            listed = false;
            lane.withdraw(this);
            long[] arrived = receivedCount == 0 ? NONE : Arrays.copyOf(received, receivedCount);
            lane.submit(command(arrived), true, result -> confirmed.acknowledged(arrived, result));
        }
    }

    private Command command(long[] arrived) {
        long[] done = Arrays.copyOf(released, releasedCount);
        Arrays.sort(done);
        long[] ascending = arrived.clone();
        Arrays.sort(ascending);
        releasedCount = 0;
        receivedCount = 0;
        return new Command.Acknowledge(clientId, epoch, done, ascending);
    }
}
