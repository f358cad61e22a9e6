package io.covey.auth;

import io.covey.auth.provider.AuthProvider;
import io.covey.auth.provider.AuthRequest;
import io.covey.auth.provider.AuthResult;
import io.covey.broker.spi.Peer;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Authenticates clients by certificate, on listeners that take the user name from it. The listener or a proxy has
 * already verified the certificate, and the listener has put the name into the CONNECT.
 */
final class CertificateAuthProvider implements AuthProvider {
    private final Set<String> listeners;

    /** @param listeners the names of the listeners that take user names from certificates */
    CertificateAuthProvider(Set<String> listeners) {
        this.listeners = Set.copyOf(listeners);
    }

    @Override
    public String name() {
        return "certificate";
    }

    @Override
    public void check(AuthRequest client, Consumer<AuthResult> answer) {
        Peer peer = client.peer();
        boolean proved =
                (peer.certificate() != null || peer.certifiedName() != null) && listeners.contains(peer.listener());
        answer.accept(proved ? AuthResult.accepted(client.userName()) : AuthResult.unknown());
    }
}
