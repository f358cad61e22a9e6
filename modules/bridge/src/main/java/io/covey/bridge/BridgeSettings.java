package io.covey.bridge;

import io.covey.config.BridgeKeys;
import io.covey.bucket.QueueLimits;
import io.covey.config.Configuration;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.tls.ClientCertificate;
import io.covey.tls.RemoteTrustManager;
import io.covey.wire.RemoteAddress;
import io.covey.wire.RemoteTls;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the operator has said of one bridge.
 *
 * @param name the name in {@code bridges.<name>}
 * @param topics in order: the first rule that is about a topic decides what it is called
 * @param queue limits of what waits in this cluster for the remote broker
 */
public record BridgeSettings(
        String name,
        Remote remote,
        Session session,
        List<TopicRule> topics,
        Retained retained,
        QueueLimits queue,
        Limits limits) {
    /**
     * Limits of a remote broker that it does not announce.
     *
     * @param packetBytesMax the largest packet that is sent; 0 for no limit
     * @param qosMax the highest QoS of publishes and subscriptions
     * @param messagesPerSecond the highest rate of publishes; 0 for no limit
     * @param ackTimeoutSeconds how long an acknowledgement may take
     */
    public record Limits(int packetBytesMax, QoS qosMax, int messagesPerSecond, int ackTimeoutSeconds) {}

    /**
     * What the bridge does with retained messages.
     *
     * @param compared whether the bridge compares those of both sides whenever it has connected
     * @param remoteWins whose message stays where both sides have changed one while the bridge was not connected
     * @param sent whether the remote broker is sent the RETAIN flag; some cloud services disconnect clients that send it
     */
    public record Retained(boolean compared, boolean remoteWins, boolean sent) {}

    /**
     * The remote broker.
     *
     * @param addresses several nodes of the same broker; not empty
     * @param roundRobin whether each new connection goes to the next address; otherwise the first one that answers is taken
     * @param version what the bridge speaks; null: MQTT 5.0, or 3.1.1 where the remote broker refuses that
     * @param retrySecondsMin the pause before the bridge connects again; it doubles with each failure
     * @param retrySecondsMax the longest such pause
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
     * @param password is asked for each connection, since the operator may change the file in which it is; null for none
     * @param cleanStart whether the remote broker forgets the session whenever the bridge connects
     * @param expirySeconds how long the remote broker keeps the session while the bridge is away
     * @param receiveMaximum how many messages of QoS 1 and 2 may be on their way in each direction; a remote broker of MQTT 5 may allow fewer in its CONNACK
     * @param unackedMax how many may be on their way to a remote broker before MQTT 5, which cannot tell how many it takes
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
        boolean isResumable(ProtocolVersion version) {
            return !cleanStart && version != ProtocolVersion.V3_1 && (expirySeconds > 0 || !version.isV5());
        }
    }

    public BridgeSettings {
        topics = List.copyOf(topics);
    }

    /**
     * All bridges that are turned on.
     *
     * @param formation the random name that this cluster, or this node without one, got when its data began; the empty string if that is unknown or there is no
     *     disk. Client ids have a part of it, unless the operator has chosen them
     * @throws io.covey.config.ConfigurationException for the first mistake
     */
    public static List<BridgeSettings> all(Configuration configuration, String formation) {
        List<BridgeSettings> bridges = new ArrayList<>();
        for (String name : configuration.names("bridges")) {
            if (configuration.get(BridgeKeys.ENABLED.named(name))) {
                BridgeSettings bridge = new BridgeReader(configuration, name, formation).read();
                for (BridgeSettings other : bridges) {
                    refuseSameSession(configuration, bridge, other);
                }
                bridges.add(bridge);
            }
        }
        return List.copyOf(bridges);
    }

    /** Two bridges with the same client id would throw each other out, again and again. */
    private static void refuseSameSession(Configuration configuration, BridgeSettings bridge, BridgeSettings other) {
        boolean sameBroker = bridge.remote.addresses.stream().anyMatch(other.remote.addresses::contains);
        if (sameBroker && bridge.session.clientId.equals(other.session.clientId)) {
            throw configuration.notAllowed(
                    BridgeKeys.CLIENT_ID.named(bridge.name),
                    bridge.session.clientId,
                    "another one than bridges." + other.name + " has at the same broker");
        }
    }

    /** What the bridge shows the remote broker; null for nothing. All addresses have the same. */
    public @Nullable ClientCertificate certificate() {
        for (RemoteAddress address : remote.addresses) {
            RemoteTls tls = address.tls();
            if (tls != null && tls.certificate() instanceof ClientCertificate certificate) {
                return certificate;
            }
        }
        return null;
    }

    /**
     * Reads the files with the password, the certificates and the keys again, so that the next connection uses what the operator has renewed. Blocks on the
     * disk.
     */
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
