package io.covey.wire.channel;

import static io.covey.wire.TestClient.connectPacket;
import static io.covey.wire.TestClient.publish;
import static io.covey.wire.settings.ClientLimits.RateLimitAction.DISCONNECT;
import static io.covey.wire.settings.ClientLimits.RateLimitAction.PAUSE;
import static io.covey.wire.settings.ClientLimits.RateLimitAction.REFUSE;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.spi.RevealedName;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.Publish;
import io.covey.wire.FakeBroker;
import io.covey.wire.TestClient;
import io.covey.wire.WireFixture;
import io.covey.wire.settings.ClientLimits;
import io.covey.wire.settings.ListenerSettings;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PublishRateTest {
    private static final int NO = ClientLimits.NO_LIMIT;
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final Publish TEN_BYTES = publish("ab", new byte[8]);

    private final BlockingQueue<String> slowed = new LinkedBlockingQueue<>();

    private static ClientLimits limits(int messages, int bytes, ClientLimits.RateLimitAction tooFast) {
        return new ClientLimits(NO, NO, NO, 300, messages, bytes, tooFast);
    }

    @Test
    void whatAClientMayPublishInASecondItMaySendAtOnce() {
        PublishRateLimiter rate = new PublishRateLimiter(limits(4, NO, PAUSE), 60);
        for (int i = 0; i < 4; i++) {
            assertThat(rate.publish(TEN_BYTES, 0)).isZero();
        }
        assertThat(rate.publish(TEN_BYTES, 0)).isEqualTo(SECOND / 4);
        assertThat(rate.publish(TEN_BYTES, 2 * SECOND)).isZero();
    }

    @Test
    void noPauseIsLongerThanTheKeepAlive() {
        PublishRateLimiter rate = new PublishRateLimiter(limits(NO, 1, PAUSE), 5);

        assertThat(rate.publish(TEN_BYTES, 0)).isEqualTo(5 * SECOND);
    }

    private WireFixture fixture(ClientLimits limits) throws Exception {
        ConnectionGate.Observer observer = new ConnectionGate.Observer() {
            @Override
            public void refused(String listener, ConnectionGate.Refusal reason) {}

            @Override
            public void tooFast(String listener) {
                slowed.add(listener);
            }

            @Override
            public void closed(String listener, ConnectionGate.SlowConsumerReason reason) {}

            @Override
            public void refusedBeforeMqtt(
                    String listener,
                    String remoteAddress,
                    RevealedName name,
                    String reason,
                    String why,
                    String remedy) {}
        };
        return new WireFixture(
                new FakeBroker(),
                1,
                new ConnectionGate(ConnectionGate.Limits.NONE, limits, observer),
                ListenerSettings.tcp("tcp", WireFixture.HOST, 0));
    }

    @Test
    void fasterClientsAreReadMoreSlowlyAndLoseNothing() throws Exception {
        try (WireFixture fixture = fixture(limits(20, NO, PAUSE));
                TestClient client = fixture.connect()) {
            long begin = System.nanoTime();
            client.send(connectPacket(ProtocolVersion.V5));
            for (int i = 0; i < 40; i++) {
                client.send(TEN_BYTES);
            }

            FakeBroker.Client accepted = fixture.broker.accepted();
            assertThat(accepted.event()).isInstanceOf(Connect.class);
            for (int i = 0; i < 40; i++) {
                assertThat(accepted.event()).isEqualTo(TEN_BYTES);
            }
            assertThat(System.nanoTime() - begin).isGreaterThan(SECOND * 9 / 10);
            assertThat(slowed).contains("tcp");
        }
    }

    @Test
    void whereTheBrokerRefusesSingleMessagesTheWireLetsThemThroughWithinBounds() {
        ClientLimits limits = limits(20, NO, REFUSE);

        assertThat(limits.onWire(ProtocolVersion.V5)).isEqualTo(limits(200, NO, REFUSE));
        assertThat(limits.onWire(ProtocolVersion.V3_1_1)).isEqualTo(limits);
        assertThat(limits(20, NO, PAUSE).onWire(ProtocolVersion.V5)).isEqualTo(limits(20, NO, PAUSE));
    }

    @Test
    void fasterClientsAreDisconnectedWhereTheOperatorWantsThat() throws Exception {
        try (WireFixture fixture = fixture(limits(1, NO, DISCONNECT));
                TestClient client = fixture.connect()) {
            client.send(connectPacket(ProtocolVersion.V5), TEN_BYTES, TEN_BYTES);

            FakeBroker.Client accepted = fixture.broker.accepted();
            assertThat(accepted.event()).isInstanceOf(Connect.class);
            assertThat(accepted.event()).isEqualTo(TEN_BYTES);
            assertThat(accepted.event()).isEqualTo(TEN_BYTES);
            assertThat(accepted.event())
                    .isInstanceOfSatisfying(
                            ProtocolViolation.class,
                            violation -> assertThat(violation.reason()).isEqualTo(ReasonCode.MESSAGE_RATE_TOO_HIGH));
        }
    }
}
