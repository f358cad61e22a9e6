package io.covey.broker.shared;

import io.covey.broker.shared.LentMessage.State;
import io.covey.bucket.loan.GroupDeadLetter.Cause;
import io.covey.bucket.loan.LoanTag;
import io.covey.bucket.model.GroupDeclaration.Retries;
import io.covey.connection.delivery.LentDeliveries;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The messages of all groups that one connection has sent and its client has not acknowledged, in the order of sending.
 * Finds those that are skipped or have failed (ADR 0041). Confined to the shard's event loop.
 */
final class ConnectionLoans {
    /** Without an acknowledgement timeout, an isolation waits for a message for this many stall timeouts. */
    private static final int ISOLATION_STALLS = 10;

    final int stallTicks;
    /** The connection's time. It advances only while the connection has work for its timer. */
    int ticks;

    private final GroupMember connection;
    private final GroupConsumers shard;
    private @Nullable LentMessage oldest;
    private @Nullable LentMessage newest;
    private long lastOrder;
    private long completedOrder;
    private int respondedAtTick;
    private int timedOut;
    /** Whether a listed message may limit the number of its neighbours. */
    private boolean isolating;
    /** The message that has last waited for the list to shrink. Other groups must not refill the list meanwhile. */
    private @Nullable LentMessage awaited;
    /** The message for whose timeout the connection was closed. */
    private @Nullable LentMessage fatal;

    ConnectionLoans(GroupMember connection, GroupConsumers shard) {
        this.connection = connection;
        this.shard = shard;
        this.stallTicks = ticksOf(shard.policies.stallMillis());
    }

    private static int ticksOf(int millis) {
        return (millis + GroupConsumers.TICK_MILLIS - 1) / GroupConsumers.TICK_MILLIS;
    }

    private static int timeoutTicks(LentMessage message) {
        Retries retries = message.retries();
        return retries == null ? 0 : ticksOf(retries.ackTimeoutMillis());
    }

    boolean isEmpty() {
        return oldest == null;
    }

    Stream<LentMessage> stream() {
        return Stream.iterate(oldest, Objects::nonNull, each -> each.next);
    }

    void sent(LentMessage message) {
        message.state = State.SENT;
        message.order = ++lastOrder;
        message.orderInGroup = ++message.feed.consumer.stalls.lastOrder;
        message.sinceTick = ticks;
        message.timerFromTick = ticks;
        message.previous = newest;
        if (newest == null) {
            oldest = message;
        } else {
            newest.next = message;
        }
        newest = message;
        isolating |= Suspicion.inFlightMax(message) != Suspicion.UNLIMITED;
    }

    /** Removes a message. The timeouts of all later ones start again, since the client may have queued them. */
    void responded(LentMessage message) {
        completedOrder = Math.max(completedOrder, message.order);
        respondedAtTick = ticks;
        timedOut -= message.state == State.TIMED_OUT ? 1 : 0;
        message.state = State.ENDED;
        if (message.previous == null) {
            oldest = message.next;
        } else {
            message.previous.next = message.next;
        }
        if (message.next == null) {
            newest = message.previous;
        } else {
            message.next.previous = message.previous;
            message.next.timerFromTick = ticks;
        }
        message.previous = null;
        message.next = null;
    }

    /** Returns whether the isolation of another message keeps a subscription from sending. */
    boolean blocks(GroupConsumer consumer) {
        awaited = awaited != null && awaited.state == State.PREFETCHED ? awaited : null;
        return (awaited != null && awaited.feed.consumer != consumer) || (isolating && isFull(Suspicion.UNLIMITED));
    }

    /** Returns whether a message must wait until it would have fewer neighbours. */
    boolean delays(LentMessage next) {
        int limit = Suspicion.inFlightMax(next);
        awaited = limit != Suspicion.UNLIMITED && isFull(limit) ? next : null;
        return awaited != null;
    }

    boolean isAwaited(LentMessage message) {
        return message == awaited;
    }

    private boolean isFull(int limit) {
        int count = 0;
        int lowest = Suspicion.UNLIMITED;
        for (LentMessage each = oldest; each != null; each = each.next) {
            if (each.state.compareTo(State.SKIPPED) < 0
                    && (timeoutTicks(each) > 0 || ticks - each.sinceTick <= ISOLATION_STALLS * stallTicks)) {
                count++;
                lowest = Math.min(lowest, Suspicion.inFlightMax(each));
            }
        }
        isolating = lowest != Suspicion.UNLIMITED;
        return count >= Math.min(limit, lowest);
    }

