package io.covey.observability;

import io.covey.protocol.pacing.LogThrottle;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the consumers that wait, and those that make others wait, a few lines a minute. Thread-safe. */
final class DeliveryLog {
    private static final int LINES_MAX = 10;
    private static final Logger LOG = LoggerFactory.getLogger(DeliveryLog.class);

    private final LogThrottle stuck = new LogThrottle(TimeUnit.MINUTES.toNanos(1), LINES_MAX);
    private final LogThrottle skipped = new LogThrottle(TimeUnit.MINUTES.toNanos(1), LINES_MAX);
    private final LogThrottle timedOut = new LogThrottle(TimeUnit.MINUTES.toNanos(1), LINES_MAX);
    private final LogThrottle atQos0 = new LogThrottle(TimeUnit.MINUTES.toNanos(1), LINES_MAX);

    synchronized void joinedAtQos0(String clientId, String filter) {
        if (atQos0.tryAcquire(System.nanoTime())) {
            LOG.warn(
                    "a member of a declared group has subscribed at QoS 0, so it receives none of the group's QoS 1"
                            + " and 2 messages; client={} group={} suppressed={}. Subscribe at QoS 1",
                    ClientLog.quoted(clientId),
                    ClientLog.quoted(filter),
                    atQos0.takeSuppressed());
        }
    }

    synchronized void ackTimedOut(String clientId, String filter, String topic) {
        if (timedOut.tryAcquire(System.nanoTime())) {
            LOG.warn(
                    "disconnecting a group member that has exceeded the acknowledgement timeout; client={} group={}"
                            + " topic={} suppressed={}. Check the worker, or raise the group's ack-timeout",
                    ClientLog.quoted(clientId),
                    ClientLog.quoted(filter),
                    ClientLog.quoted(topic),
                    timedOut.takeSuppressed());
        }
    }

    synchronized void stuck(String clientId, String waitsFor) {
        if (stuck.tryAcquire(System.nanoTime())) {
            LOG.warn(
                    "a consumer has a free window but gets no messages; client={} waitingFor={} suppressed={}. Run"
                            + " `covey explain` for the client",
                    ClientLog.quoted(clientId),
                    waitsFor.replaceAll("\\p{Cntrl}", "?"), // it may include another client id
                    stuck.takeSuppressed());
        }
    }

    synchronized void skipped(String clientId, String filter, String topic) {
        if (skipped.tryAcquire(System.nanoTime())) {
            LOG.warn(
                    "a group member has not acknowledged a message, but later ones; client={} group={} topic={}"
                            + " suppressed={}. The message is redelivered when the client disconnects, or after a declared group's ack-timeout",
                    ClientLog.quoted(clientId),
                    ClientLog.quoted(filter),
                    ClientLog.quoted(topic),
                    skipped.takeSuppressed());
        }
    }
}
