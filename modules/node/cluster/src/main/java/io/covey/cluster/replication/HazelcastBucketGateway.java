package io.covey.cluster.replication;

import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.spi.exception.RetryableException;
import io.covey.broker.spi.BucketGateway;
import io.covey.bucket.batch.Batch;
import io.covey.cluster.ReplicaSyncs;
import io.covey.cluster.pacing.LargeTransfer;
import io.covey.cluster.pacing.ResponseTimeouts;
import io.covey.control.EventLoop;
import io.covey.storage.format.PayloadPool;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Sends one shard's batches to the bucket owners. Confined to the shard's event loop, to which Hazelcast's threads pass
 * the responses.
 *
 * <p>Batches of one loop iteration for the same partition thread of a member share one message ({@link ThreadQueue}). The
 * lane retries a batch that was not confirmed.
 */
public final class HazelcastBucketGateway implements BucketGateway {
    /**
     * After a batch has been unconfirmed for this long, backups compare their versions with the owner's, and a lagging
     * one copies the bucket. The delay avoids doing that during a migration, which also withholds confirmation.
     */
    static final int COMPARED_AFTER_MICROS = 500_000;

    /** How often batches with large payloads check whether the node's budget for transfers has capacity again. */
    private static final int BUDGET_POLL_MICROS = 2_000;

    private final HazelcastBuckets buckets;
    private final EventLoop loop;
    private final long timeoutMicros;
    private final ResponseTimeouts timeouts;
    private final @Nullable Attempt[] inFlight;

    /** Per partition: the sequence number of the latest batch. */
    private final long[] sequences;

    /**
     * Per partition: when the current batch was first reported unconfirmed, or when replicas were last compared; 0 if
     * neither happened.
     */
    private final long[] unconfirmedSinceMicros;

    /** Per partition: whether the current batch is sent alone, because a shared message got no response. */
    private final boolean[] sentAlone;

    /** Per partition: the size of the current batch's response if the owner has reported it as oversized, otherwise 0. */
    private final long[] oversizedBytes;

    private final Map<PartitionLocator.ThreadLocation, ThreadQueue> bundles = new HashMap<>();
    /** Bundles that are waiting for a response. */
    private final Set<ThreadQueue> awaited = new HashSet<>();
    /** The number of messages in flight, including abandoned ones. */
    private final AtomicInteger inFlightCount = new AtomicInteger();

    private boolean watching;

    /** How often all batches were abandoned. */
    private int abandons;

    private final ReplicaSyncs syncs;

    /** One attempt to send a batch. */
    private static final class Attempt {
        private final int partition;
        private final Batch batch;
        private final BatchCallback answer;
        private final List<byte[]> largePayloads;
        private final int abandonsBefore;
        private long sentAtMicros;

        Attempt(int partition, Batch batch, BatchCallback answer, int abandonsBefore) {
            this.abandonsBefore = abandonsBefore;
            this.partition = partition;
            this.batch = batch;
            this.answer = answer;
            this.largePayloads = batch.largePayloads();
        }
    }

    /** The batches for one partition thread of a member. While some are in flight, the others wait. */
    private static final class ThreadQueue {
        private final PartitionLocator.ThreadLocation place;
        private final List<Attempt> waiting = new ArrayList<>();
        private @Nullable List<Attempt> sent;
        private long deadlineMicros;
        private boolean sendComes;
        private boolean pollComes;

        ThreadQueue(PartitionLocator.ThreadLocation place) {
            this.place = place;
        }
    }

