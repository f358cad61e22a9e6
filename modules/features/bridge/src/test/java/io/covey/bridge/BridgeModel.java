package io.covey.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.covey.bridge.runtime.BridgeEnvironment;
import io.covey.bridge.runtime.BridgeEvents;
import io.covey.bridge.runtime.LoopDetector;
import io.covey.bridge.settings.BridgeSettings;
import io.covey.bridge.settings.Credentials;
import io.covey.bridge.settings.StateNotifications;
import io.covey.bridge.settings.TopicRule;
import io.covey.broker.Node;
import io.covey.bucket.deadletter.MessageLetter;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueLimits;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.wire.remote.RemoteAddress;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** A bridge between a {@link ModelCluster} and a {@link ModelRemote}, with its log and metrics. */
public final class BridgeModel implements BridgeEvents, AutoCloseable {
    public static final String SESSION = "$bridge/hub";
    public static final String DEAD_LETTERS = "$bridge/hub/dead-letters";

    public final ManualLoop time = new ManualLoop();
    public final ModelRemote remote = new ModelRemote(time);
    public final ModelCluster cluster = new ModelCluster(time, BucketLimits.DEFAULT);
    public final ModelClient device = new ModelClient(cluster, "device");
    public final Map<Drop, Integer> dropped = new EnumMap<>(Drop.class);
    public final Map<Drop, Integer> deadLettered = new EnumMap<>(Drop.class);
    public ProtocolVersion version = ProtocolVersion.V5;
    public BridgeSettings.Retained retained = new BridgeSettings.Retained(true, true, true);
    public BridgeSettings.Limits limits = new BridgeSettings.Limits(0, QoS.EXACTLY_ONCE, 0, 0, 30);
    public QueueLimits queue = QueueLimits.BUCKET_DEFAULTS;
    long deadLetterBytesMax = Long.MAX_VALUE;
    int receiveMaximum = 1_024;
    public Bridge bridge;
    public int copiedOut;
    public int retries;
    public int reordered;
    public int possiblyReordered;

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.covey.bridge");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private List<TopicRule> rules;

    public BridgeModel() {
        log.start();
        logger.addAppender(log);
        logger.setAdditive(false);
        time.passMillis(50);
    }

    /** Starts the bridge with rules such as {@code "x/# both 1"}, optionally followed by the two prefixes. */
    public BridgeModel start(String... lines) {
        rules = Stream.of(lines)
                .map(line -> (line + "  ").split(" ", -1))
                .map(words -> new TopicRule(
                        words[0],
                        TopicRule.Direction.valueOf(words[1].toUpperCase(Locale.ROOT)),
                        QoS.of(Integer.parseInt(words[2])),
                        words[3],
                        words[4]))
                .toList();
        return startBridge();
    }

    private BridgeModel startBridge() {
        BridgeSettings settings = new BridgeSettings(
                "hub",
                new BridgeSettings.Remote(List.of(new RemoteAddress("hub", 1883, null)), false, version, 1, 30),
                new BridgeSettings.Session("site", "", () -> null, 60, false, 3_600, receiveMaximum, 20),
                rules,
                retained,
                queue,
                limits,
                StateNotifications.NONE);
        Node node = cluster.node();
        bridge = new Bridge(
                settings,
                new Credentials(SESSION, SESSION, new byte[] {1}),
                new BridgeEnvironment(
                        cluster.loop(),
                        wire -> node.connect(0, wire),
                        remote.network(cluster.loop()),
                        node.retained(0),
                        node::command,
                        1 << 20,
                        new LoopDetector(settings, List.of(settings)),
                        this,
                        (name, bytes) -> bytes >= deadLetterBytesMax));
        bridge.start();
        for (int i = 0; !bridge.isSubscribed(); i++) {
            assertThat(i).as("the bridge subscribes").isLessThan(30_000);
            time.passMillis(1);
        }
        return this;
    }

    /** Kills the node with the bridge, and starts another one. */
    public void crash() {
        remote.cut();
        cluster.restart();
        device.connect();
        startBridge();
        time.passMillis(100);
    }

    /** Stops the bridge gracefully, as when it moves to another node. */
    public void stopBridge() {
        bridge.stop();
    }

    /** Cuts the link, makes a change while the remote broker is unreachable, and waits for reconciliation. */
    public void whileOffline(Runnable change) {
        remote.reachable = false;
        remote.cut();
        time.pass(1);
        change.run();
        time.pass(1);
        remote.reachable = true;
        time.pass(60);
    }

    /** Publishes the numbers from 0 at the bridge's own cluster; returns them. */
    public List<String> publishNumbers(String topic, int count, int qos) {
        List<String> numbers =
                IntStream.range(0, count).mapToObj(String::valueOf).toList();
        numbers.forEach(number -> device.publish(topic, number, qos, false));
        return numbers;
    }

    public List<String> deadLetters() {
        return cluster.queue(DEAD_LETTERS).stream()
                .map(each -> Optional.ofNullable(MessageLetter.decode(each))
                        .map(MessageLetter::message)
                        .orElse(each))
                .map(each -> ModelRemote.text(each.payload()))
                .toList();
    }

    public String log() {
        return log.list.stream()
                .map(each -> each.getLevel() + " " + each.getFormattedMessage())
                .collect(Collectors.joining("\n"));
    }

    @Override
    public void connected(boolean now) {}

    @Override
    public void copied(boolean out) {
        copiedOut += out ? 1 : 0;
    }

    @Override
    public void dropped(boolean out, Drop reason) {
        dropped.merge(reason, 1, Integer::sum);
    }

    @Override
    public void deadLettered(Drop reason) {
        deadLettered.merge(reason, 1, Integer::sum);
    }

    @Override
    public void retried() {
        retries++;
    }

    @Override
    public void reordered(boolean out, boolean certain) {
        reordered += certain ? 1 : 0;
        possiblyReordered += certain ? 0 : 1;
    }

    @Override
    public void deadLetters(int messages) {}

    @Override
    public void close() {
        logger.detachAppender(log);
        logger.setAdditive(true);
    }
}
