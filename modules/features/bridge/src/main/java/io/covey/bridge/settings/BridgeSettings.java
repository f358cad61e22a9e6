package io.covey.bridge.settings;

import io.covey.bucket.model.QueueLimits;
import io.covey.config.BridgeKeys;
import io.covey.config.Configuration;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.tls.ClientCertificate;
import io.covey.tls.RemoteTrustManager;
import io.covey.wire.remote.RemoteAddress;
import io.covey.wire.remote.RemoteTls;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of one bridge.
 *
 * @param name the name in {@code bridges.<name>}
 * @param topics the topic rules in order; the first matching rule maps a topic
 * @param queue the limits of the local queue for the remote broker
 */
public record BridgeSettings(
        String name,
        Remote remote,
        Session session,
        List<TopicRule> topics,
        Retained retained,
        QueueLimits queue,
        Limits limits,
        StateNotifications notifications) {
    /**
     * Limits of a remote broker that it does not announce.
     *
     * @param packetBytesMax the largest packet that is sent; 0 for no limit
     * @param qosMax the highest QoS of publishes and subscriptions
     * @param messagesPerSecond the highest rate of publishes; 0 for no limit
     * @param bytesPerSecond the highest rate of the bytes in PUBLISH packets; 0 for no limit
     * @param ackTimeoutSeconds how long an acknowledgement may take
     */
    public record Limits(
            int packetBytesMax, QoS qosMax, int messagesPerSecond, int bytesPerSecond, int ackTimeoutSeconds) {}

    /**
     * The handling of retained messages.
     *
     * @param compared whether the bridge synchronizes the retained messages of both sides on every connect
     * @param remoteWins whether the remote message wins if both sides changed it while the bridge was disconnected
     * @param sent whether the remote broker is sent the RETAIN flag; some cloud services disconnect clients that send it
     */
    public record Retained(boolean compared, boolean remoteWins, boolean sent) {}

    /**
     * The remote broker.
     *
     * @param addresses the addresses of the broker's nodes; not empty
     * @param roundRobin whether each new connection uses the next address, instead of the first reachable one
     * @param version the MQTT version, or null to try 5.0 and fall back to 3.1.1
     * @param retrySecondsMin the initial reconnect delay, which doubles after each failure
     * @param retrySecondsMax the maximum reconnect delay
     */
    public record Remote(
            List<RemoteAddress> addresses,
            boolean roundRobin,
            @Nullable ProtocolVersion version,
            int retrySecondsMin,
            int retrySecondsMax) {
        public Remote {
            addresses = List.copyOf(addresses);
        }
    }

    /**
     * The bridge's session at the remote broker.
     *
     * @param clientId never empty, and the same on all nodes of this cluster
     * @param userName empty for none
     * @param password supplies the password, or null for none; called on each connect, because its file may change
     * @param cleanStart whether the remote broker discards the session on every connect
     * @param expirySeconds how long the remote broker keeps the session while the bridge is disconnected
     * @param receiveMaximum the maximum number of QoS 1 and 2 messages in flight in each direction; an MQTT 5 broker
     *     may set a lower limit in its CONNACK
     * @param unackedMax the in-flight limit towards an MQTT 3 broker, which cannot announce its own
     */
    public record Session(
            String clientId,
            String userName,
            Supplier<byte @Nullable []> password,
            int keepAliveSeconds,
            boolean cleanStart,
            long expirySeconds,
            int receiveMaximum,
            int unackedMax) {
        /** Returns whether a CONNACK of this version should report Session Present after the first connection. */
        public boolean isResumable(ProtocolVersion version) {
            return !cleanStart && version != ProtocolVersion.V3_1 && (expirySeconds > 0 || !version.isV5());
        }
    }

    public BridgeSettings {
        topics = List.copyOf(topics);
    }

    /**
     * Reads the settings of all enabled bridges.
     *
     * @param formation the random id of this cluster or standalone node, from which default client ids are derived;
     *     empty if it is not known yet or there is no data directory
     * @throws io.covey.config.ConfigurationException for the first error
     */
    public static List<BridgeSettings> all(Configuration configuration, String formation) {
        List<BridgeSettings> bridges = new ArrayList<>();
        for (String name : configuration.names("bridges")) {
            if (configuration.get(BridgeKeys.ENABLED.named(name))) {
                BridgeSettings bridge = new BridgeReader(configuration, name, formation).read();
                for (BridgeSettings other : bridges) {
                    rejectDuplicateClientId(configuration, bridge, other);
                }
                bridges.add(bridge);
            }
        }
        return List.copyOf(bridges);
    }

    /** Like {@link #all}, but reads one bridge, even if it is disabled. */
    public static BridgeSettings of(Configuration configuration, String name, String formation) {
        return new BridgeReader(configuration, name, formation).read();
    }

    /**
     * Rejects two bridges with the same client id and remote broker, which would keep taking over each other's session.
     */
    private static void rejectDuplicateClientId(
            Configuration configuration, BridgeSettings bridge, BridgeSettings other) {
        boolean sameBroker = bridge.remote.addresses.stream().anyMatch(other.remote.addresses::contains);
        if (sameBroker && bridge.session.clientId.equals(other.session.clientId)) {
            throw configuration.notAllowed(
                    BridgeKeys.CLIENT_ID.named(bridge.name),
                    bridge.session.clientId,
                    "a client id other than that of bridges." + other.name + ", which connects to the same broker");
        }
    }

    /** Returns the client certificate for mutual TLS, which all addresses share, or null if there is none. */
    public @Nullable ClientCertificate certificate() {
        for (RemoteAddress address : remote.addresses) {
            RemoteTls tls = address.tls();
            if (tls != null && tls.certificate() instanceof ClientCertificate certificate) {
                return certificate;
            }
        }
        return null;
    }

    /** Reloads the password, certificate and key files for the next connection. Blocks on disk I/O. */
    public void refresh() {
        if (session.password instanceof Password password) {
            password.secret().refresh();
        }
        for (RemoteAddress address : remote.addresses) {
            RemoteTls tls = address.tls();
            if (tls != null && tls.authorities() instanceof RemoteTrustManager authorities) {
                authorities.refresh();
            }
        }
        ClientCertificate certificate = certificate();
        if (certificate != null) {
            certificate.refresh();
        }
    }
}
