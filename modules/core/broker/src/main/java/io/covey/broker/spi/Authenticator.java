package io.covey.broker.spi;

import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.Credential;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Authenticates clients and provides their permissions. Called on the event loops of all shards. */
public interface Authenticator {
    /**
     * Authenticates a CONNECT without an Authentication Method.
     *
     * @param answer receives Success with the client's permissions, or the reason to refuse it; exactly once, on any
     *     thread
     */
    void authenticate(Connect connect, Peer peer, Consumer<AuthenticationStep> answer);

    /**
     * Starts an enhanced authentication, whose {@code begin} is called next. Must not block.
     *
     * @param method the Authentication Method in the CONNECT
     * @return null for an unsupported method, which is refused with 0x8C
     */
    default @Nullable EnhancedAuthentication enhanced(Connect connect, String method, Peer peer) {
        return null;
    }

    /**
     * Decides again about a connected client whose credential is outdated, or revoked and renewable.
     *
     * @param answer is called exactly once, on any thread
     */
    default void renew(Credential credential, Peer peer, Consumer<AuthenticationStep> answer) {
        answer.accept(AuthenticationStep.of(ReasonCode.NOT_AUTHORIZED));
    }
}
