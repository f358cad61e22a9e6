package io.covey.it.soak;

import io.covey.it.Entrance;
import io.covey.it.RoamingClient;
import io.covey.it.ledger.MessageLedger;
import io.covey.it.ledger.MessageStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The clients of a soak run. {@link SoakWorkload} adds them, and actions control them. */
@NullMarked
public final class SoakClients implements AutoCloseable {
    /** The stored user that all clients of the cluster authenticate as. */
    static final Entrance USER = new Entrance(Entrance.LOOPBACK.host(), "soak", "soak-password");

    public final List<SoakConsumer> consumers = new ArrayList<>();
    public final List<SoakPublisher> publishers = new ArrayList<>();
    final List<SoakWillClient> willClients = new ArrayList<>();
    public final List<SoakGroup> groups = new ArrayList<>();

    /** The consumers that go offline and return together. */
    final List<SoakConsumer> intermittent = new ArrayList<>();

    /** The consumers that are mostly offline. */
    final SoakOfflineFleet fleet = new SoakOfflineFleet();

    /** The publishers that flood to build a backlog. */
    final List<SoakPublisher> bulk = new ArrayList<>();

    /** The publishers whose messages cross the bridge. */
    final List<SoakPublisher> bridged = new ArrayList<>();

    /** The clients of the cluster, as opposed to those of the bridge's remote broker. */
    final List<RoamingClient> local = new ArrayList<>();

    /** The backend that produces to Kafka, or null if the run has no source. */
    @Nullable
    SoakSource source;

    final List<MessageStream> commands = new ArrayList<>();

    private final Map<SoakPublisher, Integer> rates = new HashMap<>();
    private volatile boolean paused;

    public void add(SoakPublisher publisher, int perSecond) {
        publishers.add(publisher);
        rates.put(publisher, perSecond);
    }

    public List<RoamingClient> all() {
        return Stream.of(consumers, publishers, willClients)
                .<RoamingClient>flatMap(List::stream)
                .toList();
    }

    /** Subscribes all consumers, and then starts to publish. */
    public void start(SoakTasks tasks, MessageLedger ledger) throws InterruptedException {
        local.forEach(client -> client.enterBy(USER));
        for (RoamingClient client : all()) {
            client.begin();
        }
        for (SoakPublisher publisher : publishers) {
            tasks.repeat("publish " + publisher.clientId, 1_000 / rates.get(publisher), publisher::publish);
            tasks.repeat("ping " + publisher.clientId, 1_000, publisher::look);
        }
        SoakSource backend = source;
        if (backend != null) {
            tasks.repeat("produce commands", 400, () -> backend.produce(commands));
        }
        tasks.repeat("monitor clients", 1_000, () -> {
            consumers.stream().filter(SoakConsumer::isReady).forEach(RoamingClient::look);
            willClients.forEach(RoamingClient::look);
            all().forEach(client -> client.faults().forEach(ledger::violation));
        });
        tasks.repeat("rotate the offline fleet", 500, () -> fleet.rotate(paused));
        tasks.repeat("trigger wills", 1_500, () -> {
            for (SoakWillClient client : willClients) {
                if (!paused) {
                    client.leaveConnection();
                }
            }
        });
    }

    /** Pauses or resumes all sources of new messages. */
    public void setPaused(boolean paused) {
        this.paused = paused;
        publishers.forEach(publisher -> publisher.setPaused(paused));
        setBackendPaused(paused);
    }

    void setBackendPaused(boolean paused) {
        if (source != null) {
            source.setPaused(paused);
        }
    }

    /** Returns whether the cluster has committed all records in Kafka. */
    boolean isSourceIdle() {
        return source == null || source.isIdle();
    }

    @Override
    public void close() throws IOException {
        for (RoamingClient client : all()) {
            client.close();
        }
    }
}