    /** @param timeoutMillis the shortest response timeout, after which batches are retried */
    HazelcastBucketGateway(HazelcastBuckets buckets, EventLoop loop, int timeoutMillis) {
        this.buckets = buckets;
        this.loop = loop;
        this.syncs = new ReplicaSyncs(buckets::sync, loop::monotonicMicros, task -> {
            loop.submit(task);
            loop.wakeUp();
        });
        this.timeoutMicros = timeoutMillis * 1_000L;
        this.timeouts = new ResponseTimeouts(buckets.partitionCount(), timeoutMicros);
        this.inFlight = new Attempt[buckets.partitionCount()];
        this.sequences = new long[buckets.partitionCount()];
        this.unconfirmedSinceMicros = new long[buckets.partitionCount()];
        this.oversizedBytes = new long[buckets.partitionCount()];
        this.sentAlone = new boolean[buckets.partitionCount()];
    }

    @Override
    public int partitionCount() {
        return buckets.partitionCount();
    }

    @Override
    public boolean exceedsLimits(int partition) {
        return buckets.load().exceedsLimits(partition);
    }

    @Override
    public long tickDueMillis(int partition) {
        return buckets.load().tickDueMillis(partition);
    }

    @Override
    public long lastWorkMillis() {
        return buckets.load().lastWorkMillis();
    }

    @Override
    public void submit(int partition, Batch batch, BatchCallback answer) {
        Attempt attempt = new Attempt(partition, batch, answer, abandons);
        attempt.largePayloads.forEach(PayloadPool::register);
        inFlight[partition] = attempt;
        if (sequences[partition] != batch.sequence() || batch.isRead()) {
            sequences[partition] = batch.sequence();
            unconfirmedSinceMicros[partition] = 0;
            sentAlone[partition] &= batch.isRead();
            oversizedBytes[partition] = 0;
        }
        PartitionLocator.ThreadLocation place = buckets.owner(partition);
        if (place == null) {
            loop.submit(() -> {
                if (inFlight[partition] == attempt) {
                    unknown(attempt, "no owner");
                }
            });
            return;
        }
        // A slow partition would delay the others. Large batches stay together, because they may share their payloads.
        boolean isAlone = sentAlone[partition] || (timeouts.isSlow(partition) && !isLarge(attempt));
        ThreadQueue bundle = isAlone ? new ThreadQueue(place) : bundles.computeIfAbsent(place, ThreadQueue::new);
        bundle.waiting.add(attempt);
        sendAtEndOfTurn(bundle);
    }

    private void sendAtEndOfTurn(ThreadQueue bundle) {
        if (bundle.sent == null && !bundle.sendComes && !bundle.waiting.isEmpty()) {
            bundle.sendComes = true;
            loop.atEndOfTurn(() -> {
                bundle.sendComes = false;
                send(bundle);
            });
        }
    }

    private void send(ThreadQueue bundle) {
        if (bundle.sent != null || bundle.waiting.isEmpty()) {
            return;
        }
        LargeTransfer transfer = hasLarge(bundle.waiting) ? buckets.newTransfer(bundle) : null;
        List<Attempt> sent = take(bundle, transfer);
        if (sent.isEmpty()) {
            if (transfer != null && bundle.waiting.isEmpty()) {
                transfer.cancel(); // a late response has confirmed the batches
            } else {
                pollBudget(bundle);
            }
            return;
        }
        List<OwnerBatchOperation.Part> parts = new ArrayList<>(sent.size());
        long now = loop.monotonicMicros();
        long shortestTimeout = Long.MAX_VALUE;
        for (Attempt attempt : sent) {
            attempt.sentAtMicros = now;
            parts.add(new OwnerBatchOperation.Part(attempt.partition, new EncodedBatch(attempt.batch)));
            shortestTimeout = Math.min(shortestTimeout, timeouts.micros(attempt.partition));
        }
        bundle.sent = sent;
        bundle.deadlineMicros = now + shortestTimeout + (transfer == null ? 0 : transfer.extraTimeoutMicros());
        awaited.add(bundle);
        watch();
        inFlightCount.incrementAndGet();
        try {
            var unused = buckets.send(bundle.place, parts, transfer)
                    .whenCompleteAsync(
                            (value, failure) -> arrived(transfer, () -> onResponse(bundle, sent, value, failure)),
                            Runnable::run);
        } catch (RuntimeException refusedHere) {
            arrived(transfer, () -> onResponse(bundle, sent, null, refusedHere));
        }
    }

