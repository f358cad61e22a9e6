package io.covey.wire;

import static io.covey.wire.TestClient.connectPacket;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.PingReq;
import io.covey.testkit.LoopbackPorts;
import io.covey.wire.channel.ConnectionGate;
import io.covey.wire.channel.MqttChannel;
import io.covey.wire.loop.VertxEventLoops;
import io.covey.wire.settings.ListenerSettings;
import io.covey.wire.settings.TlsProfile;
import io.covey.wire.settings.TlsSettings;
import io.netty.channel.Channel;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.X509KeyManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class MqttListenersTest {
    private static final ListenerSettings TCP = ListenerSettings.tcp("tcp", WireFixture.HOST, 0);

    @Test
    void aMissingAddressIsReportedAndTheOtherListenersOpen() throws Exception {
        Vertx vertx = Vertx.vertx();
        try {
            ListenerSettings vpn = ListenerSettings.tcp("vpn", "192.0.2.1", 1883);
            VertxEventLoops loops = WireFixture.await(VertxEventLoops.deploy(vertx, 2, 0, System::currentTimeMillis));
            MqttListeners some = WireFixture.await(
                    MqttListeners.openAvailable(loops, List.of(vpn, TCP), new FakeBroker(), ConnectionGate.open()));
            MqttListeners none = WireFixture.await(
                    MqttListeners.openAvailable(loops, List.of(vpn), new FakeBroker(), ConnectionGate.open()));

            assertThat(some.missingAddresses()).containsOnlyKeys("vpn=192.0.2.1:1883");
            assertThat(some.port("tcp")).isPositive();
            assertThat(some.isUnreachable()).isFalse();
            assertThat(none.isUnreachable()).isTrue();
            WireFixture.await(some.close(Duration.ZERO));
            WireFixture.await(none.close(Duration.ZERO));
        } finally {
            WireFixture.await(vertx.close());
        }
    }

    @Test
    void aMissingAddressIsRetriedUntilItCanBeBound() throws Exception {
        Vertx vertx = Vertx.vertx();
        try {
            ListenerFailure failure = new ListenerFailure(TCP, "192.0.2.1", new BindException("no address"));
            CountDownLatch attempts = new CountDownLatch(2);
            MissingAddresses missing = new MissingAddresses(vertx);
            missing.retry(failure, () -> {
                attempts.countDown();
                return attempts.getCount() > 0 ? Future.failedFuture(failure) : Future.succeededFuture();
            });
            attempts.await();
            WireFixture.await(missing.stop());

            assertThat(missing.reasons()).isEmpty();
        } finally {
            WireFixture.await(vertx.close());
        }
    }

    @Test
    void aPortInUseNamesListenerAndAddress() throws Exception {
        Vertx vertx = Vertx.vertx();
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getByName(WireFixture.HOST))) {
            int freePort = LoopbackPorts.free(1)[0];
            ListenerSettings good = ListenerSettings.tcp("good", WireFixture.HOST, freePort);
            ListenerSettings bad = ListenerSettings.tcp("bad", WireFixture.HOST, other.getLocalPort());
            VertxEventLoops loops = WireFixture.await(VertxEventLoops.deploy(vertx, 2, 0, System::currentTimeMillis));

            assertThatThrownBy(() -> WireFixture.await(MqttListeners.open(loops, List.of(good, bad), new FakeBroker())))
                    .isInstanceOfSatisfying(ListenerFailure.class, failure -> {
                        assertThat(failure.listener()).isEqualTo("bad");
                        assertThat(failure.address()).isEqualTo("127.0.0.1:" + other.getLocalPort());
                    })
                    .hasMessageStartingWith(
                            "listeners.bad.port: cannot listen on 127.0.0.1:" + other.getLocalPort() + ": ")
                    .hasMessageContaining("in use");
            awaitRefusal(freePort);
        } finally {
            WireFixture.await(vertx.close());
        }
    }

    /** Also where the system chooses the port: 127.0.0.2 has others that are taken. */
    @Test
    void aListenerHasOnePortOnAllItsAddresses() throws Exception {
        List<String> hosts = List.of(WireFixture.HOST, "127.0.0.2");
        try (WireFixture fixture = new WireFixture(new FakeBroker(), 2, TCP.on(hosts))) {
            for (String host : hosts) {
                try (Socket socket = new Socket(host, fixture.listeners.port("tcp"))) {
                    assertThat(socket.isConnected()).isTrue();
                    fixture.broker.accepted();
                }
            }

            Vertx vertx = Vertx.vertx();
            VertxEventLoops loops = WireFixture.await(VertxEventLoops.deploy(vertx, 1, 0, System::currentTimeMillis));
            int free = LoopbackPorts.free(1)[0];
            try (ServerSocket other = new ServerSocket(free, 1, InetAddress.getByName("127.0.0.2"))) {
                ListenerSettings half =
                        ListenerSettings.tcp("half", WireFixture.HOST, free).on(hosts);
                assertThatThrownBy(() -> WireFixture.await(MqttListeners.open(loops, List.of(half), new FakeBroker())))
                        .hasMessageStartingWith(
                                "listeners.half.port: cannot listen on 127.0.0.2:" + other.getLocalPort());
                awaitRefusal(free);
            } finally {
                WireFixture.await(vertx.close());
            }
        }
    }

    /** The socket is closed a moment later than Vert.x says so; what it accepts until then may even be served. */
    private static void awaitRefusal(int port) {
        while (true) {
            try {
                new Socket(WireFixture.HOST, port).close();
            } catch (IOException refused) {
                return;
            }
        }
    }

    @Test
    void theOnlyLoopOfANodeAcceptsItsConnectionsItself() throws Exception {
        try (WireFixture fixture = WireFixture.tcp(new FakeBroker());
                TestClient client = fixture.connect()) {
            FakeBroker.Client accepted = fixture.broker.accepted();
            accepted.runAndWait(() -> {
                Channel connection = ((MqttChannel) accepted.wire).channel();
                assertThat(connection.parent().eventLoop()).isSameAs(connection.eventLoop());
            });
            client.send(TestClient.connectPacket(ProtocolVersion.V5));
            assertThat(accepted.event()).isInstanceOf(Connect.class);
        }
    }

    @Test
    void twoListenersOfOneNameAreRefused() throws Exception {
        Vertx vertx = Vertx.vertx();
        VertxEventLoops loops = WireFixture.await(VertxEventLoops.deploy(vertx, 1, 0, System::currentTimeMillis));

        assertThatThrownBy(() -> WireFixture.await(MqttListeners.open(loops, List.of(TCP, TCP), new FakeBroker())))
                .hasMessage("two listeners are named tcp");

        WireFixture.await(vertx.close());
    }

    /** A loop that stands still while TLS is loaded would cost a node its lease. */
    @Test
    void noLoopWaitsForWhatTlsNeeds() throws Exception {
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(null, null);
        Set<Thread> asking = ConcurrentHashMap.newKeySet();
        TlsSettings tls = new TlsSettings(
                (X509KeyManager) keys.getKeyManagers()[0],
                null,
                false,
                () -> {
                    asking.add(Thread.currentThread());
                    return 1;
                },
                null,
                chain -> null,
                () -> false,
                new AtomicReference<>(TlsProfile.DEFAULT));
        Vertx vertx = Vertx.vertx();
        VertxEventLoops loops = WireFixture.await(VertxEventLoops.deploy(vertx, 1, 0, System::currentTimeMillis));

        ListenerSettings second =
                ListenerSettings.tcp("tls", WireFixture.HOST, 0).secured(tls);
        WireFixture.await(MqttListeners.open(loops, List.of(TCP, second), new FakeBroker()));

        assertThat(asking).containsExactly(Thread.currentThread());
        WireFixture.await(vertx.close());
    }

    @Test
    void connectionsAreDealtToTheShardsInTurn() throws Exception {
        try (WireFixture fixture = new WireFixture(new FakeBroker(), 3, TCP)) {
            List<TestClient> clients = new ArrayList<>();
            int[] byShard = new int[3];
            for (int i = 0; i < 12; i++) {
                TestClient client = fixture.connect();
                clients.add(client);
                client.send(connectPacket(ProtocolVersion.V5));
                FakeBroker.Client accepted = fixture.broker.accepted();
                byShard[accepted.shard]++;
                assertThat(accepted.event()).isInstanceOf(Connect.class); // else it came on a foreign thread
                accepted.runAndWait(() -> assertThat(Thread.currentThread()).isSameAs(accepted.thread));
            }

            assertThat(byShard).containsExactly(4, 4, 4);
            assertThat(fixture.listeners.connections("tcp")).isEqualTo(12);
            for (TestClient client : clients) {
                client.close();
            }
        }
    }

    @Test
    void connectionsBeyondTheLimitAreClosed() throws Exception {
        try (WireFixture fixture = new WireFixture(
                        new FakeBroker(), 1, TCP.with(ListenerSettings.Limits.DEFAULT.withConnectionsMax(1)));
                TestClient first = fixture.connect()) {
            FakeBroker.Client accepted = fixture.broker.accepted();
            try (TestClient second = fixture.connect()) {
                assertThat(second.receiveAll()).isEmpty();
            }
            assertThat(fixture.listeners.refused("tcp")).isEqualTo(1);
            assertThat(fixture.listeners.connections("tcp")).isEqualTo(1);
            assertThat(fixture.broker.hasAccepted()).isFalse();

            first.socket.close();
            assertThat(accepted.event()).isEqualTo("lost");
            accepted.runAndWait(() -> {});
            try (TestClient third = fixture.connect()) {
                third.send(connectPacket(ProtocolVersion.V5));
                assertThat(fixture.broker.accepted().event()).isInstanceOf(Connect.class);
            }
        }
    }

    @Test
    void closingStopsAcceptingAtOnceAndWaitsForConnections() throws Exception {
        try (WireFixture fixture = new WireFixture(new FakeBroker(), 2, TCP)) {
            TestClient client = fixture.connect();
            FakeBroker.Client accepted = fixture.broker.accepted();
            int port = fixture.listeners.port("tcp");

            Future<Void> closed = fixture.listeners.close(Duration.ofSeconds(60));
            client.send(connectPacket(ProtocolVersion.V5));
            assertThat(accepted.event()).isInstanceOf(Connect.class);
            accepted.run(() -> accepted.wire.send(new ConnAck(false, ReasonCode.SUCCESS, Properties.EMPTY)));
            awaitRefusal(port);
            client.send(new PingReq());
            assertThat(accepted.event()).isEqualTo(new PingReq());
            assertThat(closed.isComplete()).isFalse();

            client.close();
            WireFixture.await(closed);
            assertThat(accepted.event()).isEqualTo("lost");
        }
    }

    @Test
    void closingWithoutPatienceClosesTheConnections() throws Exception {
        try (WireFixture fixture = new WireFixture(new FakeBroker(), 2, TCP);
                TestClient client = fixture.connect()) {
            FakeBroker.Client accepted = fixture.broker.accepted();

            WireFixture.await(fixture.listeners.close(Duration.ZERO));

            assertThat(accepted.event()).isEqualTo("lost");
            assertThat(client.receiveAll()).isEmpty();
        }
    }

    @Test
    void nonsenseInSettingsIsRefused() {
        assertThatThrownBy(() -> ListenerSettings.tcp("x", "h", 65_536)).hasMessageContaining("port 65536");
        assertThatThrownBy(() -> ListenerSettings.Limits.DEFAULT.withConnectionsMax(0))
                .hasMessageContaining("limit");
        assertThatThrownBy(() -> ListenerSettings.Limits.DEFAULT.withPackets(1, 2, 0))
                .hasMessageContaining("limit");
        assertThatThrownBy(() -> ListenerSettings.Limits.DEFAULT.withWriteHighBytes(1))
                .hasMessageContaining("limit");
    }
}
