package io.covey.testkit.client;

import io.covey.broker.spi.MessageSource;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.connection.settings.DelayedSettings;
import io.covey.connection.settings.SessionSettings;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.protocol.topic.EventKind;
import io.covey.testkit.check.History;
import io.covey.testkit.scenario.Scenario;
import io.covey.testkit.scenario.Tampering;
import io.covey.testkit.scenario.WorkerScenario;
import io.covey.testkit.time.EventQueue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracked commands, broadcasts and jobs for receivers that are often offline, reject messages and use Clean Start. Each
 * receiver must yield exactly one outcome, and that must be what it has done [one outcome].
 */
public final class SimulatedReceipts implements SimulatedFeature {
    public static final SessionSettings SETTINGS = SessionSettings.DEFAULT.with(
            new SessionSettings.Extensions(false, false, DelayedSettings.DEFAULT, List.of("$tracked/#"), List.of()));

    private static final String ROOT = "$tracked/";
    private static final String EVERYONE = ROOT + "all";
    private static final String JOBS = ROOT + "jobs";
    private static final String GROUP = "$share/tracked/" + JOBS;
    private static final int WORKERS = 2;
    private static final Pattern RECEIPT =
            Pattern.compile(".*clientid:(.*),group:(.*),id:(\\d+),outcome:(.*),reason:(.*),topic:.*");

    private final SimulatedClient.Environment world;
    private final Tampering tampering;
    private final boolean hasSmallQueues;
    private final Backend backend;
    private final RestCaller caller;
    private final Reader reader;
    private final Map<String, TrackedDevice> devices = new LinkedHashMap<>();
    private final List<Sent> sent = new ArrayList<>();

    /** A published message. Its id is its position in {@link #sent}. */
    private static final class Sent {
        final String id;
        final String topic;
        final boolean expires;
        /** The receivers that were subscribed throughout the publish, with their count of Clean Starts. */
        final Map<String, Integer> required = new TreeMap<>();

        final Set<String> reported = new TreeSet<>();
        /** The receivers whose outcome says that they never got the message. */
        final Set<String> dropped = new TreeSet<>();

        boolean isDelayed;
        int transmissions;
        boolean accepted;

        Sent(String id, String topic, boolean expires) {
            this.id = id;
            this.topic = topic;
            this.expires = expires;
        }

        Publish packet(QoS qos, int packetId, boolean dup) {
            Properties.Builder properties = Properties.builder().addUserProperty(Message.ID_PROPERTY, id);
            if (expires) {
                properties.add(Property.MESSAGE_EXPIRY_INTERVAL, 2);
            }
            transmissions++;
            String name = isDelayed ? "$delayed/1/" + topic : topic;
            return new Publish(dup, qos, false, name, packetId, properties.build(), new byte[0]);
        }

        /** Makes this a delayed message. Its receivers are those of a later time, and a second shard may publish it. */
        void delay() {
            isDelayed = true;
            required.clear();
            transmissions++;
        }

        boolean isComplete() {
            return !accepted || (!reported.isEmpty() && reported.containsAll(required.keySet()));
        }
    }

    public SimulatedReceipts(SimulatedClient.Environment world, Scenario scenario, Tampering tampering) {
        this.world = world;
        this.tampering = tampering;
        this.backend = new Backend();
        this.caller = new RestCaller();
        this.hasSmallQueues = scenario.has(Scenario.Feature.SMALL_QUEUES);
        this.reader = new Reader();
        for (int i = 0; i < WORKERS + Scenario.PARTITIONS * (scenario.audienceMin() + 1); i++) {
            String id = "valve" + i;
            devices.put(id, new TrackedDevice(world, id, i < WORKERS ? List.of(GROUP) : List.of(EVERYONE, ROOT + id)));
        }
    }

    /** Returns whether a run has receipts. A restore may repeat some. */
    public static boolean arePartOf(long seed, Tampering tampering, Scenario scenario, WorkerScenario workers) {
        return (tampering == Tampering.NONE || !scenario.has(Scenario.Feature.SMALL_QUEUES))
                && !workers.has(WorkerScenario.Disruption.RESTORES)
                && (tampering == Tampering.NONE
                        ? Math.floorMod(seed, 10) == 6
                        : tampering == Tampering.OUTCOME_OMITTED || tampering == Tampering.REJECTION_ACKNOWLEDGED);
    }

