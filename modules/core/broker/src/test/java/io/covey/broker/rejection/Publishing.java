package io.covey.broker.rejection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.broker.TestClient;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.sink.SinkPort;
import io.covey.broker.spi.MessageSource;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.model.QuotaReason;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.UserProperty;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.Publish;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Publishes the messages of a {@link Row}, and responds to a rejection as the real publisher of its kind does. */
@NullMarked
final class Publishing implements SinkPort.RepublishCallback {
    /** The messages that the broker has rejected and that are not sent again. */
    final List<String> rejected = new ArrayList<>();

    /** How often the publisher had to send messages again. */
    int retries;

    private final Bench bench;
    private final Row row;
    private final Sender sender;
    private final TreeSet<Integer> unconfirmed = new TreeSet<>();
    private @Nullable TestClient client;
    private boolean writing;

    Publishing(Bench bench) {
        this.bench = bench;
        this.row = bench.row;
        this.sender = row.sender();
    }

    /** Does what precedes the obstacle. */
    void prepare() {
        if (sender == Sender.DEFERRED) {
            bench.obstruct(Obstacle.TENANT_QUEUED);
            bench.pass(3);
        }
        if (sender == Sender.DEFERRED || sender == Sender.DELAYED) {
            sendAll();
        }
    }

    /** Does what meets the obstacle. */
    void publish() {
        switch (sender) {
            case DEFERRED, DELAYED -> {}
            case WILL -> row.labels().forEach(this::leaveWill);
            case EVENT -> {
                TestClient device = connect(null);
                row.labels().forEach(label -> device.subscribe(Row.payloadOf(label), QoS.AT_MOST_ONCE));
            }
            default -> sendAll();
        }
    }

    private void sendAll() {
        unconfirmed.addAll(List.of(1, 2, 3, 4));
        send();
    }

    /** Sends again what the broker has neither confirmed nor finally rejected. */
    void retry() {
        boolean failed = client == null ? !writing : client.closed;
        if (failed && !unconfirmed.isEmpty()) {
            retries++;
            send();
        }
    }

    boolean isDone() {
        return unconfirmed.isEmpty();
    }

    private void send() {
        if (sender.source == MessageSource.KAFKA || sender.source == MessageSource.REPUBLISH) {
            write();
            bench.cluster.time.pass(50);
            return;
        }
        TestClient connection = connect(null);
        client = connection;
        connection.packets(unconfirmed.stream().map(this::packet).toArray(ControlPacket[]::new));
        bench.cluster.time.pass(50);
        if (sender.qos == QoS.AT_MOST_ONCE) {
            unconfirmed.clear();
        }
        collectResponses();
    }

    /** Reads the acknowledgements that have arrived. */
    void collectResponses() {
        if (client == null) {
            return;
        }
        client.all(PubAck.class).forEach(ack -> responded(ack.packetId(), ack.reason()));
        for (PubRec received : client.all(PubRec.class)) {
            if (sender == Sender.BRIDGE && received.reason() == ReasonCode.QUOTA_EXCEEDED) {
                client.breakConnection(); // the remote broker keeps this message and the later ones
                return;
            }
            responded(received.packetId(), received.reason());
        }
    }

    private void responded(int number, ReasonCode reason) {
        if (unconfirmed.remove(number) && reason.isError()) {
            rejected.add(label(number));
        }
    }

    private TestClient connect(Connect.@Nullable Will will) {
        TestClient connection = bench.first.client();
        connection.source = sender == Sender.BRIDGE || sender.source.isApi() ? sender.source : MessageSource.CLIENT;
        connection.acknowledges = sender != Sender.BRIDGE; // it releases nothing behind a rejected message
        Properties properties = sender.version() == ProtocolVersion.V5
                ? Properties.builder()
                        .add(Property.SESSION_EXPIRY_INTERVAL, 3_600L)
                        .build()
                : Properties.EMPTY;
        connection.packet(
                new Connect(sender.version(), false, false, 0, properties, Bench.PUBLISHER, will, null, null));
        bench.cluster.time.pass(20);
        return connection;
    }

    private void leaveWill(String label) {
        TestClient device =
                connect(new Connect.Will(bench.topic(), payload(label), sender.qos, retains(), properties(label)));
        if (Objects.requireNonNull(device.connAck()).reason().isError()) {
            rejected.add(label);
        }
        device.breakConnection();
        bench.cluster.time.pass(20);
    }

    private Publish packet(int number) {
        String topic = switch (sender) {
            case DELAYED -> (row.obstacle().needsTenant() ? "$delayed/4/" : "$delayed/1/") + bench.topic();
            case CERTIFICATE -> bench.known(Bench.BIRTH);
            default -> bench.topic();
        };
        return new Publish(
                retries > 0,
                sender.qos,
                retains() && sender != Sender.CERTIFICATE,
                topic,
                sender.qos == QoS.AT_MOST_ONCE ? 0 : number,
                properties(label(number)),
                payload(label(number)));
    }

    private void write() {
        long nowMillis = bench.cluster.time.loop().clusterMillis();
        List<SinkPort.Republished> rows = new ArrayList<>();
        List<SinkPort.Numbered> records = new ArrayList<>();
        for (int number : unconfirmed) {
            String label = label(number);
            Message message = new Message(
                    bench.topic(), payload(label), sender.qos, retains(), properties(label), nowMillis, Message.NEVER);
            SinkInput input = new SinkInput(message, Bench.PUBLISHER, Identity.NONE, "", List.of("copy"));
            rows.add(new SinkPort.Republished(number, input));
            records.add(new SinkPort.Numbered(new DeduplicationId("k:1", 0, number, unconfirmed.first()), input));
        }
        SinkPort port = bench.first.node.sinkPorts().get(0);
        writing = true;
        bench.cluster.time.turn(
                sender == Sender.KAFKA
                        ? () -> port.publishRecords("$source/copy", records, this)
                        : () -> port.republish("$sink/copy/0", rows, this));
    }

    @Override
    public void published() {
        confirm(unconfirmed.size());
    }

    @Override
    public void rejected(int published, QuotaReason reason) {
        confirm(published);
    }

    @Override
    public void unavailable(int published, String reason) {
        confirm(published);
    }

    @Override
    public void invalid(int published, String reason) {
        confirm(published);
        rejected.add(label(Objects.requireNonNull(unconfirmed.pollFirst()))); // it becomes a dead letter
        if (!unconfirmed.isEmpty()) {
            writing = true;
            bench.cluster.time.after(0, this::write);
        }
    }

    private void confirm(int count) {
        writing = false;
        for (int i = 0; i < count; i++) {
            unconfirmed.pollFirst();
        }
    }

    private boolean retains() {
        return row.retain() != Row.Retain.OFF;
    }

    private String label(int number) {
        return row.labels().get(number - 1);
    }

    private static byte[] payload(String label) {
        return Row.payloadOf(label).getBytes(UTF_8);
    }

    /** Makes the label the id in receipts, where the protocol has properties. */
    private Properties properties(String label) {
        return sender.version() == ProtocolVersion.V5
                ? Properties.of(List.of(
                        new Properties.Entry(Property.USER_PROPERTY, new UserProperty(Message.ID_PROPERTY, label))))
                : Properties.EMPTY;
    }
}
