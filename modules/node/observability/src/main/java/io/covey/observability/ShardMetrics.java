package io.covey.observability;

import io.covey.broker.spi.BrokerEvents;
import io.covey.broker.spi.ClientName;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.spi.TenantTraffic;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QuotaReason;
import io.covey.connection.spi.ConnectionEvent;
import io.covey.connection.spi.PublishOutcome;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The message counters of one shard. Only the shard's event loop writes them, so counting needs no atomic instructions
 * and no allocation [lock-free metrics]. Rare events are passed to {@link BrokerMetrics}. The counters are not reset
 * when the node rejoins the cluster.
 *
 * <p>Consecutive per-message events with the same label form a <em>run</em>, which is summed in plain fields. It is added
 * to the counters when the label changes, and at the end of the turn, before the turn's packets are written.
 */
final class ShardMetrics implements BrokerEvents {
    /** Bucket bounds in microseconds. Delivery latency has millisecond resolution. */
    static final long[] DELIVERY_MICROS = {
        1_000,
        2_000,
        5_000,
        10_000,
        25_000,
        50_000,
        100_000,
        250_000,
        500_000,
        1_000_000,
        2_500_000,
        5_000_000,
        10_000_000,
        60_000_000
    };

    static final long[] BATCH_COMMANDS = {1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1_024};

    private static final long MICROS_PER_MILLI = 1_000;

    /** Indexes into the counter array. The first four counters have three cells each, one per QoS. */
    private static final int RECEIVED = 0;

    private static final int RECEIVED_BYTES = 3;
    private static final int SENT = 6;
    private static final int SENT_BYTES = 9;
    private static final int RECONCILED = 12;
    private static final int SUBSCRIPTIONS = 13;
    private static final int STUCK = 14;
    private static final int KICKED = 15;
    private static final int LOST = 16;
    private static final int SHARED = 17;
    private static final int THROTTLED = 18;
    private static final int ADMITTED = 19;
    private static final int ARRIVED = ADMITTED + MessageSource.values().length;
    private static final int OUTCOMES = ARRIVED + 1;
    private static final int CELLS_COUNT = OUTCOMES + PublishOutcome.values().length;

    /** Padding at both ends of the array, which prevents false sharing between event loops. */
    private static final int MARGIN = 8;

    private final BrokerMetrics node;
    private final TopicTraffic.Recorder traffic;
    private final AtomicLongArray cells = new AtomicLongArray(CELLS_COUNT + 2 * MARGIN);
    private final Histogram.SingleWriter acknowledgements = new Histogram.SingleWriter(Histogram.LATENCY_MICROS);
    private final Histogram.SingleWriter deliveries = new Histogram.SingleWriter(DELIVERY_MICROS);
    private final Histogram.SingleWriter batches = new Histogram.SingleWriter(Histogram.LATENCY_MICROS);
    private final Histogram.SingleWriter batchCommands = new Histogram.SingleWriter(BATCH_COMMANDS);
    private final Histogram.SingleWriter takeovers = new Histogram.SingleWriter(Histogram.LATENCY_MICROS);

    private final Runnable flush = this::flush;
    private Consumer<Runnable> atEndOfTurn = Runnable::run;
    private boolean flushScheduled;

    // The current runs. One without a label, or with a negative latency, is empty.
    private int arrived;
    private @Nullable PublishOutcome outcome;
    private int ended;
    private @Nullable QoS receivedQos;
    private int received;
    private long receivedBytes;
    private @Nullable MessageSource source;
    private int admitted;
    private @Nullable QoS sentQos;
    private int sent;
    private long sentBytes;
    private long latencyMillis = -1;
    private int delivered;
    private final Histogram.Run acknowledged = new Histogram.Run(acknowledgements);

