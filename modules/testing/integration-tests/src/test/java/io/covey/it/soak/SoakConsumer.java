package io.covey.it.soak;

import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.Packet;
import io.covey.it.Prop;
import io.covey.it.RoamingClient;
import io.covey.it.Wire;
import io.covey.it.ledger.MessageLedger;
import io.covey.it.ledger.MessageStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** A subscriber that records its messages in the ledger, and can go offline, stall and subscribe again. */
@NullMarked
public final class SoakConsumer extends RoamingClient {
    /**
     * How a consumer connects and subscribes.
     *
     * @param receiver its name in the ledger, which the members of a group share
     * @param receiveMaximum 0 to leave it unset
     */
    record Profile(String receiver, String filter, Mqtt mqtt, int receiveMaximum, boolean persistent) {
        Profile(String receiver, String filter, Mqtt mqtt, int receiveMaximum) {
            this(receiver, filter, mqtt, receiveMaximum, true);
        }
    }

    private static final int NOT_AUTHORIZED = 0x87;
    private static final long SUBSCRIBE_RETRY_MILLIS = 250;

    private final Profile profile;
    private final List<String> filters = new ArrayList<>();
    private final MessageLedger ledger;

    /** The header of each QoS 2 message that awaits its PUBREL, by Packet Identifier. */
    private final Map<Integer, byte[]> unreleased = new ConcurrentHashMap<>();

    private final AtomicBoolean repeatSubscribe = new AtomicBoolean();
    private volatile Predicate<byte[]> skips = header -> false;
    private volatile boolean subscribed;
    private volatile boolean revoked;
    private volatile boolean subscribeDenied;
    private volatile long stalledUntilNanos = System.nanoTime();

    SoakConsumer(String clientId, Profile profile, List<Integer> ports, MessageLedger ledger) {
        super(clientId, profile.mqtt(), ports);
        this.profile = profile;
        this.ledger = ledger;
        filters.add(profile.filter());
    }

    /** Adds a Topic Filter to that of the profile. Call it before {@link #begin}. */
    void addFilter(String filter) {
        filters.add(filter);
    }

    @Override
    public ConnectBytes connect(ConnectBytes packet) {
        if (profile.persistent()) {
            packet.resume().with(Prop.sessionExpiry(TimeUnit.DAYS.toSeconds(1)));
        }
        return profile.receiveMaximum() == 0 ? packet : packet.with(Prop.receiveMaximum(profile.receiveMaximum()));
    }

    @Override
    public void connected(Wire connection, boolean sessionPresent) throws IOException {
        if (!subscribed) {
            send(connection, connection.make.subscribe(connection.nextId(), filters, 2));
        }
    }

    @Override
    public void disconnected() {
        if (!profile.persistent()) {
            subscribed = false;
            startCleanOnce();
        }
    }

    @Override
    public void received(Wire connection, Packet packet) throws IOException {
        switch (packet.type()) {
            case Packet.SUBACK -> checkSuback(connection, packet);
            case Packet.PUBLISH -> consume(connection, packet);
            case Packet.PUBREL -> {
                unreleased.remove(packet.id());
                send(connection, connection.make.acknowledge(Packet.PUBCOMP, packet.id()));
            }
            default -> {}
        }
    }

    private void checkSuback(Wire connection, Packet suback) throws IOException {
        subscribeDenied = revoked && suback.code() == NOT_AUTHORIZED;
        if (subscribeDenied) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(SUBSCRIBE_RETRY_MILLIS));
            connected(connection, true);
            return;
        }
        if (!suback.codes().equals(Collections.nCopies(filters.size(), 2))) {
            fault("the subscription was rejected: " + suback);
        }
        subscribed = true;
        hasBegun();
    }

    private void consume(Wire connection, Packet packet) throws IOException {
        byte[] header = Arrays.copyOf(packet.payload(), MessageStream.HEADER_BYTES);
        if (skips.test(header)) {
            return;
        }
        byte[] previous = packet.qos() == 2 ? unreleased.putIfAbsent(packet.id(), header) : null;
        if (previous == null) {
            ledger.received(profile.receiver(), packet.payload());
        } else if (!Arrays.equals(previous, header) || !packet.dup()) {
            fault("a Packet Identifier was reused before its PUBREL: " + packet);
        }
        if (repeatSubscribe.getAndSet(false)) {
            subscribed = false;
            connected(connection, true);
        }
        try {
            while (stalledUntilNanos - System.nanoTime() > 0) {
                TimeUnit.MILLISECONDS.sleep(20);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
        send(connection, connection.make.acknowledge(packet.qos() == 2 ? Packet.PUBREC : Packet.PUBACK, packet.id()));
    }

    /** Selects, by their headers, the deliveries that fail: they are neither recorded nor acknowledged. */
    void skip(Predicate<byte[]> failing) {
        skips = failing;
    }

    /** Stops reading and acknowledging for a while, and keeps the connection. Replaces an earlier stall. */
    public void stall(Duration duration) {
        stalledUntilNanos = System.nanoTime() + duration.toNanos();
    }

    /** Reconnects and repeats the SUBSCRIBE, as client libraries do although the session is present. */
    void subscribeAgain() throws IOException {
        subscribed = false;
        leaveConnection();
    }

    /** Sets whether to repeat the SUBSCRIBE on the same connection, before the next message is acknowledged. */
    void setRepeatSubscribe(boolean repeat) {
        repeatSubscribe.set(repeat);
    }

    /** Sets whether the ACL may deny a SUBSCRIBE, which the consumer then retries. */
    void setRevoked(boolean revoked) {
        this.revoked = revoked;
    }

    /** Forgets unfinished QoS 2 exchanges, because a restored session reuses their Packet Identifiers. */
    void forgetInFlight() {
        unreleased.clear();
    }

    boolean isReady() {
        return !isOffline() && System.nanoTime() - stalledUntilNanos > 0;
    }

    boolean isPersistent() {
        return profile.persistent();
    }

    boolean isSubscribeDenied() {
        return subscribeDenied;
    }

    boolean isSubscribed() {
        return subscribed;
    }
}
