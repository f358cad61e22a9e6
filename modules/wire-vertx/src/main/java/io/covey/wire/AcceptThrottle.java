package io.covey.wire;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Hands the accepted connections of a listener to the event loops, a few in each turn. After a power cut thousands of clients come at once. A loop that took them
 * all over in one turn would keep the clients waiting that it serves already.
 *
 * <p>A connection also waits while too many others have not sent their CONNECT. In a crowd these send it soon, and nobody is refused. Where somebody opens connections and
 * says nothing, those that have waited for long are closed.
 *
 * <p>The thread that accepts owns this; {@link #left} and {@link #isLate} may be called from any thread.
 */
final class AcceptThrottle {
    /** So many connections may be on their way to each loop. */
    static final int PER_LOOP = 16;

    /** A connection waits for so long at most until others have sent their CONNECT. By default a client has the same time for its own. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How soon the connections that wait for others' CONNECT look again. */
    private static final int LOOK_MILLIS = 10;

    private final ConnectionGate gate;
    private final int underWayMax;
    private final AtomicInteger underWay = new AtomicInteger();

    /** For each connection that {@link #underWay} counts, whether it is late. An attribute of the channel would take memory for the connection's whole life. */
    private final Map<Channel, Boolean> lateness = new ConcurrentHashMap<>();

    private final ArrayDeque<Arrival> waiting = new ArrayDeque<>();

    /**
     * Whether connections wait. The accepting thread sets this field and then reads {@link #underWay}; {@link #left} counts down and then reads this field. So
     * at least one of them sees that a waiting connection may go on.
     */
    private volatile boolean someWait;

    private final AtomicBoolean goesOn = new AtomicBoolean();
    private boolean looksAgain;

    private record Arrival(ChannelHandlerContext accepting, Channel connection, long sinceNanos) {}

    /** @param loops how many event loops take connections over */
    AcceptThrottle(int loops, ConnectionGate gate) {
        this.gate = gate;
        underWayMax = PER_LOOP * loops;
    }

    /** A connection was accepted. The other handlers of the listening socket see it when the loops have room. */
    void arrived(ChannelHandlerContext accepting, Channel connection) {
        waiting.add(new Arrival(accepting, connection, gate.nanos()));
        goOn();
    }

    private void goOn() {
        someWait = true;
        while (!waiting.isEmpty() && underWay.get() < underWayMax) {
            Arrival next = waiting.element();
            boolean mustWait = !gate.takesSilent(underWay.get());
            if (mustWait && gate.nanos() - next.sinceNanos < PATIENCE_NANOS) {
                lookAgain(next.accepting);
                break;
            }
            waiting.remove();
            underWay.incrementAndGet();
            lateness.put(next.connection, mustWait);
            next.accepting.fireChannelRead(next.connection);
        }
        someWait = !waiting.isEmpty();
    }

    private void lookAgain(ChannelHandlerContext accepting) {
        if (!looksAgain) {
            looksAgain = true;
            var unused = accepting
                    .executor()
                    .schedule(
                            () -> {
                                looksAgain = false;
                                goOn();
                            },
                            LOOK_MILLIS,
                            TimeUnit.MILLISECONDS);
        }
    }

    /** Whether a connection has waited too long for others to send their CONNECT, and is to be closed. */
    boolean isLate(Channel connection) {
        return lateness.getOrDefault(connection, false);
    }

    /** A connection's loop has ended the turn in which it took the connection over, or the connection is closed. Only the first call counts. */
    void left(Channel connection) {
        if (lateness.remove(connection) == null) {
            return;
        }
        underWay.decrementAndGet();
        if (someWait && goesOn.compareAndSet(false, true)) {
            Objects.requireNonNull(connection.parent()).eventLoop().execute(() -> {
                goesOn.set(false);
                goOn();
            });
        }
    }

    /** Gives up the connections that wait, and returns them. */
    List<Channel> close() {
        List<Channel> given = waiting.stream().map(Arrival::connection).toList();
        waiting.clear();
        return given;
    }
}