    ShardMetrics(BrokerMetrics node, Meters meters) {
        this.node = node;
        this.traffic = node.traffic().newRecorder();
        for (QoS qos : QoS.values()) {
            String level = Integer.toString(qos.value());
            show(meters, Metric.MESSAGES_RECEIVED, RECEIVED + qos.value(), level);
            show(meters, Metric.PAYLOAD_RECEIVED_BYTES, RECEIVED_BYTES + qos.value(), level);
            show(meters, Metric.MESSAGES_SENT, SENT + qos.value(), level);
            show(meters, Metric.PAYLOAD_SENT_BYTES, SENT_BYTES + qos.value(), level);
        }
        for (MessageSource each : MessageSource.values()) {
            show(
                    meters,
                    Metric.MESSAGES_ADMITTED,
                    ADMITTED + each.ordinal(),
                    each.name().toLowerCase(Locale.ROOT));
        }
        show(meters, Metric.PUBLISH_PACKETS, ARRIVED);
        for (PublishOutcome each : PublishOutcome.values()) {
            show(
                    meters,
                    Metric.PUBLISH_OUTCOMES,
                    OUTCOMES + each.ordinal(),
                    each.name().toLowerCase(Locale.ROOT));
        }
        show(meters, Metric.BROADCASTS_THROTTLED, THROTTLED);
        show(meters, Metric.HINTS_LOST, LOST);
        show(meters, Metric.HINTS_RECONCILED, RECONCILED);
        show(meters, Metric.SUBSCRIPTIONS_TRANSIENT, SUBSCRIPTIONS);
        show(meters, Metric.SUBSCRIPTIONS_SHARED, SHARED);
        show(meters, Metric.STUCK_SESSIONS, STUCK);
        show(meters, Metric.SESSIONS_KICKED, KICKED);
        meters.register(Metric.PUBLISH_ACKNOWLEDGE_SECONDS, acknowledgements);
        meters.register(Metric.PUBLISH_DELIVERY_SECONDS, deliveries);
        meters.register(Metric.BATCH_SECONDS, batches);
        meters.register(Metric.BATCH_COMMANDS, batchCommands);
        meters.register(Metric.TAKEOVER_SECONDS, takeovers);
    }

    private void show(Meters meters, Metric metric, int cell, String... labels) {
        meters.register(metric, () -> cells.getOpaque(MARGIN + cell), labels);
    }

    private void add(int cell, long by) {
        int index = MARGIN + cell;
        cells.setOpaque(index, cells.getPlain(index) + by);
    }

    private void set(int cell, long value) {
        cells.setOpaque(MARGIN + cell, value);
    }

    @Override
    public void batchPerTurn(Consumer<Runnable> endOfTurn) {
        atEndOfTurn = endOfTurn;
    }

    private void flushLater() {
        if (!flushScheduled) {
            flushScheduled = true;
            atEndOfTurn.accept(flush);
        }
    }

    private void flush() {
        flushScheduled = false;
        flushPackets();
        flushReceived();
        flushAdmitted();
        flushSent();
        flushDelivered();
        acknowledged.flush();
    }

    /** Adds the arrivals first, so that no outcome is visible before its packet. */
    private void flushPackets() {
        add(ARRIVED, arrived);
        arrived = 0;
        if (outcome != null) {
            add(OUTCOMES + outcome.ordinal(), ended);
            outcome = null;
        }
    }

    private void flushReceived() {
        if (receivedQos != null) {
            add(RECEIVED + receivedQos.value(), received);
            add(RECEIVED_BYTES + receivedQos.value(), receivedBytes);
            receivedQos = null;
        }
    }

    private void flushAdmitted() {
        if (source != null) {
            add(ADMITTED + source.ordinal(), admitted);
            source = null;
        }
    }

    private void flushSent() {
        if (sentQos != null) {
            add(SENT + sentQos.value(), sent);
            add(SENT_BYTES + sentQos.value(), sentBytes);
            sentQos = null;
        }
    }

    private void flushDelivered() {
        if (latencyMillis >= 0) {
            deliveries.record(latencyMillis * MICROS_PER_MILLI, delivered);
            latencyMillis = -1;
        }
    }

    @Override
    public void publishesArrived(int count) {
        arrived += count;
        flushLater();
    }

    @Override
    public void publishesEnded(PublishOutcome next, int count) {
        if (next == outcome) {
            ended += count;
            return;
        }
        flushPackets();
        outcome = next;
        ended = count;
        flushLater();
    }

    @Override
    public void publishesAbandoned() {
        flushPackets();
        long pending = cells.getPlain(MARGIN + ARRIVED);
        for (PublishOutcome each : PublishOutcome.values()) {
            pending -= cells.getPlain(MARGIN + OUTCOMES + each.ordinal());
        }
        add(OUTCOMES + PublishOutcome.DROPPED_NODE_UNAVAILABLE.ordinal(), pending);
    }

