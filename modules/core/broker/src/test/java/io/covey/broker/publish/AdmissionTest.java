package io.covey.broker.publish;

import static io.covey.broker.spi.MessageSource.BRIDGE;
import static io.covey.broker.spi.MessageSource.CERTIFICATE;
import static io.covey.broker.spi.MessageSource.CLIENT;
import static io.covey.broker.spi.MessageSource.DELAYED;
import static io.covey.broker.spi.MessageSource.EVENT;
import static io.covey.broker.spi.MessageSource.KAFKA;
import static io.covey.broker.spi.MessageSource.REPUBLISH;
import static io.covey.broker.spi.MessageSource.WILL;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestCluster;
import io.covey.broker.sink.SinkPort;
import io.covey.broker.sink.SinkRouter;
import io.covey.broker.spi.DueMessageAuthorizer;
import io.covey.broker.spi.InProcessClient;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.spi.NodeSettings;
import io.covey.broker.spi.SinkTracer;
import io.covey.broker.spi.Tracer;
import io.covey.broker.spi.TracerTest;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.model.QuotaReason;
import io.covey.connection.settings.DelayedSettings;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.Credential;
import io.covey.protocol.Delivery;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.topic.EventKind;
import io.covey.protocol.topic.SparkplugTopics;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Crosses every source of messages with every rule of admission. docs/reference/limits.md explains the exceptions. */
@NullMarked
class AdmissionTest {
    private static final String BIRTH = "spBv1.0/group/NBIRTH/node";
    private static final String ADDRESS = "10.0.0.1:5000";
    private static final int EXPIRY_SECONDS = 60;
    private static final int PACKET_BYTES = 2_000;

    /** A rule, and the sources to which admission deliberately does not apply it. */
    enum Rule {
        /** The decoder checks a client's packets, and the broker composes events itself. */
        SYNTAX(CLIENT, WILL, DELAYED, EVENT),
        /** The decoder checks a client's packets. Nobody could correct the other messages. */
        PACKET_SIZE(CLIENT, WILL, DELAYED, BRIDGE, EVENT, CERTIFICATE),
        TOPIC_LIMITS(BRIDGE, EVENT, CERTIFICATE),
        /** These two sources own reserved topics. */
        RESERVED_TOPICS(EVENT, CERTIFICATE),
        /** An event has no Payload Format Indicator. */
        PAYLOAD_FORMAT(EVENT),
        /** A certificate is rejected with its birth. */
        CONTENT(EVENT),
        EXPIRY,
        /** A sink's queue keeps the client id only, and a record has no client. */
        IDENTITY(REPUBLISH, KAFKA),
        TRACING,
        METRICS;

        private final int exempt;

        Rule(MessageSource... exceptions) {
            exempt = Stream.of(exceptions)
                    .mapToInt(source -> 1 << source.ordinal())
                    .sum();
        }

        boolean appliesTo(MessageSource source) {
            return (exempt & (1 << source.ordinal())) == 0;
        }
    }

    private final TestCluster cluster = new TestCluster()
            .with(NodeSettings.SINGLE.with(settings()))
            .with((connect, peer, answer) ->
                    answer.accept(AuthenticationStep.of(ReasonCode.SUCCESS).identifiedBy(new Subject(), null)));
    private final TestCluster.TestNode node = cluster.start(1, 1);
    private final TracerTest.Steps trace = new TracerTest.Steps();
    private final List<SinkInput> routed = new ArrayList<>();
    private final List<String> republished = new ArrayList<>();

    private static SessionSettings settings() {
        SessionSettings base = SessionSettings.DEFAULT;
        return new SessionSettings(
                base.times(),
                new SessionSettings.Expiry(3_600, 0, EXPIRY_SECONDS),
                new SessionSettings.PacketLimits(PACKET_BYTES, 100, 1_000, 4, true),
                base.topicAliases(),
                base.inFlight(),
                base.publishRateLimit(),
                base.queue(),
                0,
                base.retainAsPublished(),
                base.copyPerSubscription(),
                List.of(),
                base.information(),
                new SessionSettings.Extensions(false, true, DelayedSettings.DEFAULT));
    }

