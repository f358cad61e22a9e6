package io.covey.broker.lane;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Merges one client's acknowledgements into a single bucket command while the lane is busy or lingering. Bounded by the
 * messages handed to the connection, at most 65,534. Confined to the shard's event loop.
 */
public final class AckBatcher implements MergedCommand {
    /**
     * If the bucket has more messages for the client, this many acknowledgements are sent without lingering, to free
     * the window.
     */
    private static final int FLUSH_AT = 32;

    private static final long[] NONE = {};

    private final Lane lane;
    private final String clientId;
    private final long epoch;
    private final PubrecListener confirmed;
    private long[] released = NONE;
    private int releasedCount;
    private long[] received = NONE;
    private int receivedCount;
    private boolean listed;
    private boolean moreWaits;

    /** Receives the result of one command. */
    public interface PubrecListener {
        /**
         * Reports that the bucket has recorded these PUBRECs, in arrival order. The result holds the next messages for
         * the client.
         */
        void acknowledged(long[] received, Result result);
    }

    public AckBatcher(Lane lane, String clientId, long epoch, PubrecListener confirmed) {
        this.lane = lane;
        this.clientId = clientId;
        this.epoch = epoch;
        this.confirmed = confirmed;
    }

    /**
     * Records that the client has completed the message with this sequence number.
     *
     * @param later how many later messages the connection has
     */
    public void released(long sequence, long later) {
        if (releasedCount == released.length) {
            released = Arrays.copyOf(released, Math.max(8, releasedCount * 2));
        }
        released[releasedCount++] = sequence;
        list();
        // A window that is limited by bytes may be half empty long before the count is reached.
        if (moreWaits && (releasedCount == FLUSH_AT || releasedCount >= later)) {
            lane.expedite();
        }
    }

    /** Records a PUBREC. It is urgent, since the client is waiting for PUBREL. */
    public void received(long sequence) {
        if (receivedCount == received.length) {
            received = Arrays.copyOf(received, Math.max(8, receivedCount * 2));
        }
        received[receivedCount++] = sequence;
        list();
        lane.expedite();
    }

    /** Sets whether the bucket holds messages that are waiting for window capacity. */
    public void moreWaits(boolean now) {
        moreWaits = now;
    }

    private void list() {
        if (!listed) {
            listed = true;
            lane.submit(this);
        }
    }

    @Override
    public boolean take(List<Command> commands, List<Consumer<? super Result>> handlers) {
        listed = false;
        long[] arrived = receivedCount == 0 ? NONE : Arrays.copyOf(received, receivedCount);
        Command command = command(arrived);
        commands.add(command);
        handlers.add(result -> confirmed.acknowledged(arrived, result));
        return false;
    }

    /** Queues the collected acknowledgements now, so that the caller's next command cannot overtake them. */
    public void flush() {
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
        long[] ascending = arrived.length == 0 ? NONE : arrived.clone();
        Arrays.sort(ascending);
        releasedCount = 0;
        receivedCount = 0;
        return new Command.Acknowledge(clientId, epoch, done, ascending);
    }
}
