package io.covey.broker.deferral;

import io.covey.broker.sink.SinkPort;
import io.covey.broker.sink.SinkQueueReader;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.numbering.Issuer;
import io.covey.bucket.numbering.TimeScale;
import io.covey.protocol.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Publishes one tenant's deferred messages in order, as its quotas allow. Usage is measured only once per tick, so the
 * worker begins with a slow start, and again after each rejection. Confined to the shard's event loop.
 */
final class DeferredWorker implements SinkQueueReader.Listener, SinkPort.RepublishCallback {
    private static final int WINDOW = 256;
    private static final long FIRST_TICK_BYTES = 32 << 10;
    /** Publishers bypass the queue once it is closed. Until then, a new rejection finds the worker running. */
    private static final int IDLE_TICKS = 15;

    private final SinkPort port;
    private final String issuer;
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private final SinkQueueReader reader;
    private long tickBytesMax = FIRST_TICK_BYTES;
    private long tickBytes;
    private int inFlight;
    private int idleTicks;
    private boolean retrying;
    private boolean paused;
    private boolean closed;

    private record Entry(long sequence, long position, DeferredMessage deferred) {}

    DeferredWorker(SinkPort port, Result.SinkQueueList.Queue queue) {
        this.port = port;
        this.issuer = Issuer.REPUBLISH.source(queue.id() + "/" + queue.token());
        this.reader = port.open(queue, WINDOW, this);
    }

    void tick(boolean tenantDeleted) {
        idleTicks = entries.isEmpty() ? idleTicks + 1 : 0;
        if (inFlight == 0 && (tenantDeleted || idleTicks > IDLE_TICKS)) {
            closed = true;
            reader.close();
        }
        tickBytesMax = retrying ? FIRST_TICK_BYTES : Math.max(tickBytesMax, 2 * tickBytes);
        tickBytes = 0;
        paused = false;
        publish();
    }

    void reconcile(Result.SinkQueueList.Queue listed) {
        reader.reconcile(listed);
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public void opened(long incarnation, long epoch) {
        idleTicks = 0;
    }

    @Override
    public void received(long sequence, Message message) {
        idleTicks = 0;
        entries.add(new Entry(
                sequence,
                TimeScale.POSITION.numberAt(message.publishedAtMillis()) + sequence,
                DeferredMessage.decode(message)));
        if (entries.size() == 1) {
            port.loop().atEndOfTurn(this::publish);
        }
    }

    @Override
    public void fenced() {
        closed = true;
    }

    /** Publishes a batch. It retains each topic once, or a new subscriber could read a value before its predecessors. */
    private void publish() {
        if (closed || paused || inFlight > 0 || entries.isEmpty() || tickBytes >= tickBytesMax || !port.mayServe()) {
            return;
        }
        Entry first = entries.element();
        List<SinkPort.Numbered> batch = new ArrayList<>();
        Set<String> retainedTopics = new HashSet<>();
        for (Entry entry : entries) {
            Message message = entry.deferred.input().message();
            if (tickBytes >= tickBytesMax
                    || (retrying && !batch.isEmpty())
                    || (message.retain() && !retainedTopics.add(message.topic()))
                    || !Objects.equals(entry.deferred.remainder(), first.deferred.remainder())
                    || !entry.deferred.publisher().equals(first.deferred.publisher())) {
                break;
            }
            tickBytes += message.sizeBytes();
            batch.add(new SinkPort.Numbered(
                    new DeduplicationId(issuer, 0, entry.position, first.position), entry.deferred.input()));
        }
        inFlight = batch.size();
        port.publishDeferred(first.deferred.publisher(), first.deferred.remainder(), batch, this);
    }

    private void completed(int published) {
        retrying = published < inFlight;
        paused = retrying;
        inFlight = 0;
        if (published > 0) {
            long first = entries.element().sequence;
            reader.acknowledge(first, first + published - 1);
            for (int i = 0; i < published; i++) {
                entries.remove();
            }
        }
        port.loop().submit(this::publish);
    }

    @Override
    public void published() {
        completed(inFlight);
    }

    @Override
    public void rejected(int published, QuotaReason reason) {
        completed(published);
    }

    @Override
    public void invalid(int published, String reason) {
        throw new IllegalStateException("a deferred message is not validated again: " + reason);
    }

    @Override
    public void unavailable(int published, String reason) {
        completed(published);
    }
}
