package io.covey.grid;

import com.hazelcast.internal.server.ServerConnection;
import io.covey.grid.RefusedMembers.Reason;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Counts, logs and closes a connection whose protocol negotiation or TLS handshake has failed. Only the first failure
 * is reported. Thread-safe.
 */
final class ConnectionRejection {
    /** How long the connection stays open, so that the other member can read the response or TLS alert. */
    private static final long CLOSE_DELAY_MILLIS = 1_000;

    private static final int CAUSE_CHARS_MAX = 200;

    private final ServerConnection connection;
    private final JoinRefusalLog log;
    private final String address;
    private final AtomicBoolean isRejected = new AtomicBoolean();

    ConnectionRejection(ServerConnection connection, JoinRefusalLog log) {
        this.connection = connection;
        this.log = log;
        InetSocketAddress remote = connection.getRemoteSocketAddress();
        this.address =
                remote == null ? "an unknown address" : remote.getAddress().getHostAddress();
    }

    boolean isRejected() {
        return isRejected.get();
    }

    /** Logs that a connection is accepted without encryption, although this node could encrypt it. */
    void logPlaintext() {
        log.log(
                address,
                "does not offer encryption, so traffic with it is plaintext; upgrade it, give it cluster.secret, and do"
                        + " not set cluster.encryption=disabled there");
    }

    void plaintextPeer() {
        encryptionMismatch("does not support encryption, but cluster.encryption is required on this node");
    }

    void encryptionMismatch(String description) {
        reject(
                Reason.OTHER_ENCRYPTION,
                description + "; to switch in a rolling restart, first set cluster.encryption=permissive on all nodes");
    }

    void untrustedCertificate() {
        reject(Reason.OTHER_SECRET, "was rejected: its cluster.secret or cluster.name does not match this node's");
    }

    void ownCertificateRejected() {
        reject(Reason.OTHER_SECRET, "rejected this node: cluster.secret or cluster.name does not match");
    }

    /** @param cause may contain text from the network */
    void handshakeFailed(String cause) {
        String shown = cause.substring(0, Math.min(cause.length(), CAUSE_CHARS_MAX));
        reject(Reason.HANDSHAKE_FAILED, "failed the TLS handshake; reason=" + shown.replaceAll("[^ -~]", "?"));
    }

    void unknownProtocol() {
        reject(Reason.HANDSHAKE_FAILED, "was rejected: it does not use the protocol of cluster.port");
    }

    private void reject(Reason reason, String description) {
        if (isRejected.compareAndSet(false, true)) {
            log.count(reason);
            log.log(address, description);
            CompletableFuture.delayedExecutor(CLOSE_DELAY_MILLIS, TimeUnit.MILLISECONDS)
                    .execute(() -> connection.close("the other side " + description, null));
        }
    }
}
