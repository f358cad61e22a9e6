package io.covey.auth;

import io.covey.access.AccessControl;
import io.covey.access.ClientIdentity;
import io.covey.broker.spi.Peer;
import io.covey.config.ConfigurationLoader;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The log-in of a node with some settings, and clients that try it. */
public final class TestLogIn implements AutoCloseable {
    public static final long PATIENCE_SECONDS = 30;
    public static final Peer HERE = new Peer("127.0.0.1:50000", "tcp", null, null);

    public final AuthenticatorChain logIn;

    /** Who was let in last, as the access rules see the client. */
    public volatile ClientIdentity identity = new ClientIdentity("", null, "", Map.of());

    /** @param assignments {@code key=value} */
    public TestLogIn(String... assignments) {
        this(Map.of(), assignments);
    }

    /** @param passwords of users whom the program around the broker names */
    TestLogIn(Map<String, String> passwords, String... assignments) {
        AccessControl access = (client, answer) -> {
            identity = client;
            answer.accept(Permissions.ALL);
        };
        logIn = AuthSettings.of(ConfigurationLoader.load(null, Map.of(), List.of(assignments)), passwords)
                .open(access);
    }

    public AuthenticationStep step(String clientId, String user, String password) throws Exception {
        CompletableFuture<AuthenticationStep> answer = new CompletableFuture<>();
        logIn.authenticate(connect(clientId, user, password), HERE, answer::complete);
        return answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    public ReasonCode ask(String user, String password) throws Exception {
        return step("c", user, password).reason();
    }

    public void ask(String user, String password, Consumer<AuthenticationStep> answer) {
        logIn.authenticate(connect("c", user, password), HERE, answer);
    }

    public static Connect connect(String clientId, String user, String password) {
        byte[] secret = password == null ? null : bytes(password);
        return new Connect(ProtocolVersion.V5, false, true, 60, Properties.EMPTY, clientId, null, user, secret);
    }

    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    public static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        logIn.close();
    }
}
