package io.covey.broker.publish;

import io.covey.broker.link.Channels;
import io.covey.broker.runtime.RepeatingTimer;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.spi.BrokerEvents;
import io.covey.broker.spi.MessageSource;
import io.covey.bucket.command.Result;
import io.covey.control.EventLoop;
import io.covey.protocol.Message;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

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

    /** Returns whether a publication has to wait for its publisher's earlier broadcasts. If so, it is suspended. */
    boolean suspends(Publication publication, RouteCache.Destinations to) {
        Window window = windows.isEmpty() || !isCounted(publication) ? null : windows.get(publication.publisher);
        if (window == null || !window.blocks(publication.message, to.appends().partitions().length)) {
            return false;
        }
        // Reading continues up to the limit of pending publishes, so that pings and acknowledgements arrive.
        window.waiting.add(publication.suspend());
        events.broadcastThrottled();
        return true;
    }

    /** Returns false for the messages that come singly from many publishers, which would only shrink each share. */
    static boolean isCounted(Publication publication) {
        return publication.source != MessageSource.WILL
                && publication.source != MessageSource.EVENT
                && publication.source != MessageSource.CERTIFICATE;
    }

    /** Counts a publication that is sent to this many partitions, until they have confirmed it. */
    void appending(Publication publication, int partitions) {
        if (isBroadcast(publication.message, partitions) && isCounted(publication)) {
            publication.broadcast = open(publication.publisher).appending(publication, partitions);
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
        if (receivers >= DIRECT_RECEIVERS_MIN && isCounted(publication)) {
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

    /** One broadcast that buckets have yet to confirm. */
    static final class Broadcast {
        private final Window window;
        private final Publication publication;
        /** The receivers that the window has counted in advance. */
        private final int estimate;
        /** The receivers that the buckets have reported. A bucket's broadcast logs count as one. */
        private int receivers;

        private Broadcast(Window window, Publication publication, int estimate) {
            this.window = window;
            this.publication = publication;
            this.estimate = estimate;
        }

        void appended(Result.Appended appended) {
            receivers += appended.isDuplicate() ? 0 : appended.matched() - Math.max(0, appended.logged() - 1);
        }

        /** Releases the broadcast, after all buckets have confirmed it. */
        void confirmed() {
            window.confirmed(this);
        }
    }

    /** The broadcasts of one publisher. */
    private final class Window {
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

        private Broadcast appending(Publication publication, int partitions) {
            boolean measured = publication.message.topic().equals(measuredTopic);
            int byReceivers = Math.max(estimate, measured ? partitions : partitions * UNMEASURED_PER_PARTITION);
            long byBytes = copiedBytes(publication.message, partitions) / BYTES_PER_RECEIVER;
            Broadcast broadcast =
                    new Broadcast(this, publication, Math.max(byReceivers, (int) Math.min(RECEIVERS_MAX, byBytes)));
            appending += broadcast.estimate;
            return broadcast;
        }

        private void confirmed(Broadcast broadcast) {
            appending -= broadcast.estimate;
            boolean duplicate = broadcast.publication.origin != null && broadcast.receivers == 0;
            if (!duplicate) {
                // The estimate falls gradually, because a burst may mix small and large broadcasts.
                estimate = Math.max(broadcast.receivers, estimate / 2);
                measuredTopic = broadcast.publication.message.topic();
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
