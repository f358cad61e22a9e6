package io.covey.wire.channel;

import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.ReasonCode;
import io.covey.wire.loop.VertxEventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Limits the time for which the packets of a client that has closed its connection are still processed. Confined to
 * the connection's event loop.
 */
final class InputDrain {
    static final int SECONDS_MAX = 30;

    private final ScheduledFuture<?> timer;
    private final List<Runnable> afterwards = new ArrayList<>(0);

    /** @param timedOut must close the connection */
    InputDrain(VertxEventLoop loop, ConnectionGate gate, Runnable timedOut) {
        long deadlineNanos = gate.nanos() + TimeUnit.SECONDS.toNanos(SECONDS_MAX);
        Runnable check = () -> {
            if (gate.nanos() - deadlineNanos >= 0) {
                timedOut.run();
            }
        };
        timer = loop.eventLoop().scheduleWithFixedDelay(check, 1, 1, TimeUnit.SECONDS);
    }

    /** Returns the cause, for the log, of dropping the remaining packets at a limit. */
    static ProtocolViolation exceeded() {
        return new ProtocolViolation(
                ReasonCode.QUOTA_EXCEEDED, "MQTT 5.0, 3.14.2.1", ProtocolViolation.UNPROCESSED_INPUT);
    }

    void whenFinished(Runnable task) {
        afterwards.add(task);
    }

    void finish() {
        timer.cancel(false);
        afterwards.forEach(Runnable::run);
    }
}
