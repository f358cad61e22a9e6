package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.ledger.LedgerAccount;
import io.covey.it.ledger.LedgerReceiver;
import io.covey.it.ledger.MessageLedger;
import io.covey.it.ledger.MessageStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Publishers that number their messages, at QoS 1 and 2, and subscribers with persistent sessions that note what they got: in the end nothing
 * acknowledged may be missing, nothing at QoS 2 may have come twice, and the order of each publisher is kept [durable before ack, exactly once, message ordering].
 */
public final class NumberedTraffic implements AutoCloseable {
    /** The level above the publishers' topics. */
    public static final String TOPICS = "orders";

    private static final long SETTLE_SECONDS_MAX = 60;
    private static final int EXAMPLES_MAX = 20;

    private final List<NumberedSubscriber> subscribers = new ArrayList<>();
    private final List<NumberedPublisher> publishers = new ArrayList<>();
    private final ScheduledExecutorService watch = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "watches silent connections");
        thread.setDaemon(true);
        return thread;
    });

    private final Entrance entrance;
    final MessageLedger ledger = new MessageLedger(System::currentTimeMillis);
    private final List<LedgerReceiver> receivers = new ArrayList<>();
    private final Map<String, MessageStream> streams = new ConcurrentHashMap<>();

    /** Of clients on this machine. */
    public NumberedTraffic() {
        this(Entrance.LOOPBACK);
    }

    NumberedTraffic(Entrance entrance) {
        this.entrance = entrance;
        var unused = watch.scheduleWithFixedDelay(
                () -> clients().forEach(RoamingClient::look), 500, 500, TimeUnit.MILLISECONDS);
    }

    public synchronized List<RoamingClient> clients() {
        return Stream.concat(subscribers.stream(), publishers.stream()).toList();
    }

    /** What became of all messages so far. */
    record Tally(
            long acknowledged,
            long lost,
            long duplicated,
            long reordered,
            long repeated,
            long refused,
            int reconnects,
            List<String> faults) {
        boolean isKept() {
            return lost == 0 && duplicated == 0 && reordered == 0 && faults.isEmpty();
        }
    }

    /** Half of all clients speak MQTT 3.1.1. */
    private static Mqtt version(int number) {
        return number % 2 == 0 ? Mqtt.V5 : Mqtt.V311;
    }

    /** Adds a subscriber at each QoS, each with a session that is kept. */
    public void subscribe(String name, List<Integer> ports) throws InterruptedException {
        for (int qos = 1; qos <= 2; qos++) {
            subscribe(name, qos, ports);
        }
    }

    /** Adds a subscriber at one QoS, with a persistent session. */
    public void subscribe(String name, int qos, List<Integer> ports) throws InterruptedException {
        NumberedSubscriber subscriber = new NumberedSubscriber(
                name + "-qos" + qos, version(subscribers.size() / 2), qos, ports, ledger, streams);
        LedgerReceiver receiver = new LedgerReceiver(
                "sessions",
                subscriber.clientId,
                qos == 2 ? LedgerReceiver.Guarantee.ORDERED : LedgerReceiver.Guarantee.AT_LEAST_ONCE,
                () -> true);
        receivers.add(receiver);
        ledger.expect(receiver, List.copyOf(streams.values()));
        subscriber.enterBy(entrance);
        subscriber.begin();
        synchronized (this) {
            subscribers.add(subscriber);
        }
    }

    /** Adds a publisher, which publishes at once. */
    public NumberedPublisher publish(String name, int qos, List<Integer> ports) throws InterruptedException {
        MessageStream stream = ledger.newStream(TOPICS + "/" + name, MessageStream.Shape.of(qos, 0, 0));
        streams.put(name, stream);
        receivers.forEach(receiver -> ledger.expect(receiver, List.of(stream)));
        NumberedPublisher publisher =
                new NumberedPublisher(name, version(publishers.size() / 2), ports, ledger, stream);
        publisher.enterBy(entrance);
        publisher.begin();
        synchronized (this) {
            publishers.add(publisher);
        }
        return publisher;
    }

    /** Adds subscribers that begin at each node, and a publisher at each QoS that begins at each node. */
    public void begin(ClusterProcesses cluster) throws InterruptedException {
        for (int node = 0; node < cluster.size(); node++) {
            subscribe("reader-" + node, cluster.portsFrom(node));
        }
        for (int node = 0; node < cluster.size(); node++) {
            for (int qos = 1; qos <= 2; qos++) {
                publish("writer-" + node + "-qos" + qos, qos, cluster.portsFrom(node));
            }
        }
    }

    List<NumberedSubscriber> subscribers() {
        return subscribers;
    }

    public List<NumberedPublisher> publishers() {
        return publishers;
    }

    /** How many messages were acknowledged so far. */
    public int acknowledged() {
        return publishers.stream()
                .mapToInt(NumberedPublisher::acknowledgedCount)
                .sum();
    }

    /** Waits until every publisher has had so many more acknowledged. */
    public void awaitProgress(int each) throws InterruptedException {
        awaitProgress(each, publisher -> true);
    }

    void awaitProgress(int each, Predicate<NumberedPublisher> which) throws InterruptedException {
        for (NumberedPublisher publisher : publishers) {
            if (which.test(publisher)) {
                int wanted = publisher.acknowledgedCount() + each;
                Waiting.until(publisher.clientId + " publishes", () -> publisher.acknowledgedCount() >= wanted);
            }
        }
    }

    /** Makes about every third client leave its connection and come back to the next node. */
    void moveSome(Random random) throws IOException {
        List<RoamingClient> moving =
                clients().stream().filter(client -> random.nextInt(3) == 0).toList();
        for (RoamingClient client : moving) {
            client.leaveConnection();
        }
    }

    /** Forgets the gaps so far. */
    public void mark() {
        publishers.forEach(NumberedPublisher::mark);
    }

    /** The longest time that any of these publishers went without an acknowledgement since {@link #mark}. */
    long longestGapMillis(Predicate<NumberedPublisher> which) {
        return publishers.stream()
                .filter(which)
                .mapToLong(NumberedPublisher::longestGapMillis)
                .max()
                .orElse(0);
    }

    public long longestGapMillis() {
        return longestGapMillis(publisher -> true);
    }

    /** Each publisher's longest gap since {@link #mark}, when it ended, and where the publisher is now: for the message of a test that fails. */
    List<String> gaps() {
        return publishers.stream()
                .map(publisher -> publisher.clientId + " " + publisher.longestGapMillis() + " ms until "
                        + publisher.longestGapEnd() + ", at port "
                        + publisher.port() + " after " + publisher.reconnects() + " reconnects")
                .toList();
    }

    /** Ends the publishing, waits for what is on its way, and checks what came. */
    public void finishAndVerify(int acknowledgedMin) throws InterruptedException {
        Tally tally = finish();
        System.out.println(tally);
        assertThat(tally.faults()).as("lost, twice, out of order, or not MQTT").isEmpty();
        assertThat(tally.isKept()).as("promises kept: " + tally).isTrue();
        assertThat(publishers)
                .allSatisfy(publisher -> assertThat(publisher.acknowledgedCount())
                        .as("publishes of " + publisher.clientId)
                        .isGreaterThanOrEqualTo(acknowledgedMin));
    }

    /** Ends the publishing and waits for what is on its way; what became of everything. */
    Tally finish() throws InterruptedException {
        for (NumberedPublisher publisher : publishers) {
            publisher.stopPublishing();
        }
        long limit = System.nanoTime() + TimeUnit.SECONDS.toNanos(SETTLE_SECONDS_MAX);
        while (System.nanoTime() < limit && !(pending().isEmpty() && lost(ledger.checkpoint()) == 0)) {
            TimeUnit.MILLISECONDS.sleep(100);
        }
        // What would come twice gets the time to do so.
        TimeUnit.SECONDS.sleep(1);
        return tally();
    }

    /** Waits until everything that was acknowledged before this call has come, while publishing goes on; what became of everything. */
    Tally settle() throws InterruptedException {
        List<BitSet> wanted = ledger.checkpoint();
        long limit = System.nanoTime() + TimeUnit.SECONDS.toNanos(SETTLE_SECONDS_MAX);
        while (System.nanoTime() < limit && lost(wanted) > 0) {
            TimeUnit.MILLISECONDS.sleep(100);
        }
        return tally(wanted);
    }

    private List<String> pending() {
        List<String> pending = new ArrayList<>();
        for (NumberedPublisher publisher : publishers) {
            List<Integer> numbers = publisher.pending();
            if (!numbers.isEmpty()) {
                pending.add("handshakes not completed: " + publisher.clientId + " " + numbers);
            }
        }
        return pending;
    }

    private long lost(List<BitSet> checkpoint) {
        return ledger.missing(checkpoint).values().stream()
                .mapToLong(List::size)
                .sum();
    }

    private Tally tally() {
        Tally tally = tally(ledger.checkpoint());
        tally.faults().addAll(pending());
        return tally;
    }

    private Tally tally(List<BitSet> acknowledged) {
        List<String> faults = new ArrayList<>();
        clients().forEach(client -> faults.addAll(client.faults()));
        faults.addAll(ledger.violations());
        ledger.missing(acknowledged)
                .forEach((account, numbers) -> faults.add("lost: " + account + " count=" + numbers.size() + " first="
                        + numbers.stream().limit(EXAMPLES_MAX).toList()));
        return new Tally(
                acknowledged(),
                lost(acknowledged),
                ledger.count(LedgerAccount.DUPLICATED),
                ledger.count(LedgerAccount.REORDERED),
                ledger.redeliveries(),
                ledger.rejections(),
                clients().stream().mapToInt(RoamingClient::reconnects).sum(),
                faults);
    }

    @Override
    public void close() throws IOException {
        watch.shutdownNow();
        for (RoamingClient client : clients()) {
            client.close();
        }
    }
}
