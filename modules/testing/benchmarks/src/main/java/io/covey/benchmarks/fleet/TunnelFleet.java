package io.covey.benchmarks.fleet;

import io.covey.benchmarks.report.DriverFailure;
import io.covey.benchmarks.report.LatencyHistogram;
import io.covey.benchmarks.report.Report;
import io.covey.benchmarks.tunnel.Tunnel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The clients of {@link ConnectedRun}, with one {@link Tunnel} to each node, and what they observe. Thread-safe. */
final class TunnelFleet {
    static final int NODES = 3;

    /** The number of clients that consume wills. They are the first ones. */
    static final int CONSUMERS = 32;

    static final int NO_NODE = -1;

    /** The maximum number of clients that connect for the first time concurrently. Reconnects have no limit. */
    private static final int STARTING_MAX = 3_000;

    /** Each client's timer is checked at this interval. */
    private static final int SWEEP_MILLIS = 500;

    final OnceLedger wills = new OnceLedger();
    final OnceLedger messages = new OnceLedger();
    int ready;
    long lostSessions;

    private final int basePort;
    private final TunnelClient[] clients;
    private final @Nullable Tunnel[] tunnels = new Tunnel[NODES];
    private final SplittableRandom random = new SplittableRandom(1);
    private final long begunNanos = System.nanoTime();
    private final LatencyHistogram pingWaits = new LatencyHistogram();
    private final LatencyHistogram ackWaits = new LatencyHistogram();
    private final Map<Integer, Integer> disconnectReasons = new TreeMap<>();
    private @Nullable RuntimeException failure;

    /** The node that the current step takes away. The connections of all others must stay open. */
    private int victim = NO_NODE;

    private int started;
    private int swept;
    private int serial;
    private int perSecond;
    private long tickedMillis;
    private long reconnects;
    private long failedAttempts;
    private long rejected;
    private long survivorsClosed;

    TunnelFleet(int devices, int basePort) {
        this.basePort = basePort;
        clients = new TunnelClient[CONSUMERS + devices];
        Arrays.setAll(clients, number -> new TunnelClient(this, number));
    }

    /** Opens the tunnel to a node that has started. */
    synchronized void attach(int node) {
        int port = basePort + node + Tunnel.PORT_OFFSET;
        try {
            Tunnel tunnel = new Tunnel(new Socket(InetAddress.getLoopbackAddress(), port));
            tunnels[node] = tunnel;
            tunnel.start(new NodeOutput(node, tunnel));
        } catch (IOException refused) {
            throw new DriverFailure("cannot open the tunnel at port " + port + ": " + refused.getMessage());
        }
    }

    /** Connects, pings and publishes as due. Call it every few milliseconds. */
    synchronized void tick() {
        if (failure != null) {
            throw failure;
        }
        long now = nowMillis();
        // Devices wait for the consumers, so that every will has a subscriber.
        int startable = ready < CONSUMERS ? CONSUMERS : Math.min(clients.length, ready + STARTING_MAX);
        while (started < startable) {
            clients[started++].start(now);
        }
        long elapsed = Math.min(now - tickedMillis, SWEEP_MILLIS);
        for (long i = 0; i <= started * elapsed / SWEEP_MILLIS; i++) {
            swept = (swept + 1) % started;
            clients[swept].tick(now);
        }
        for (long i = (now - elapsed) * perSecond / 1_000; i < now * perSecond / 1_000; i++) {
            clients[randomDevice()].publish(serial++, randomDevice(), now);
        }
        tickedMillis = now;
    }

    private int randomDevice() {
        return random.nextInt(CONSUMERS, clients.length);
    }

    /** Sets the rate of messages between devices. All devices must have subscribed. */
    synchronized void publishAt(int messagesPerSecond) {
        perSecond = messagesPerSecond;
    }

    synchronized void setVictim(int node) {
        victim = node;
    }

    synchronized boolean isConnected() {
        return ready == clients.length;
    }

    synchronized boolean hasAllWills() {
        return wills.missing() == 0;
    }

    synchronized boolean hasAllMessages() {
        return messages.missing() == 0;
    }

    synchronized long connectedTo(int node) {
        return Arrays.stream(clients)
                .filter(client -> client.isReady() && client.node() == node)
                .count();
    }