    @Override
    public void publishReceived(String clientId, Message message) {
        if (message.qos() == receivedQos) {
            received++;
            receivedBytes += message.payload().length;
            return;
        }
        flushReceived();
        receivedQos = message.qos();
        received = 1;
        receivedBytes = message.payload().length;
        flushLater();
    }

    @Override
    public void admitted(MessageSource next, String publisher, Message message) {
        traffic.record(publisher, message);
        if (next == source) {
            admitted++;
            return;
        }
        flushAdmitted();
        source = next;
        admitted = 1;
        flushLater();
    }

    @Override
    public void publishSent(QoS qos, int payloadBytes) {
        if (qos == sentQos) {
            sent++;
            sentBytes += payloadBytes;
            return;
        }
        flushSent();
        sentQos = qos;
        sent = 1;
        sentBytes = payloadBytes;
        flushLater();
    }

    @Override
    public void publishDelivered(long millis) {
        if (millis == latencyMillis) {
            delivered++;
            return;
        }
        flushDelivered();
        latencyMillis = millis;
        delivered = 1;
        flushLater();
    }

    @Override
    public void publishAcknowledged(long latencyMicros) {
        acknowledged.record(latencyMicros);
        flushLater();
    }

    @Override
    public void batchConfirmed(int commands, long latencyMicros) {
        batchCommands.record(commands);
        batches.record(latencyMicros);
    }

    @Override
    public void broadcastThrottled() {
        add(THROTTLED, 1);
    }

    @Override
    public void hintsLost() {
        add(LOST, 1);
    }

    @Override
    public void hintsReconciled(int count) {
        add(RECONCILED, count);
    }

    @Override
    public void takenOver(long latencyMicros) {
        takeovers.record(latencyMicros);
    }

    @Override
    public void subscriptions(int now, int shared) {
        set(SUBSCRIPTIONS, now);
        set(SHARED, shared);
    }

    @Override
    public void stuckSessions(int now) {
        set(STUCK, now);
    }

    @Override
    public void sessionStuck(String clientId, String waitsFor) {
        node.deliveryLog.stuck(clientId, waitsFor);
    }

    @Override
    public void messageSkipped(String clientId, String filter, String topic) {
        node.deliveryLog.skipped(clientId, filter, topic);
    }

    @Override
    public void joinedAtQos0(String clientId, String filter) {
        node.deliveryLog.joinedAtQos0(clientId, filter);
    }

    @Override
    public void ackTimedOut(String clientId, String filter, String topic) {
        node.deliveryLog.ackTimedOut(clientId, filter, topic);
    }

    @Override
    public void sessionKicked() {
        add(KICKED, 1);
    }

    @Override
    public void connection(String listener, String clientId, ConnectionEvent event, ReasonCode reason) {
        node.connection(listener, clientId, event, reason);
    }

    @Override
    public void connected(ClientName client) {
        node.connected(client);
    }

    @Override
    public String redactUserName(String user) {
        return node.redactUserName(user);
    }

    @Override
    public void renewed(ClientName client) {
        node.renewed(client);
    }

    @Override
    public void rejected(ClientName client, ConnectionEvent event, ReasonCode reason, String detail) {
        node.turnedAway(client, event, reason, detail);
    }

    @Override
    public void publishRefused(ReasonCode reason, @Nullable QuotaReason shortage) {
        node.publishRefused(reason, shortage);
    }

    @Override
    public void dropped(DropReason reason, int count) {
        node.countDropped(reason, count);
    }

    @Override
    public void lost(DropReport drop) {
        node.logDrop(drop);
    }

    @Override
    public void batchRetried(String cause) {
        node.batchRepeated(cause);
    }

    @Override
    public void disconnectedForMemory() {
        node.meters().counter(Metric.MEMORY_DISCONNECTS).increment();
    }

    @Override
    public void slowConsumerThrottled() {
        node.meters().counter(Metric.SLOW_CONSUMER_WAITS).increment();
    }

    @Override
    public void disconnectedForFullQueue() {
        node.meters().counter(Metric.SLOW_CONSUMER_DISCONNECTS).increment();
    }

    @Override
    public TenantTraffic trafficOf(String tenant) {
        return node.tenantCounters.of(tenant);
    }
}