    private boolean isLarge(Attempt attempt) {
        return oversizedBytes[attempt.partition] > 0 || !attempt.largePayloads.isEmpty();
    }

    private boolean hasLarge(List<Attempt> attempts) {
        for (int i = 0; i < attempts.size(); i++) {
            if (isLarge(attempts.get(i))) {
                return true;
            }
        }
        return false;
    }

    /** Removes the batches for the next message from those that wait. Large batches stay if the transfer has no capacity for them. */
    private List<Attempt> take(ThreadQueue bundle, @Nullable LargeTransfer transfer) {
        if (transfer == null) {
            List<Attempt> next =
                    bundle.waiting.subList(0, Math.min(OwnerBatchOperation.BATCHES_MAX, bundle.waiting.size()));
            List<Attempt> taken = List.copyOf(next);
            next.clear();
            return taken;
        }
        bundle.waiting.removeIf(attempt -> inFlight[attempt.partition] != attempt);
        List<Attempt> taken = new ArrayList<>();
        for (Attempt attempt : bundle.waiting) {
            if (taken.size() < OwnerBatchOperation.BATCHES_MAX
                    && transfer.tryAdd(attempt.largePayloads, oversizedBytes[attempt.partition])) {
                taken.add(attempt);
            }
        }
        bundle.waiting.removeAll(taken);
        return taken;
    }

    private void pollBudget(ThreadQueue bundle) {
        if (!bundle.pollComes) {
            bundle.pollComes = true;
            loop.schedule(BUDGET_POLL_MICROS, () -> {
                bundle.pollComes = false;
                send(bundle);
            });
        }
    }

    /** Passes a response from the I/O thread to the event loop. The last outstanding response wakes the loop. */
    private void arrived(@Nullable LargeTransfer transfer, Runnable answer) {
        loop.submit(
                transfer == null
                        ? answer
                        : () -> {
                            transfer.release(); // on the loop, so that queued responses still count
                            answer.run();
                        });
        if (inFlightCount.decrementAndGet() == 0) {
            loop.wakeUp();
        }
    }

    private void onResponse(
            ThreadQueue bundle, List<Attempt> sent, @Nullable Object value, @Nullable Throwable failure) {
        if (value != null && sent.getFirst().abandonsBefore == abandons) {
            long micros = loop.monotonicMicros() - sent.getFirst().sentAtMicros;
            sent.forEach(attempt -> timeouts.responded(attempt.partition, micros));
        }
        if (bundle.sent != sent) {
            if (value != null) {
                onLateResponse(sent, buckets.readAll(value));
            }
            return;
        }
        bundle.sent = null;
        awaited.remove(bundle);
        BatchResponse[] answers = value == null ? null : buckets.readAll(value);
        int requeued = 0;
        for (int i = 0; i < sent.size(); i++) {
            Attempt attempt = sent.get(i);
            if (inFlight[attempt.partition] != attempt) {
                continue;
            }
            if (answers != null && answers[i] instanceof BatchResponse.Oversized oversized) {
                oversizedBytes[attempt.partition] = oversized.bytes();
                // The owner sends the first large result, so a newer batch must not get ahead of this one.
                bundle.waiting.add(requeued++, attempt);
            } else if (answers != null) {
                completed(attempt, answers[i]);
            } else {
                // One stalled backup delays the response to all batches of a message, so they are retried separately.
                // If only the first partition was migrating, the other batches may share a message again.
                sentAlone[attempt.partition] |= i == 0 || !(failure instanceof RetryableException);
                unknown(attempt, failure == null ? "unanswered" : cause(failure));
            }
        }
        syncs.send();
        sendAtEndOfTurn(bundle);
    }