    synchronized String progress() {
        return "connected=" + ready + " missingWills=" + wills.missing() + " failedAttempts=" + failedAttempts;
    }

    /** Reports what has happened since the previous call. */
    synchronized void reportStep(Report report) {
        report.put("reconnects", reconnects)
                .put("failedAttempts", failedAttempts)
                .put("disconnectReasons", disconnectReasons.toString())
                .put("ping", pingWaits)
                .put("ack", ackWaits)
                .put("rejected", rejected)
                .put("survivorsClosed", survivorsClosed)
                .put("wills", wills.due())
                .put("duplicateWills", wills.duplicates());
        reconnects = 0;
        failedAttempts = 0;
        disconnectReasons.clear();
        pingWaits.clear();
        ackWaits.clear();
    }

    /** Reports the checks of the whole run. */
    synchronized void reportChecks(Report report) {
        long early = Arrays.stream(clients)
                .filter(client -> client.isReady() && wills.hasArrived(client.id()))
                .count();
        report.put("wills", wills.due())
                .put("messages", messages.due())
                .requireNone(survivorsClosed, "connections closed by a surviving node")
                .requireNone(wills.missing(), "wills missing")
                .requireNone(wills.duplicates(), "wills duplicated")
                .requireNone(early, "wills of open connections")
                .requireNone(messages.missing(), "acknowledged messages missing")
                .requireNone(rejected, "publishes rejected")
                .requireNone(lostSessions, "sessions lost");
    }

    // Called by the clients, with the lock held.

    int size() {
        return clients.length;
    }

    long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos);
    }

    int random(int bound) {
        return random.nextInt(bound);
    }

    @Nullable
    Tunnel tunnel(int node) {
        return tunnels[node];
    }

    /** Chooses one of the other nodes, and prefers one that runs. */
    int otherNode(int last) {
        int step = 1 + random.nextInt(NODES - 1);
        return tunnels[(last + step) % NODES] != null ? (last + step) % NODES : (last + NODES - step) % NODES;
    }

    void closed(int node, boolean wasAccepted, boolean wasReady) {
        ready -= wasReady ? 1 : 0;
        reconnects += wasAccepted ? 1 : 0;
        failedAttempts += wasAccepted ? 0 : 1;
        survivorsClosed += wasAccepted && node != victim ? 1 : 0;
    }

    void disconnected(int reason) {
        disconnectReasons.merge(reason, 1, Integer::sum);
    }

    void pinged(int node, long sentMillis) {
        recordWait(pingWaits, node, sentMillis);
    }

    void acknowledged(int node, int number, boolean accepted, long sentMillis) {
        recordWait(ackWaits, node, sentMillis);
        if (accepted) {
            messages.expect(number);
        } else {
            rejected++;
        }
    }

    private void recordWait(LatencyHistogram waits, int node, long sentMillis) {
        if (node != victim) {
            waits.record(TimeUnit.MILLISECONDS.toNanos(nowMillis() - sentMillis));
        }
    }

    private final class NodeOutput implements Tunnel.Receiver {
        private final int node;
        private final Tunnel tunnel;

        NodeOutput(int node, Tunnel tunnel) {
            this.node = node;
            this.tunnel = tunnel;
        }

        @Override
        public void received(int id, byte[] bytes) {
            synchronized (TunnelFleet.this) {
                TunnelClient client = clients[id % clients.length];
                try {
                    if (client.has(id)) {
                        client.received(bytes);
                    }
                } catch (RuntimeException invalid) {
                    failure = invalid; // thrown by the next tick
                }
            }
        }

        @Override
        public void closed(int id) {
            synchronized (TunnelFleet.this) {
                TunnelClient client = clients[id % clients.length];
                if (client.has(id)) {
                    client.closed();
                }
            }
        }

        @Override
        public void ended() {
            synchronized (TunnelFleet.this) {
                tunnels[node] = null;
                Arrays.stream(clients).filter(client -> client.uses(tunnel)).forEach(TunnelClient::closed);
                if (node != victim) {
                    failure = new DriverFailure("node " + (node + 1) + " has exited");
                }
            }
        }
    }
}