    /** Handles the messages that are skipped or have timed out, which may close the connection. */
    void expire(LentDeliveries client) {
        int fromTick = 0;
        boolean queued = false; // whether the client may still be working on an earlier message
        for (LentMessage each = oldest; each != null; each = each.next) {
            fromTick = Math.max(fromTick, each.timerFromTick);
            if (each.state == State.TIMED_OUT) {
                continue;
            }
            int timeout = timeoutTicks(each);
            if (timeout > 0 && !queued && ticks - fromTick > timeout) {
                if (!timeOut(each)) {
                    return;
                }
            } else if (each.order > completedOrder) {
                queued |= timeout > 0 || ticks - fromTick <= stallTicks;
            } else if (each.state != State.SKIPPED && each.isPassed() && ticks - each.sinceTick > stallTicks) {
                each.feed.consumer.skipped(each);
            }
        }
        // The session cannot skip a Packet Identifier. After a reconnect, the group's message has another.
        if (client.blockingSession() instanceof LentMessage blocking && ticks - blocking.sinceTick > stallTicks) {
            connection.closeForPacketId();
        }
    }

    /**
     * Returns a message to its queue. Closes the connection instead, and returns false, if the client seems to hang, or if
     * such messages would use half of its window: MQTT frees a Packet Identifier in no other way.
     */
    private boolean timeOut(LentMessage late) {
        int candidates = candidates(late, Cause.TIMEOUT);
        int window = Math.min(connection.receiveMaximum(), shard.policies.inFlightMax());
        if ((candidates > 1 && !late.isPassed()) || 2 * (timedOut + 1) >= window) {
            fatal = late;
            connection.closeForAckTimeout(late.feed.queue().name(), late.message.topic());
            return false;
        }
        fail(late, Cause.TIMEOUT, candidates);
        late.state = State.TIMED_OUT;
        late.sinceTick = ticks;
        timedOut++;
        late.feed.report(true);
        return true;
    }

    /** Counts the messages that may have caused a failure, as far as that matters, and the failed one only once. */
    private int candidates(LentMessage failed, Cause cause) {
        Predicate<LentMessage> other = each -> each != failed
                && !(each.state == State.TIMED_OUT
                        && each.message.publishedAtMillis() == failed.message.publishedAtMillis()
                        && each.message.topic().equals(failed.message.topic())
                        && Arrays.equals(each.message.payload(), failed.message.payload()));
        return cause == Cause.TIMEOUT && stream().noneMatch(each -> mayShareTimeout(failed, each) && other.test(each))
                ? 1
                : 1 + (int) stream().filter(other).limit(Suspicion.FEW_MESSAGES).count();
    }

    /**
     * Returns whether a message may have timed out because of another one. A blocked handler or a failed batch leaves
     * consecutive messages unacknowledged, and a frozen client any. Those that have both failed by themselves before are
     * consecutive only because they were retried together.
     */
    private boolean mayShareTimeout(LentMessage late, LentMessage other) {
        boolean consecutive = Math.abs(late.order - other.order) == 1
                || (late.feed.consumer == other.feed.consumer && Math.abs(late.orderInGroup - other.orderInGroup) == 1);
        boolean frozen = ticks - respondedAtTick > timeoutTicks(late) / 4
                && (other.state != State.TIMED_OUT || other.sinceTick > respondedAtTick);
        return (consecutive || frozen)
                && !(late.isPassed() && LoanTag.failures(late.tag) > 0 && LoanTag.failures(other.tag) > 0);
    }

    private void fail(LentMessage message, Cause cause, int candidates) {
        message.feed.consumer.release(message);
        message.feed.fail(message, Suspicion.judge(message, cause, candidates));
    }

    /** Adds the failures to the last reports of a closed connection. Those return all other messages unchanged. */
    void close(ReasonCode reason) {
        Cause common = Suspicion.causeOf(reason);
        if (fatal != null) {
            common = candidates(fatal, Cause.TIMEOUT) > 1 ? Cause.DISCONNECT : null;
        }
        List<LentMessage> open =
                stream().filter(each -> each.state != State.TIMED_OUT).toList();
        for (LentMessage each : open) {
            Cause cause = each == fatal ? Cause.TIMEOUT : common;
            if (each.retries() != null && (cause != null || each.isSentAt(QoS.EXACTLY_ONCE))) {
                cause = Objects.requireNonNullElse(cause, Cause.DISCONNECT);
                fail(each, cause, candidates(each, cause));
            }
        }
        for (LentMessage each : open) {
            if (each.retries() == null && each.isSentAt(QoS.EXACTLY_ONCE)) { // [MQTT-4.8.2-5]
                fail(each, Cause.INTERRUPTED, 1);
            }
        }
    }
}