    @Override
    public void start() {
        devices.values().forEach(TrackedDevice::connect);
        reader.connect();
        backend.connect();
        backend.publishLater();
        caller.connect();
        caller.publishLater();
    }

    @Override
    public void stopActivity() {
        backend.stop();
        caller.stop();
        devices.values().forEach(TrackedDevice::stop);
    }

    @Override
    public Command tamper(Command command) {
        if (tampering == Tampering.REJECTION_ACKNOWLEDGED
                && command instanceof EventCommand.ReleaseUnacknowledged release) {
            return new Command.Acknowledge(
                    release.clientId(), release.epoch(), new long[] {release.sequence()}, new long[0]);
        }
        if (tampering == Tampering.OUTCOME_OMITTED && command instanceof MaintenanceCommand.LoadSpilled load) {
            load.parts().stream()
                    .flatMap(part -> part.drops().stream())
                    .filter(drop -> !drop.tracked().isEmpty())
                    .forEach(drop -> drop.tracked().clear());
        }
        return command;
    }

    @Override
    public String unsettled() {
        for (Sent message : sent) {
            message.dropped.forEach(receiver -> checkUnseen(message, receiver));
            if (!message.isComplete()) {
                return "[one outcome] message " + sent.indexOf(message) + " on " + message.topic + " has outcomes of "
                        + message.reported + ", but needs " + message.required.keySet();
            }
        }
        return backend.isIdle()
                        && caller.isIdle()
                        && reader.isIdle()
                        && devices.values().stream().allMatch(TrackedDevice::isIdle)
                ? ""
                : "a client with tracked messages is busy";
    }

    private void checkUnseen(Sent message, String receiver) {
        List<String> clients =
                receiver.equals(GROUP) ? List.copyOf(devices.keySet()).subList(0, WORKERS) : List.of(receiver);
        if (clients.stream().map(devices::get).anyMatch(device -> device != null && device.hasSeen(message.id))) {
            throw new History.InvariantViolated("[one outcome] " + receiver + " got the dropped message " + message.id);
        }
    }

    /** Records a message that is about to be published. */
    private Sent nextMessage() {
        EventQueue events = world.events();
        String topic = events.chance(0.1)
                ? EVERYONE
                : events.chance(0.3) ? JOBS : ROOT + "valve" + events.between(0, devices.size() - 1);
        Sent message = new Sent(Integer.toString(sent.size()), topic, events.chance(0.3));
        devices.values().stream()
                .filter(device -> device.isSubscribedTo(topic))
                .forEach(device -> message.required.put(device.id, device.cleanStarts()));
        sent.add(message);
        return message;
    }

    private void accept(Sent message) {
        message.accepted = true;
        message.required
                .entrySet()
                .removeIf(each ->
                        Objects.requireNonNull(devices.get(each.getKey())).cleanStarts() != each.getValue());
    }

    private void check(String json) {
        Matcher fields = RECEIPT.matcher(json.replace("\"", "").replace("null", ""));
        if (!fields.matches()) {
            throw new History.InvariantViolated("[one outcome] malformed: " + json);
        }
        String id = fields.group(3);
        Sent message = sent.get(Integer.parseInt(id));
        TrackedDevice device = devices.get(fields.group(1));
        if (!message.reported.add(fields.group(2).isEmpty() ? fields.group(1) : GROUP)) {
            throw new History.InvariantViolated("[one outcome] a second outcome: " + json);
        }
        if (fields.group(4).equals("dropped")) {
            message.dropped.add(fields.group(2).isEmpty() ? fields.group(1) : GROUP);
        }
        boolean isTrue = switch (fields.group(5)) {
            case "", "rejected" -> device != null && device.hasResponded(id, fields.group(4));
            case "queue_full" -> hasSmallQueues;
            case "expired" -> message.expires;
            case "clean_start" -> device != null && device.cleanStarts() > 0;
            case "no_member", "no_subscribers" -> true; // the required receivers show a false one
            default -> false;
        };
        // A retransmission may find that the receiver has subscribed or left meanwhile.
        if (!isTrue || (message.reported.contains("") && message.reported.size() > 1 && message.transmissions == 1)) {
            throw new History.InvariantViolated("[one outcome] untrue: " + json);
        }
    }