    static Stream<Arguments> table() {
        return Stream.of(MessageSource.values())
                .flatMap(source -> Stream.of(Rule.values()).map(rule -> Arguments.of(source, rule)));
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("table")
    void everyRuleAppliesToEverySourceUnlessListed(MessageSource source, Rule rule) {
        Message message = message(source, rule);
        if (rule == Rule.CONTENT) {
            rejectAllContent();
        }
        send(source, message);

        String topic = switch (source) {
            case EVENT -> EventKind.CONNECTED.topic();
            case CERTIFICATE -> SparkplugTopics.CERTIFICATES + BIRTH;
            default -> message.topic();
        };
        List<SinkInput> seen = routed.stream()
                .filter(input -> input.message().topic().equals(topic))
                .toList();
        boolean applied = switch (rule) {
            case SYNTAX, PACKET_SIZE, TOPIC_LIMITS, RESERVED_TOPICS, PAYLOAD_FORMAT, CONTENT ->
                seen.isEmpty() && !isRetained(topic);
            case EXPIRY ->
                seen.get(0).message().expiresAtMillis()
                        == seen.get(0).message().publishedAtMillis() + 1_000L * EXPIRY_SECONDS;
            case IDENTITY ->
                seen.get(0).identity().user().equals("ann")
                        && seen.get(0).peerAddress().equals(ADDRESS);
            case TRACING ->
                trace.all.contains("device has " + (source == WILL ? "Will" : source) + " " + topic)
                        || (source != DELAYED && trace.all.contains("device published " + topic));
            case METRICS ->
                node.events.admitted.stream()
                        .filter(each -> each.endsWith(" " + topic))
                        .toList()
                        .equals(List.of(source + " " + topic));
        };
        assertThat(applied).isEqualTo(rule.appliesTo(source));
    }

    @ParameterizedTest
    @EnumSource(names = {"WILL", "DELAYED", "EVENT"})
    void nothingIsPublishedBeforeTheStoredConfigurationApplies(MessageSource source) {
        node.node.state().setConfigured(false);
        send(source, message(source, Rule.METRICS));
        assertThat(routed)
                .noneMatch(input -> source != EVENT || input.message().topic().startsWith("$events"));
        routed.clear();

        node.node.state().setConfigured(true);
        cluster.deliverOutboxes();
        assertThat(routed).hasSize(1);
    }

    @Test
    void aDeniedWillIsKeptAndDoesNotHoldUpItsClient() {
        node.node.authorizeDueMessages((clientId, subject, will) -> !subject.equals("subject"));
        send(WILL, message(WILL, Rule.METRICS));
        assertThat(routed).isEmpty();
        assertThat(isRetained("t")).isFalse();
        assertThat(node.events.dropped).isEmpty();
        assertThat(cluster.buckets.commands(DeclarationCommand.AppendDeadLetter.class))
                .hasSize(1);

        send(CLIENT, message(CLIENT, Rule.METRICS));
        assertThat(routed).hasSize(1);
    }

    @Test
    void aWillWaitsForItsUserAndIsNotOvertaken() {
        boolean[] isLoaded = {false};
        node.node.authorizeDueMessages(new DueMessageAuthorizer() {
            @Override
            public BooleanSupplier prepare(String clientId, String subject) {
                return () -> isLoaded[0];
            }

            @Override
            public boolean mayPublish(String clientId, String subject, Message will) {
                return isLoaded[0];
            }
        });
        send(WILL, message(WILL, Rule.METRICS));
        send(CLIENT, message(CLIENT, Rule.METRICS));
        cluster.time.pass(8_000);
        assertThat(routed).isEmpty();

        List<String> waiting = new ArrayList<>();
        node.node.findWaits("device", waits -> waiting.add(waits.unauthorized()));
        cluster.time.pass(1);
        assertThat(waiting).containsExactly("t");
        isLoaded[0] = true;
        cluster.time.pass(1_000);
        assertThat(routed).hasSize(2);
    }

    @Test
    void aRepublishStopsAtTheFirstInvalidMessage() {
        observe(REPUBLISH);
        Message valid = message(REPUBLISH, Rule.METRICS);
        publish(REPUBLISH, valid, message(REPUBLISH, Rule.TOPIC_LIMITS), valid);

        assertThat(republished).containsExactly("1: Topic Name has more than 4 levels");
        assertThat(routed).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"WILL", "DELAYED"})
    void aLaterValidationDoesNotDropAnAcceptedMessage(MessageSource source) {
        node.node.state().setConfigured(false);
        send(source, message(source, Rule.CONTENT));
        assertThat(routed).isEmpty();

        rejectAllContent();
        node.node.state().setConfigured(true);
        cluster.deliverOutboxes();
        assertThat(routed).hasSize(1);
    }

    private void rejectAllContent() {
        node.node.validateWith(() -> new MessageValidator() {
            @Override
            public boolean matches(String topic) {
                return true;
            }

            @Override
            public Violation validate(SinkInput input, @Nullable Tracer tracer) {
                return new Violation(ReasonCode.PAYLOAD_FORMAT_INVALID, "invalid");
            }
        });
    }

