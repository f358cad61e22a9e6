package io.covey.broker.operator;

import io.covey.broker.link.LiveConnection;
import io.covey.bucket.command.Result.SessionDescription;
import io.covey.bucket.model.DeliveryWait;
import io.covey.bucket.model.seen.LastConnection;
import io.covey.connection.ConnectionSnapshot;
import io.covey.routing.Subscription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A session as the management API shows it, combined from its bucket and from the shard of its connection. They are
 * queried in turn, so the counts may differ slightly.
 *
 * @param live the connection, or null if there is none or its shard did not report it
 * @param ownerAnswered whether the shard of the connection responded
 */
public record SessionReport(
        SessionDescription session, @Nullable LiveConnection live, boolean ownerAnswered) {

    /** Returns the subscriptions, from the bucket or from the connection. */
    public List<Subscription> subscriptions() {
        return session.subscriptions().isEmpty() && live != null ? live.subscriptions() : session.subscriptions();
    }

    /** Returns when the client's connection closed, or when its session was created; -1 while it is connected. */
    public long disconnectedAtMillis() {
        return LastConnection.disconnectedAtMillis(session.last(), session.disconnectedAtMillis());
    }

    /** Returns the number of messages that have not been sent yet. Those in flight or withheld do not count. */
    public int waiting() {
        int sent = live == null ? 0 : live.view().inFlight();
        return Math.max(
                session.queue().messages() - session.queue().withheld() - sent,
                live == null ? 0 : live.view().waiting());
    }

    /** Returns whether messages are being sent, and if not, why. */
    public SendState state() {
        if (session.owner() == null) {
            return SendState.NOT_CONNECTED;
        }
        if (live == null) {
            return ownerAnswered ? SendState.CONNECTION_CHANGING : SendState.CONNECTION_UNKNOWN;
        }
        ConnectionSnapshot view = live.view();
        if (waiting() == 0 && waitsFor() == null && !live.stuck().now()) { // a group's messages are not counted
            return subscriptions().isEmpty() ? SendState.NO_SUBSCRIPTION : SendState.QUEUE_EMPTY;
        }
        if (!view.writable()) {
            return SendState.NOT_WRITABLE;
        }
        if (view.inFlight() >= view.receiveMaximum()) {
            return SendState.WINDOW_FULL;
        }
        if (live.stuck().now()) {
            return SendState.STUCK;
        }
        return waitsFor() == null ? SendState.SENDING : SendState.WAITING;
    }

    /** Returns why the next message is not dispatched although the window has space, or null. */
    public @Nullable DeliveryWait waitsFor() {
        return live == null ? null : live.stuck().waitsFor();
    }

    /** Describes {@link #state}, with the number of outstanding acknowledgements if relevant. */
    public String reason() {
        SendState state = state();
        DeliveryWait wait = waitsFor();
        if (wait != null && (state == SendState.STUCK || state == SendState.WAITING)) {
            return (state == SendState.STUCK ? "stuck: waiting for " : "waiting for ") + wait.description();
        }
        int inFlight = live == null ? 0 : live.view().inFlight();
        return state == SendState.WINDOW_FULL || state == SendState.QUEUE_EMPTY && inFlight > 0
                ? state.description() + ", waiting for " + inFlight + " acknowledgements"
                : state.description();
    }
}
