package io.covey.testkit.client;

import io.covey.broker.tenant.TenantQuota;
import io.covey.broker.tenant.TenantResource;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.tenant.DeferralFence;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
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
import io.covey.testkit.check.History.InvariantViolated;
import io.covey.testkit.time.EventQueue;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * An MQTT 3 backend that publishes to tenants which reach their quotas. Whenever deferral begins, a session and a group
 * must receive every message, QoS 2 only once, and the session in order.
 */
final class SimulatedDeferral {
    /** Deferral lasts while a tenant has traffic, so the backend moves from each tenant to the next. */
    private static final int TENANTS = 40;

    static final TenantQuota QUOTA = new TenantQuota(Map.of(TenantResource.QUEUED_BYTES, 1_000L), false);

    private static final String FILTER = "$tenants/+/d/+";
    private static final int MESSAGES_PER_TENANT = 20;
    private static final int WINDOW = 12;

    private final SimulatedClient.Environment world;
    private final EventQueue events;
    private final Backend backend;
    private final List<Subscriber> subscribers;
    private int published;
    private boolean calm;

    SimulatedDeferral(SimulatedClient.Environment world) {
        this.world = world;
        this.events = world.events();
        this.backend = new Backend();
        this.subscribers = List.of(
                new Subscriber("deferral-session", FILTER), new Subscriber("deferral-member", "$share/all/" + FILTER));
    }

    void start(Consumer<SimulatedClient> disturb) {
        backend.connect();
        subscribers.forEach(SimulatedClient::connect);
        subscribers.forEach(disturb);
        publish();
    }

    void stopActivity() {
        calm = true;
    }

    /** Makes buckets reject all appends with some fences, as they do for a full queue. */
    static Command rejectSome(Command command) {
        if (command instanceof Command.Append append
                && isRejected(append.fence(), append.shared().size())) {
            return new Command.Append(
                    append.message(), append.publisher(), append.origin(), append.shared(), DeferralFence.CLOSED);
        }
        if (command instanceof GroupCommand.Append append && isRejected(append.fence(), 2)) {
            return new GroupCommand.Append(
                    append.queue(),
                    append.generation(),
                    append.message(),
                    append.publisher(),
                    append.origin(),
                    DeferralFence.CLOSED);
        }
        return command;
    }

    private static boolean isRejected(int fence, int kind) {
        return fence != DeferralFence.NONE && fence % 11 == kind;
    }

    private void publish() {
        if (calm) {
            return;
        }
        if (backend.isConnected() && subscribers.stream().allMatch(each -> each.subscribed)) {
            for (long i = events.between(1, 6); i > 0; i--) {
                backend.publishNext();
            }
            if (events.chance(0.2)) {
                events.after(events.between(0, 8_000), backend::drop);
            }
        }
        events.after(events.between(0, 500_000), this::publish);
    }

    /** Returns what is still missing, or the empty string. */
    String unsettled() {
        for (Subscriber each : subscribers) {
            if (each.received.nextClearBit(0) < published) {
                return "not delivered to " + each.id + ": " + each.received.nextClearBit(0);
            }
        }
        return backend.isIdle() ? "" : "the MQTT 3 backend is busy";
    }

    private final class Backend extends SimulatedClient {
        /** The PUBLISH or PUBREL to resend, by Packet Identifier. None is used twice. */
        private final Map<Integer, ControlPacket> inFlight = new TreeMap<>();

        Backend() {
            super(world, "deferral-backend", ProtocolVersion.V3_1_1);
        }

        @Override
        protected String userName() {
            return SimulatedTenants.BACKEND;
        }

        void publishNext() {
            int tenant = published / MESSAGES_PER_TENANT;
            if (inFlight.size() < WINDOW && tenant < TENANTS) {
                int qos = (int) events.between(1, 2);
                String topic = (tenant % 4 == 3 ? "$delayed/1/" : "") + "$tenants/deferring-" + tenant + "/d/" + qos;
                byte[] payload = Integer.toString(published++).getBytes(StandardCharsets.UTF_8);
                transmit(
                        published, new Publish(false, QoS.of(qos), false, topic, published, Properties.EMPTY, payload));
            }
        }

        private void transmit(int packetId, ControlPacket packet) {
            inFlight.put(packetId, packet);
            send(packet);
        }

        @Override
        protected void connected(boolean sessionPresent) {
            inFlight.values().forEach(this::send);
        }

        @Override
        protected void packet(ControlPacket packet) {
            if (packet instanceof PubAck ack) {
                inFlight.remove(ack.packetId());
            } else if (packet instanceof PubRec ack) {
                transmit(ack.packetId(), new PubRel(ack.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
            } else if (packet instanceof PubComp ack) {
                inFlight.remove(ack.packetId());
            }
        }

        @Override
        public boolean isIdle() {
            return isConnected() && inFlight.isEmpty();
        }
    }

    private final class Subscriber extends SimulatedClient {
        private final String filter;
        private final BitSet received = new BitSet();
        private final Set<Integer> unreleased = new HashSet<>();
        private final Map<String, Integer> newest = new HashMap<>();
        private boolean subscribed;

        Subscriber(String id, String filter) {
            super(world, id, true);
            this.filter = filter;
        }

        @Override
        protected String userName() {
            return SimulatedTenants.BACKEND;
        }

        @Override
        protected void connected(boolean sessionPresent) {
            if (!subscribed) {
                send(new Subscribe(
                        1,
                        Properties.EMPTY,
                        List.of(new SubscriptionRequest(filter, QoS.EXACTLY_ONCE, false, false, 0))));
            }
        }

        @Override
        protected void packet(ControlPacket packet) {
            if (packet instanceof SubAck) {
                subscribed = true;
            } else if (packet instanceof PubRel release) {
                unreleased.remove(release.packetId());
                send(new PubComp(release.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
            } else if (packet instanceof Publish publish && publish.qos() == QoS.AT_LEAST_ONCE) {
                check(publish);
                send(new PubAck(publish.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
            } else if (packet instanceof Publish publish) {
                if (unreleased.add(publish.packetId())) {
                    check(publish);
                }
                send(new PubRec(publish.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
            }
        }

        private void check(Publish publish) {
            int number = Integer.parseInt(new String(publish.payload(), StandardCharsets.UTF_8));
            if (received.get(number) && publish.qos() == QoS.EXACTLY_ONCE) {
                throw new InvariantViolated("[exactly once] " + id + " received " + number + " twice");
            }
            if (!received.get(number)
                    && filter.equals(FILTER)
                    && newest.merge(publish.topic(), number, Math::max) > number) {
                throw new InvariantViolated(
                        "[message ordering] " + id + " received " + number + " after " + newest.get(publish.topic()));
            }
            received.set(number);
        }

        @Override
        public boolean isIdle() {
            return isConnected() && unreleased.isEmpty();
        }
    }
}
