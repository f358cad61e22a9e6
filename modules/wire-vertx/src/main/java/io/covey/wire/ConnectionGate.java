package io.covey.wire;

import io.covey.bucket.PayloadCounts;
import io.covey.protocol.Connect;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which connections a node takes, for all its listeners together, and how many bytes may wait for clients that do not read, or for the rest of packets. The listeners close refused
 * connections before they read a byte, since a server cannot say anything before CONNECT. Called on all loops.
 */
public final class ConnectionGate {
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private volatile Limits limits;
    private volatile ClientLimits clientLimits;
    private final @Nullable ClientAddresses addresses;
    private final Observer observer;
    private final LongSupplier nanos;
    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicInteger halfOpen = new AtomicInteger();
    private final AtomicInteger sockets = new AtomicInteger();
    private volatile int affordable = Integer.MAX_VALUE;
    private final AtomicLong outputBytes = new AtomicLong();
    private final AtomicLong inputBytes = new AtomicLong();
    private final PayloadCounts outputPayloads = new PayloadCounts();
    private volatile AtomicLong publishBytes = new AtomicLong();
    private final Map<VertxEventLoop, SlowConsumerMonitor> slowConsumerMonitor = new ConcurrentHashMap<>();
    private final Map<VertxEventLoop, PartialPacketTracker> unfinishedPackets = new ConcurrentHashMap<>();

    /** Each connection moves this time on by its share of a second. It may be up to a second ahead of now. */
    private final AtomicLong paidUntilNanos;

    /** Why a connection was closed as it was accepted. A closed set: the label of a metric. */
    public enum Refusal {
        /** The node has as many connections as it may have. */
        CONNECTIONS,
        /** The process has too few file descriptors for more. */
        DESCRIPTORS,
        /** The listener has as many connections as it may have. */
        LISTENER_CONNECTIONS,
        /** More connections come in a second than may. */
        RATE,
        /** Too many others had not sent their CONNECT, and this one has waited for that too long. */
        HALF_OPEN,
        /** Its address has as many connections as one may have. */
        ADDRESS_CONNECTIONS,
        /** More connections come from its address in a second than may. */
        ADDRESS_RATE,
        /** Clients of its address have given wrong passwords, so that it has to wait. */
        ADDRESS_WAITS
    }

    /**
     * The operator's limits.
     *
     * @param connectionsMax connections of the node
     * @param perSecondMax new connections in a second; all may come at its beginning
     * @param halfOpenMax connections whose CONNECT has not come; with TLS they count from before the handshake. Further ones wait
     * @param outputBytesMax bytes that wait for clients that do not read. Beyond it the node closes clients, those first for which bytes have waited longest
     * @param inputBytesMax bytes of large packets that are not whole yet. Beyond it the node disconnects clients, those first whose packet began first
     * @param sendTimeoutSeconds the node closes a client that reads none of the waiting bytes for this long
     * @param publishBytesMax bytes of large publishes in flight. Beyond it the node stops reading further large packets
     */
    public record Limits(
            int connectionsMax,
            int perSecondMax,
            int halfOpenMax,
            long outputBytesMax,
            long inputBytesMax,
            int sendTimeoutSeconds,
            long publishBytesMax) {
        /** Creates limits that do not bound large publishes in flight. */
        public Limits(
                int connectionsMax,
                int perSecondMax,
                int halfOpenMax,
                long outputBytesMax,
                long inputBytesMax,
                int sendTimeoutSeconds) {
            this(
                    connectionsMax,
                    perSecondMax,
                    halfOpenMax,
                    outputBytesMax,
                    inputBytesMax,
                    sendTimeoutSeconds,
                    Long.MAX_VALUE);
        }

        /** No limits. */
        public static final Limits NONE = new Limits(
                Integer.MAX_VALUE,
                Integer.MAX_VALUE,
                Integer.MAX_VALUE,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                Integer.MAX_VALUE);

        public Limits {
            if (connectionsMax < 1
                    || perSecondMax < 1
                    || halfOpenMax < 1
                    || outputBytesMax < 1
                    || inputBytesMax < 1
                    || sendTimeoutSeconds < 1
                    || publishBytesMax < 1) {
                throw new IllegalArgumentException("a limit is too small: " + connectionsMax + ", " + perSecondMax
                        + ", " + halfOpenMax + ", " + outputBytesMax + ", " + inputBytesMax + ", " + sendTimeoutSeconds
                        + ", " + publishBytesMax);
            }
        }
    }

    /** Why a client that does not read was closed. A closed set: the label of a metric. */
    public enum Slowness {
        /** The client read nothing for too long. */
        TIMEOUT,
        /** Too many bytes wait for all such clients together, and this one's have waited longest. */
        MEMORY
    }

    /** Hears of every connection that the node refuses, or closes because the client does not read. Called on any loop. */
    public interface Observer {
        /** Reports that a client's large packet has to wait for memory. */
        default void throttled(String listener) {}

        /** A connection was closed as it was accepted. */
        void refused(String listener, Refusal reason);

        /** A client publishes faster than it may, and is read more slowly or disconnected. */
        void tooFast(String listener);