    /** Returns a message that violates the rule, if a message can. */
    private Message message(MessageSource source, Rule rule) {
        String topic = switch (rule) {
            case TOPIC_LIMITS -> "1/2/3/4/5";
            case RESERVED_TOPICS -> "$bridge/hub/state";
            default -> "t";
        };
        Properties properties = switch (rule) {
            case SYNTAX ->
                Properties.builder().add(Property.RESPONSE_TOPIC, "replies/#").build();
            case PAYLOAD_FORMAT ->
                Properties.builder().add(Property.PAYLOAD_FORMAT_INDICATOR, 1).build();
            default -> Properties.EMPTY;
        };
        byte[] payload = rule == Rule.PACKET_SIZE ? new byte[PACKET_BYTES] : new byte[] {(byte) 0xFF};
        return new Message(
                source == CERTIFICATE ? BIRTH : topic,
                payload,
                QoS.AT_LEAST_ONCE,
                true,
                properties,
                cluster.time.loop().clusterMillis(),
                Message.NEVER);
    }

    private boolean isRetained(String topic) {
        return cluster.buckets.commands(Command.StoreRetained.class).stream()
                .anyMatch(store -> store.message().topic().equals(topic));
    }

    private void observe(MessageSource source) {
        node.node.setTracer(trace);
        node.node.sinkPorts().get(0).setRouter(new SinkRouter() {
            @Override
            public boolean matches(String topic) {
                return true;
            }

            @Override
            public int eventInterest() {
                return source == EVENT ? EventKind.CONNECTED.bit() : 0;
            }

            @Override
            public @Nullable QuotaReason evaluate(
                    SinkInput input, List<Command.AppendToSinks.Row> rows, @Nullable SinkTracer tracer) {
                routed.add(input);
                return null;
            }
        });
        cluster.time.pass(1);
    }

    private void send(MessageSource source, Message message) {
        observe(source);
        if (source == REPUBLISH || source == KAFKA) {
            publish(source, message);
            return;
        }
        Device device = new Device(source);
        cluster.time.turn(() -> device.open(message));
        cluster.time.pass(100);
        String topic = (source == DELAYED ? "$delayed/1/" : "") + message.topic();
        Publish packet = new Publish(false, message.qos(), true, topic, 1, message.properties(), message.payload());
        cluster.time.turn(source == WILL ? device::drop : () -> device.packet(packet));
        cluster.time.pass(1_100);
        cluster.deliverOutboxes();
    }

    private void publish(MessageSource source, Message... messages) {
        List<SinkPort.Republished> items = IntStream.range(0, messages.length)
                .mapToObj(i -> new SinkPort.Republished(
                        i + 1L, new SinkInput(messages[i], "device", Identity.NONE, "", List.of("copy"))))
                .toList();
        List<SinkPort.Numbered> records = items.stream()
                .map(item -> new SinkPort.Numbered(new DeduplicationId("k:1", 0, item.position(), 1), item.input()))
                .toList();
        SinkPort.RepublishCallback callback = new SinkPort.RepublishCallback() {
            @Override
            public void published() {
                republished.add("all");
            }

            @Override
            public void rejected(int published, QuotaReason reason) {
                throw new AssertionError(reason);
            }

            @Override
            public void unavailable(int published, String reason) {
                throw new AssertionError(reason);
            }

            @Override
            public void invalid(int published, String reason) {
                republished.add(published + ": " + reason);
            }
        };
        SinkPort port = node.node.sinkPorts().get(0);
        cluster.time.turn(
                source == KAFKA
                        ? () -> port.publishRecords("$source/copy", records, callback)
                        : () -> port.republish("$sink/copy/0", items, callback));
        cluster.time.pass(100);
    }

    private static final class Subject implements Credential {
        @Override
        public @Nullable String revocation() {
            return null;
        }

        @Override
        public String subject() {
            return "subject";
        }
    }

    /** The connection through which a source's message arrives. */
    private final class Device extends InProcessClient {
        private final MessageSource source;

        Device(MessageSource source) {
            super(cluster.time.loop(), ADDRESS);
            this.source = source;
        }

        void open(Message message) {
            Connect.Will will = source == WILL
                    ? new Connect.Will(message.topic(), message.payload(), message.qos(), true, message.properties())
                    : null;
            connect(
                    wire -> node.node.connect(0, wire),
                    new Connect(ProtocolVersion.V5, false, true, 0, Properties.EMPTY, "device", will, "ann", null));
        }

        @Override
        public MessageSource source() {
            return isInternal() ? source : CLIENT;
        }

        @Override
        public boolean isInternal() {
            return source == BRIDGE || source.isApi();
        }

        @Override
        public boolean isOwn() {
            return source.isApi();
        }

        @Override
        public boolean isTraced() {
            return true;
        }

        @Override
        public void send(ControlPacket packet) {}

        @Override
        public void sendPublish(Delivery delivery, int packetId, boolean dup, int topicAlias) {
            throw new AssertionError("the device has no subscription");
        }
    }
}