    /** Publishes one message at a time, at QoS 2, so that a retransmission is not another message. */
    private final class Backend extends SimulatedClient {
        private @Nullable Sent inFlight;

        Backend() {
            super(world, "dispatcher", true);
        }

        void publishLater() {
            events.after(events.between(0, 200_000), () -> {
                if (isStopped()) {
                    return;
                }
                if (reader.subscribed) {
                    publish();
                } else {
                    publishLater();
                }
            });
        }

        private void publish() {
            inFlight = nextMessage();
            transmit();
        }

        private void transmit() {
            Sent message = inFlight;
            if (message == null || !isConnected()) {
                return;
            }
            int packetId = Integer.parseInt(message.id) + 1;
            send(
                    message.accepted
                            ? new PubRel(packetId, ReasonCode.SUCCESS, Properties.EMPTY)
                            : message.packet(QoS.EXACTLY_ONCE, packetId, message.transmissions > 0));
        }

        @Override
        protected void connected(boolean sessionPresent) {
            transmit();
        }

        @Override
        protected void packet(ControlPacket packet) {
            if (packet instanceof PubRec received && !received.reason().isError()) {
                accept(Objects.requireNonNull(inFlight));
                transmit();
            } else if (packet instanceof PubRec || packet instanceof PubComp) {
                inFlight = null;
                publishLater();
            }
        }

        @Override
        public boolean isIdle() {
            return isStopped() && inFlight == null;
        }
    }

    /** Publishes as the REST API does, without a session, and retries with the same id on any node [exactly once]. */
    private final class RestCaller extends SimulatedClient {
        private @Nullable Sent inFlight;

        private int requests;

        RestCaller() {
            super(world, "rest-caller", true);
        }

        @Override
        protected String idInConnect() {
            return id + "/" + requests++; // each request has its own client id
        }

        @Override
        public MessageSource source() {
            return MessageSource.REST;
        }

        @Override
        protected SessionOptions sessionOptions() {
            return SessionOptions.TRANSIENT;
        }

        void publishLater() {
            events.after(events.between(0, 400_000), () -> {
                if (isStopped()) {
                    return;
                }
                if (reader.subscribed) {
                    inFlight = nextMessage();
                    if (!hasSmallQueues && sent.size() % 2 == 0) {
                        inFlight.delay();
                    }
                    transmit();
                } else {
                    publishLater();
                }
            });
        }

        private void transmit() {
            if (inFlight != null && isConnected()) {
                send(inFlight.packet(QoS.AT_LEAST_ONCE, 1, false));
                if (events.chance(0.2)) { // the caller gives up at any step, and its first attempt continues
                    events.after(events.between(0, 5_000), this::drop);
                }
            }
        }

        @Override
        protected void connected(boolean sessionPresent) {
            transmit();
        }

        @Override
        protected void packet(ControlPacket packet) {
            if (packet instanceof PubAck ack) {
                if (!ack.reason().isError()) {
                    accept(Objects.requireNonNull(inFlight));
                }
                inFlight = null;
                publishLater();
            }
        }

        @Override
        public boolean isIdle() {
            return isStopped() && inFlight == null;
        }
    }

    private final class Reader extends SimulatedReceiver {
        private boolean subscribed;

        Reader() {
            super(world, "receipt-reader", true);
        }

        @Override
        protected int receiveMaximum() {
            return 100;
        }

        @Override
        protected void connected(boolean sessionPresent) {
            if (!subscribed) {
                send(new Subscribe(
                        1,
                        Properties.EMPTY,
                        Stream.of(EventKind.ACKED, EventKind.DELIVERY_DROPPED)
                                .map(kind -> new SubscriptionRequest(kind.topic(), QoS.EXACTLY_ONCE, false, false, 0))
                                .toList()));
            }
        }

        @Override
        protected void packet(ControlPacket packet) {
            subscribed |= packet instanceof SubAck;
            super.packet(packet);
        }

        @Override
        protected History.@Nullable PublishKey keyOf(byte[] payload) {
            return null;
        }

        @Override
        protected void message(Publish publish, History.@Nullable PublishKey key) {
            check(new String(publish.payload(), StandardCharsets.UTF_8));
        }

        @Override
        public boolean isIdle() {
            return isConnected() && !awaitsRelease();
        }
    }
}