        /** A client that does not read was closed. */
        void closed(String listener, Slowness reason);

        /**
         * A client could not get as far as MQTT: its PROXY protocol header, its TLS handshake or its HTTP request for WebSocket was at fault.
         *
         * @param reason of a closed set: the label of a metric
         * @param why what the client has done, in words
         * @param remedy what the client or the operator can do
         */
        void notReached(String listener, String remoteAddress, String reason, String why, String remedy);
    }

    public ConnectionGate(Limits limits, ClientLimits clientLimits, Observer observer) {
        this(limits, clientLimits, observer, System::nanoTime);
    }

    ConnectionGate(Limits limits, ClientLimits clientLimits, Observer observer, LongSupplier nanos) {
        this.limits = limits;
        this.clientLimits = clientLimits;
        this.addresses = clientLimits.countAddresses() ? new ClientAddresses(clientLimits) : null;
        this.observer = observer;
        this.nanos = nanos;
        this.paidUntilNanos = new AtomicLong(nanos.getAsLong());
    }

    /** Changes the limits. Those of addresses stay, since the connections of each address were counted by them. From any thread. */
    public void limit(Limits changed, ClientLimits ofClients) {
        limits = changed;
        clientLimits = ofClients;
    }

    /** A gate without limits. */
    static ConnectionGate open() {
        return new ConnectionGate(Limits.NONE, ClientLimits.NONE, new Observer() {
            @Override
            public void tooFast(String listener) {}

            @Override
            public void refused(String listener, Refusal reason) {}

            @Override
            public void closed(String listener, Slowness reason) {}

            @Override
            public void notReached(String listener, String remoteAddress, String reason, String why, String remedy) {}
        });
    }

    /** Takes a connection, which is half open from now on. Returns why not where the gate refuses it, and tells the observer. */
    @Nullable
    Refusal enter(String listener) {
        Refusal refusal = refusal();
        if (refusal != null) {
            refused(listener, refusal);
        }
        return refusal;
    }

    private @Nullable Refusal refusal() {
        if (sockets.get() > affordable) {
            return Refusal
                    .DESCRIPTORS; // the first connections come before AcceptedSockets watches the listening socket
        }
        if (connections.incrementAndGet() > limits.connectionsMax) {
            connections.decrementAndGet();
            return Refusal.CONNECTIONS;
        }
        halfOpen.incrementAndGet();
        if (!isWithinRate()) {
            left(true);
            return Refusal.RATE;
        }
        return null;
    }

    /**
     * Whether the node takes one more connection that has not sent its CONNECT.
     *
     * @param underWay how many are on their way to {@link #enter(String)}
     */
    boolean takesSilent(int underWay) {
        return halfOpen.get() + underWay < limits.halfOpenMax;
    }

    private boolean isWithinRate() {
        if (limits.perSecondMax == Integer.MAX_VALUE) {
            return true;
        }
        long price = NANOS_PER_SECOND / limits.perSecondMax;
        long now = nanos.getAsLong();
        while (true) {
            long paid = paidUntilNanos.get();
            long from = paid - now > 0 ? paid : now;
            if (from + price - now > NANOS_PER_SECOND) {
                return false;
            }
            if (paidUntilNanos.compareAndSet(paid, from + price)) {
                return true;
            }
        }
    }

    /** Tells the observer that a connection was refused. */
    void refused(String listener, Refusal reason) {
        observer.refused(listener, reason);
    }

    /**
     * Takes a connection by the client's address, until it is closed. Returns false where the address has reached a limit, and tells the observer.
     *
     * @param connection the connection, perhaps with a proxy
     */
    boolean enter(String listener, InetSocketAddress client, Channel connection) {
        ClientAddresses counted = addresses;
        if (counted == null) {
            return true;
        }
        long key = ClientAddresses.key(client.getAddress());
        Refusal refusal = counted.enter(key, nanos.getAsLong());
        if (refusal == null) {
            connection.closeFuture().addListener(closed -> counted.left(key));
            return true;
        }
        observer.notReached(
                listener,
                MqttChannel.text(client),
                refusal.name().toLowerCase(Locale.ROOT),
                switch (refusal) {
                    case ADDRESS_CONNECTIONS -> "its address has as many connections as one may have";
                    case ADDRESS_RATE -> "too many connections come from its address";
                    default -> "wrong passwords came from its address, which has to wait now";
                },
                switch (refusal) {
                    case ADDRESS_CONNECTIONS -> "mqtt.address.connections is the limit";
                    case ADDRESS_RATE -> "mqtt.address.connection-rate is the limit";
                    default -> "mqtt.address.failed-log-ins is the limit, and mqtt.address.wait the longest wait";
                });
        return false;
    }

    /** A client gave a wrong user name or password. */
    void logInFailed(@Nullable SocketAddress client) {
        ClientAddresses counted = addresses;
        if (counted != null && client instanceof InetSocketAddress address) {
            counted.failed(ClientAddresses.key(address.getAddress()), nanos.getAsLong());
        }
    }

