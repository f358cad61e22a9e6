package io.covey.wire.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.packet.Connect;
import io.covey.wire.FakeBroker;
import io.covey.wire.MqttListeners;
import io.covey.wire.TestClient;
import io.covey.wire.WireFixture;
import io.covey.wire.loop.VertxEventLoops;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The socket file of a Unix listener, with the native transport and with the JDK's. */
@Timeout(120)
class UnixSocketTest {
    private static final int SHARDS = 2;

    @TempDir
    Path directory;

    private static ListenerSettings at(Path file) {
        return ListenerSettings.unix("local", new UnixSocket(file, PosixFilePermissions.fromString("rw-rw----")));
    }

    private static ServerSocketChannel bind(Path file) throws Exception {
        return ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(file));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void replacesAStaleSocketServesOnAllShardsAndDeletesItsFile(boolean isNative) throws Exception {
        Path file = directory.resolve("mqtt.sock");
        bind(file).close();
        FakeBroker broker = new FakeBroker();
        Vertx vertx =
                Vertx.vertx(new VertxOptions().setEventLoopPoolSize(SHARDS).setPreferNativeTransport(isNative));
        try {
            VertxEventLoops loops =
                    WireFixture.await(VertxEventLoops.deploy(vertx, SHARDS, 0, System::currentTimeMillis));
            broker.loops(loops.loops());
            for (int incarnation = 0; incarnation < 2; incarnation++) {
                MqttListeners listeners = WireFixture.await(MqttListeners.open(loops, List.of(at(file)), broker));
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                        .isEqualTo("rw-rw----");
                assertThat(listeners.port("local")).isZero();
                int first = shardOfNewClient(file, broker);
                assertThat(shardOfNewClient(file, broker)).isNotEqualTo(first);

                WireFixture.await(listeners.close(Duration.ZERO));
                assertThat(file).doesNotExist();
            }
        } finally {
            WireFixture.await(vertx.close());
        }
    }

    private static int shardOfNewClient(Path file, FakeBroker broker) throws Exception {
        try (SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(file))) {
            Connect connect = TestClient.connectPacket(ProtocolVersion.V5);
            client.write(ByteBuffer.wrap(TestClient.encode(ProtocolVersion.V5, connect)));
            FakeBroker.Client accepted = broker.accepted();
            assertThat(accepted.event()).isEqualTo(connect);
            assertThat(accepted.wire.remoteAddress()).isEqualTo("unix");
            accepted.run(accepted.wire::close);
            assertThat(client.read(ByteBuffer.allocate(1))).isEqualTo(-1);
            return accepted.shard;
        }
    }

    @Test
    void neverReplacesAnotherFileOrASocketInUse() throws Exception {
        Path regular = Files.writeString(directory.resolve("notes"), "keep");
        Path used = directory.resolve("used.sock");
        try (WireFixture fixture = WireFixture.tcp(new FakeBroker());
                ServerSocketChannel other = bind(used)) {
            assertFails(fixture, regular, "the path exists and is not a socket");
            assertFails(fixture, directory, "the path exists and is not a socket");
            assertFails(fixture, used, "another process is listening on this socket");
            assertFails(fixture, directory.resolve("missing/mqtt.sock"), "its directory does not exist");

            assertThat(regular).hasContent("keep");
            assertThat(((UnixDomainSocketAddress) other.getLocalAddress()).getPath())
                    .exists();
        }
    }

    private static void assertFails(WireFixture fixture, Path file, String reason) {
        assertThatThrownBy(
                        () -> WireFixture.await(MqttListeners.open(fixture.loops, List.of(at(file)), fixture.broker)))
                .hasMessage("listeners.local.socket-file: cannot listen on " + file + ": " + reason);
    }
}