    /**
     * Confirms the retries of batches whose earlier attempt has timed out. Otherwise nothing would be confirmed while an
     * owner needs longer than the timeout, and the retries would keep it that slow [degraded progress].
     */
    private void onLateResponse(List<Attempt> sent, BatchResponse[] answers) {
        for (int i = 0; i < sent.size(); i++) {
            Attempt late = sent.get(i);
            Attempt retry = inFlight[late.partition];
            // A replica that has left since then may be back at the same address, without the batch.
            if (retry == null || retry.batch != late.batch || late.abandonsBefore != abandons) {
                continue;
            }
            if (answers[i] instanceof BatchResponse.Applied) {
                completed(retry, answers[i]);
            } else if (answers[i] instanceof BatchResponse.Oversized oversized) {
                oversizedBytes[late.partition] = oversized.bytes();
            }
        }
        syncs.send();
        watch(); // the syncs may time out
    }

    /** Schedules a check for response timeouts while messages are in flight. */
    private void watch() {
        if (!watching) {
            watching = true;
            loop.schedule(timeoutMicros / 2, this::abandonTimedOut);
        }
    }

    private void abandonTimedOut() {
        watching = false;
        long now = loop.monotonicMicros();
        for (ThreadQueue bundle : new ArrayList<>(awaited)) {
            List<Attempt> sent = bundle.sent;
            if (sent != null && now >= bundle.deadlineMicros) {
                onResponse(bundle, sent, null, null);
            } else if (sent != null) {
                watch();
            }
        }
        if (syncs.failOverdue()) {
            watch();
        }
    }

    /**
     * Abandons all batches in flight, so that lanes retry them. Buckets deduplicate retries. Thread-safe.
     */
    void abandon() {
        loop.submit(() -> {
            abandons++;
            timeouts.reset();
            bundles.values().forEach(bundle -> bundle.waiting.clear());
            bundles.clear();
            List<Attempt> given = new ArrayList<>();
            for (Attempt attempt : inFlight) {
                if (attempt != null) {
                    given.add(attempt);
                }
            }
            given.forEach(attempt -> unknown(attempt, "member left"));
            syncs.abandon();
        });
    }

    private void completed(Attempt attempt, BatchResponse onResponse) {
        if (onResponse instanceof BatchResponse.Applied applied) {
            inFlight[attempt.partition] = null;
            // An owner with Covey 0.6 names all members for a read.
            if (applied.replicas() != ReplicaSyncs.NO_MEMBER && !attempt.batch.isRead()) {
                syncs.await(applied.replicas(), buckets.addresses(), attempt.answer.written(applied.result()));
            } else {
                attempt.answer.confirmed(applied.result());
            }
        } else if (onResponse instanceof BatchResponse.Refused refused) {
            inFlight[attempt.partition] = null;
            attempt.answer.refused(refused.refusal());
        } else if (onResponse instanceof BatchResponse.Missing) {
            unknown(attempt, "bucket missing");
        } else {
            compareIfOverdue(attempt.partition);
            unknown(attempt, "unconfirmed");
        }
    }

    private void compareIfOverdue(int partition) {
        long now = loop.monotonicMicros();
        if (unconfirmedSinceMicros[partition] == 0) {
            unconfirmedSinceMicros[partition] = now;
        } else if (now - unconfirmedSinceMicros[partition] >= COMPARED_AFTER_MICROS) {
            unconfirmedSinceMicros[partition] = now;
            buckets.compareReplicas(partition);
        }
    }

    private void unknown(Attempt attempt, String cause) {
        inFlight[attempt.partition] = null;
        attempt.answer.unknown(cause);
    }

    /** Maps a failure to one of a few fixed values, since it becomes a metric label. */
    private static String cause(Throwable failure) {
        if (failure instanceof HazelcastInstanceNotActiveException) {
            return "member stopped";
        }
        return failure instanceof RetryableException ? "bucket moving" : INTERNAL_ERROR;
    }
}