    /** Counts what a client publishes; null where there is no limit. */
    @Nullable
    PublishRateLimiter publishRate(Connect connect) {
        return clientLimits.countPublishes()
                ? new PublishRateLimiter(
                        clientLimits.onWire(connect.version()), connect.keepAliveSeconds(), nanos.getAsLong())
                : null;
    }

    /** A client publishes too fast. Returns whether it is to be disconnected. */
    boolean tooFast(String listener) {
        observer.tooFast(listener);
        return clientLimits.tooFast() == ClientLimits.TooFast.DISCONNECT;
    }

    /** The CONNECT of a connection has come. */
    void connectCame() {
        halfOpen.decrementAndGet();
    }

    /**
     * A connection that the gate had taken is closed.
     *
     * @param wasHalfOpen whether its CONNECT had not come
     */
    void left(boolean wasHalfOpen) {
        connections.decrementAndGet();
        if (wasHalfOpen) {
            halfOpen.decrementAndGet();
        }
    }

    /** The slow readers of a loop. */
    SlowConsumerMonitor slowConsumerMonitor(VertxEventLoop loop) {
        return slowConsumerMonitor.computeIfAbsent(loop, each -> new SlowConsumerMonitor(each, this));
    }

    long nanos() {
        return nanos.getAsLong();
    }

    long sendTimeoutNanos() {
        return limits.sendTimeoutSeconds * NANOS_PER_SECOND;
    }

    /** Adds bytes that wait for clients; a negative number takes them off. */
    void addOutput(long bytes) {
        if (bytes != 0) {
            outputBytes.addAndGet(bytes);
        }
    }

    /** Records that a connection streams another large payload, or none. A payload counts once, however many connections stream it. */
    void replaceOutputPayload(byte @Nullable [] before, byte @Nullable [] now) {
        synchronized (outputPayloads) {
            if (before != null && outputPayloads.remove(before)) {
                addOutput(-before.length);
            }
            if (now != null && outputPayloads.add(now)) {
                addOutput(now.length);
            }
        }
    }

    /** Starts a new count of large publishes in flight. Those of an earlier incarnation of the node are discarded without completing. */
    void resetPublishBytes() {
        publishBytes = new AtomicLong();
    }

    /** Returns the counter of the bytes of large publishes in flight. */
    AtomicLong publishBytes() {
        return publishBytes;
    }

    long publishBytesMax() {
        return limits.publishBytesMax;
    }

    boolean isInputAboveHalf() {
        return inputBytes.get() > limits.inputBytesMax / 2;
    }

    /** Reports that a client is not read because large publishes use all their memory. */
    void throttled(String listener) {
        observer.throttled(listener);
    }

    boolean isOutputAboveMax() {
        return outputBytes.get() > limits.outputBytesMax;
    }

    /** The unfinished packets of a loop. */
    PartialPacketTracker unfinishedPackets(VertxEventLoop loop) {
        return unfinishedPackets.computeIfAbsent(loop, each -> new PartialPacketTracker(this));
    }

    /** Adds bytes of packets that are not whole; a negative number takes them off. */
    void addInput(long bytes) {
        inputBytes.addAndGet(bytes);
    }

    boolean isInputAboveMax() {
        return inputBytes.get() > limits.inputBytesMax;
    }

    /** How many bytes of large packets have come that are not whole. */
    long inputBytes() {
        return inputBytes.get();
    }

    /** Tells the observer that a client was closed because it does not read. */
    void closed(String listener, Slowness reason) {
        observer.closed(listener, reason);
    }

    /** Tells the observer that a client could not get as far as MQTT; the parameters are those of {@link Observer#notReached}. */
    void notReached(String listener, String remoteAddress, String reason, String why, String remedy) {
        observer.notReached(listener, remoteAddress, reason, why, remedy);
    }

    /** Tells the observer that the HTTP request of a WebSocket connection was refused. */
    void notUpgraded(String listener, String remoteAddress, UpgradeRefusal refusal) {
        String remedy = refusal.remedy() + (refusal.key().isEmpty() ? "" : " (" + refusal.key() + ")");
        observer.notReached(listener, remoteAddress, refusal.reason(), refusal.why(), remedy);
    }

    /** How many bytes wait for clients that do not read. */
    public long outputBytes() {
        return outputBytes.get();
    }

    /** How many connections are open, including those without CONNECT. */
    public int connections() {
        return connections.get();
    }

    /** Counts an accepted socket. Returns whether the process has enough file descriptors for it. */
    boolean socketOpened() {
        return sockets.incrementAndGet() <= affordable;
    }

    void socketClosed() {
        sockets.decrementAndGet();
    }

    /** How many sockets of clients are open, including those that the node is about to refuse. */
    public int sockets() {
        return sockets.get();
    }

    /** Sets how many sockets of clients the process has file descriptors for. The node refuses further ones. From any thread. */
    public void affordable(int socketsMax) {
        affordable = socketsMax;
    }

    /** How many sockets of clients the process has file descriptors for. */
    public int affordable() {
        return affordable;
    }

    /** How many connections have not sent CONNECT. */
    public int halfOpen() {
        return halfOpen.get();
    }
}
