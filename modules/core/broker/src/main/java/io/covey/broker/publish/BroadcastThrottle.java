package io.covey.broker.publish;

import io.covey.broker.link.Channels;
import io.covey.broker.runtime.RepeatingTimer;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.spi.BrokerEvents;
import io.covey.control.EventLoop;
import io.covey.protocol.Message;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Limits the receivers that each publisher's broadcasts have in flight [bounded resources]. The rest of a burst waits
 * with its publisher, and not in the lanes and channels ahead of other clients. A publisher may always have one
 * broadcast in flight, so it never waits for another publisher. Confined to the shard's event loop.
 *
 * <p>Routes do not count subscribers. But client ids are hashed, so a message with many persistent receivers goes to
 * nearly all partitions. The first such message goes alone, and each result estimates the following ones. Receivers that
 * bypass the buckets are counted on this shard, which is a sample of the others.
 *
 * <p>Each partition logs and stores its own copy of a message, so a large one also counts by its bytes.
 */
public final class BroadcastThrottle {
    /** The receivers in flight, which the shard's broadcasting publishers share equally. */
    static final int RECEIVERS_MAX = 16_384;

    /** A message that bypasses the buckets is a broadcast from this many receivers on one shard. */
    static final int DIRECT_RECEIVERS_MIN = 64;

    /** The least estimate for a topic other than the measured one, which limits the harm of a wrong estimate. */
    private static final int UNMEASURED_PER_PARTITION = 32;

    /** This many bytes in one partition count as a receiver, so the window holds 4 MiB. */
    static final int BYTES_PER_RECEIVER = 256;

    /** A message for this many partitions is a broadcast if its copies take {@link #LARGE_BYTES_MIN} together. */
    private static final int LARGE_PARTITIONS_MIN = 8;

    private static final int LARGE_BYTES_MIN = 32 << 10;

    private final EventLoop loop;
    private final ShardStatus status;
    private final Channels channels;
    private final BrokerEvents events;
    private final int partitionsMin;
    private final Map<String, Window> windows = new HashMap<>();
    private final RepeatingTimer expiry;

    public BroadcastThrottle(
            EventLoop loop, ShardStatus status, Channels channels, BrokerEvents events, int partitions) {
        this.loop = loop;
        this.status = status;
        this.channels = channels;
        this.events = events;
        this.partitionsMin = partitions - partitions / 8;
        this.expiry = new RepeatingTimer(
                loop, status, () -> !windows.isEmpty(), () -> windows.values().removeIf(Window::expire));
    }

    /** Returns the window of a publisher that has broadcast recently, or null. */
    @Nullable
    Window find(String publisher) {
        return windows.isEmpty() ? null : windows.get(publisher);
    }

    /** Counts a publication that is sent to this many partitions, until they have confirmed it. */
    void appending(Publication publication, int partitions) {
        if (isBroadcast(publication.message, partitions)) {
            open(publication.publisher).appending(publication, partitions);
        }
    }

    private boolean isBroadcast(Message message, int partitions) {
        return partitions >= partitionsMin
                || (partitions >= LARGE_PARTITIONS_MIN && copiedBytes(message, partitions) >= LARGE_BYTES_MIN);
    }

    private static long copiedBytes(Message message, int partitions) {
        return (long) message.payload().length * partitions;
    }

    /** Counts a publication that has been delivered directly to this many connections of the shard. */
    void delivered(Publication publication, int receivers) {
        if (receivers >= DIRECT_RECEIVERS_MIN) {
            open(publication.publisher).delivered(receivers);
        }
    }

    /** Resumes a publisher in a later task, once the responsive shards have caught up. */
    void afterChannels(Runnable resume) {
        channels.whenReceivedOrSilent(() -> loop.submit(() -> {
            if (status.mayServe()) {
                resume.run();
            }
        }));
    }

    private Window open(String publisher) {
        Window window = windows.get(publisher);
        if (window == null) {
            window = new Window();
            windows.put(publisher, window);
            expiry.schedule();
        }
        window.used = true;
        return window;
    }

    private int share() {
        return Math.max(1, RECEIVERS_MAX / windows.size());
    }

    /** The broadcasts of one publisher. */
    final class Window {
        /** One client id can have several queues, such as its connection and its delayed messages. */
        private final ArrayDeque<Runnable> waiting = new ArrayDeque<>(1);

        private String measuredTopic = "";
        private int estimate = RECEIVERS_MAX;
        /** The estimated receivers of the unconfirmed appends. */
        private int appending;
        /** The direct deliveries since the publisher last yielded. */
        private int delivered;

        private boolean yielding;
        private boolean used;

        /** Returns whether a message for this many partitions has to wait. */
        boolean blocks(Message message, int partitions) {
            return yielding || (appending >= share() && isBroadcast(message, partitions));
        }

        /** Runs the callback once, when the window has capacity. */
        void await(Runnable resume) {
            waiting.add(resume);
            events.broadcastThrottled();
        }

        private void appending(Publication publication, int partitions) {
            boolean measured = publication.message.topic().equals(measuredTopic);
            publication.window = this;
            publication.receivers = 0;
            int byReceivers = Math.max(estimate, measured ? partitions : partitions * UNMEASURED_PER_PARTITION);
            long byBytes = copiedBytes(publication.message, partitions) / BYTES_PER_RECEIVER;
            publication.estimate = Math.max(byReceivers, (int) Math.min(RECEIVERS_MAX, byBytes));
            appending += publication.estimate;
        }

        /** Releases a publication that all buckets have confirmed. */
        void confirmed(Publication publication) {
            appending -= publication.estimate;
            boolean duplicate = publication.origin != null && publication.receivers == 0;
            if (!duplicate) {
                // The estimate falls gradually, because a burst may mix small and large broadcasts.
                estimate = Math.max(publication.receivers, estimate / 2);
                measuredTopic = publication.message.topic();
            }
            resume();
        }

        /** Yields after each share, until this loop has polled its sockets and the other shards have caught up. */
        private void delivered(int receivers) {
            delivered += receivers;
            if (delivered >= share() && !yielding) {
                yielding = true;
                loop.atEndOfTurn(() -> channels.whenReceivedOrSilent(() -> loop.submit(this::yielded)));
            }
        }

        private void yielded() {
            yielding = false;
            delivered = 0;
            resume();
        }

        private void resume() {
            while (!waiting.isEmpty() && !yielding && appending < share() && status.mayServe()) {
                waiting.remove().run();
            }
        }

        /** Returns whether the window has been idle since the last call, so that its estimate may be stale. */
        private boolean expire() {
            boolean idle = !used && appending == 0 && !yielding;
            used = false;
            return idle;
        }
    }
}
