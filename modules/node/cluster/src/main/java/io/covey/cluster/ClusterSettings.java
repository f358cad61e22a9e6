package io.covey.cluster;

import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.FormatVersion;
import io.covey.grid.MemberEncryption;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's cluster settings. The name, bucket settings and lease duration must be the same on every node.
 *
 * @param clusterName nodes with the same name form a cluster
 * @param secret the shared secret that authenticates nodes, or null for none
 * @param tls the TLS settings of the event bus, or null for plain text
 * @param nodeName the name by which other nodes log this one, or null to be logged by address
 * @param encryption whether the traffic between nodes is encrypted; any mode but DISABLED needs a secret
 * @param zone the node's failure domain, or the empty string if it has none
 * @param formatLimit the newest {@link FormatVersion} that the node accepts
 * @param isDrill whether the node runs a restore drill
 */
public record ClusterSettings(
        String clusterName,
        Address address,
        Members members,
        Buckets buckets,
        Timing timing,
        @Nullable Secret secret,
        @Nullable EventBusTls tls,
        @Nullable String nodeName,
        MemberEncryption.Mode encryption,
        String zone,
        int formatLimit,
        boolean isDrill) {
    /** The maximum backup count that Hazelcast supports. */
    public static final int BACKUP_COUNT_MAX = 6;

    /**
     * The shared secret with which nodes authenticate each other.
     *
     * @param isRequired whether nodes without the secret are refused
     * @param former the previous secret, which is also accepted during a rotation; null for none
     */
    public record Secret(
            String text, boolean isRequired, @Nullable String former) {
        /** Omits the secret, so that it is never logged. */
        @Override
        public String toString() {
            return "Secret[isRequired=" + isRequired + "]";
        }
    }

    /**
     * Mutual TLS settings of the event bus. Both stores are in-memory PKCS#12, the only format that Vert.x accepts
     * there for every key type.
     *
     * @param identity the node's certificate and private key
     * @param authorities the CAs that may issue the certificates of other nodes
     * @param password the password of both stores
     * @param expires when the certificate expires
     */
    public record EventBusTls(Buffer identity, Buffer authorities, String password, Instant expires) {
        /** Omits the key, so that it is never logged. */
        @Override
        public String toString() {
            return "EventBusTls";
        }
    }

    /**
     * The address at which other nodes reach this one.
     *
     * @param host the bind and advertised address; a name is resolved at startup, and only by this node
     * @param port Hazelcast's port. Startup fails if it is in use
     * @param eventBusPort the event bus port on the same address
     */
    public record Address(String host, int port, int eventBusPort) {
        public Address {
            require(!host.isBlank(), "the cluster host must not be empty");
            require(port > 0 && port <= 0xFFFF, "the cluster port must be 1 to 65535, not " + port);
            require(
                    eventBusPort > 0 && eventBusPort <= 0xFFFF,
                    "the event bus port must be 1 to 65535, not " + eventBusPort);
            require(port != eventBusPort, "Hazelcast and the event bus need different ports, both are " + port);
        }
    }

    /**
     * The nodes of the cluster.
     *
     * @param addresses {@code host:port} of the nodes to join, including this one; the port defaults to this node's. A
     *     name expands to all its current addresses
     * @param expected the number of nodes, at least 1. Forming a cluster needs more than half of them
     * @param minimum the fewest nodes that may form a cluster
     */
    public record Members(List<String> addresses, int expected, int minimum) {
        public Members {
            addresses = List.copyOf(addresses);
            require(!addresses.isEmpty(), "the member list is empty; list at least this node");
            require(expected >= 1, "the expected member count must be at least 1, not " + expected);
            require(minimum >= 0, "the minimum member count must be at least 0, not " + minimum);
        }
    }

    /**
     * Partitioning and replication settings.
     *
     * @param partitionCount the number of buckets, fixed when the cluster is created
     * @param backupCount replicas of each bucket in addition to the owner's, 0 to 6
     * @param isAutomatic whether the count of an existing cluster replaces {@code backupCount}
     * @param limits the size limits of a bucket
     */
    public record Buckets(int partitionCount, int backupCount, boolean isAutomatic, BucketLimits limits) {
        public Buckets {
            require(partitionCount >= 1, "the partition count must be at least 1, not " + partitionCount);
            require(
                    backupCount >= 0 && backupCount <= BACKUP_COUNT_MAX,
                    "the backup count must be 0 to " + BACKUP_COUNT_MAX + ", not " + backupCount);
        }

        /** Returns the fewest backups with which an owner accepts a batch: with them, it is a majority of the replicas. */
        public int backupsRequired() {
            return (backupCount + 1) / 2;
        }

        /** Returns how many replicas a batch needs, including the owner's. */
        public int replicasForWrite() {
            return 1 + backupsRequired();
        }
    }

    /**
     * Timeouts and intervals of the cluster layer.
     *
     * @param heartbeatIntervalSeconds how often members send heartbeats
     * @param heartbeatMaxSeconds a member is expelled after this long without a heartbeat. Must be well above any JVM
     *     pause
     * @param backupTimeoutMillis how long an owner waits for its backups before it reports the batch as unconfirmed
     * @param mergeDelaySeconds how often one side of a split brain searches for the other
     * @param joinSeconds how long a starting member searches for a cluster before it starts one with the members that
     *     it reaches. Members that start together also wait this long
     * @param stopSecondsMax how long a graceful stop may spend migrating buckets
     * @param leaseMillis how long a node may serve without a response from a quorum. Must be equal on all nodes
     */
    public record Timing(
            int heartbeatIntervalSeconds,
            int heartbeatMaxSeconds,
            int backupTimeoutMillis,
            int mergeDelaySeconds,
            int joinSeconds,
            int stopSecondsMax,
            int leaseMillis) {

        public static final Timing DEFAULT = builder().build();

        /** Returns these settings with another lease duration. */
        public Timing withLease(int millis) {
            return new Builder(this).leaseMillis(millis).build();
        }

        /** Returns a builder with the values of {@link #DEFAULT}. */
        public static Builder builder() {
            return new Builder();
        }

        /** Sets the components by name. */
        public static final class Builder {
            private int heartbeatIntervalSeconds = 1;
            private int heartbeatMaxSeconds = 12;
            private int backupTimeoutMillis = 1_000;
            private int mergeDelaySeconds = 5;
            private int joinSeconds = 2;
            private int stopSecondsMax = 30;
            private int leaseMillis = 5_000;

            private Builder() {}

            private Builder(Timing from) {
                heartbeatIntervalSeconds = from.heartbeatIntervalSeconds;
                heartbeatMaxSeconds = from.heartbeatMaxSeconds;
                backupTimeoutMillis = from.backupTimeoutMillis;
                mergeDelaySeconds = from.mergeDelaySeconds;
                joinSeconds = from.joinSeconds;
                stopSecondsMax = from.stopSecondsMax;
                leaseMillis = from.leaseMillis;
            }

            public Builder heartbeatIntervalSeconds(int value) {
                heartbeatIntervalSeconds = value;
                return this;
            }

            public Builder heartbeatMaxSeconds(int value) {
                heartbeatMaxSeconds = value;
                return this;
            }

            public Builder backupTimeoutMillis(int value) {
                backupTimeoutMillis = value;
                return this;
            }

            public Builder mergeDelaySeconds(int value) {
                mergeDelaySeconds = value;
                return this;
            }

            public Builder joinSeconds(int value) {
                joinSeconds = value;
                return this;
            }

            public Builder stopSecondsMax(int value) {
                stopSecondsMax = value;
                return this;
            }

            public Builder leaseMillis(int value) {
                leaseMillis = value;
                return this;
            }

            public Timing build() {
                return new Timing(
                        heartbeatIntervalSeconds,
                        heartbeatMaxSeconds,
                        backupTimeoutMillis,
                        mergeDelaySeconds,
                        joinSeconds,
                        stopSecondsMax,
                        leaseMillis);
            }
        }
    }

    /** @throws IllegalArgumentException naming the invalid setting */
    public ClusterSettings {
        require(!clusterName.isBlank(), "the cluster name must not be empty");
        require(encryption == MemberEncryption.Mode.DISABLED || secret != null, "encryption needs a cluster secret");
    }

    /** Creates settings without a node name, encryption or zone. */
    public ClusterSettings(
            String clusterName,
            Address address,
            Members members,
            Buckets buckets,
            Timing timing,
            @Nullable Secret secret,
            @Nullable EventBusTls tls) {
        this(
                clusterName,
                address,
                members,
                buckets,
                timing,
                secret,
                tls,
                null,
                MemberEncryption.Mode.DISABLED,
                "",
                FormatVersion.NEWEST,
                false);
    }

    /** Creates settings without a node name, secret or TLS. */
    public ClusterSettings(String clusterName, Address address, Members members, Buckets buckets, Timing timing) {
        this(clusterName, address, members, buckets, timing, null, null);
    }

    /** Returns these settings with a secret. */
    public ClusterSettings withSecret(@Nullable Secret known) {
        return new ClusterSettings(
                clusterName,
                address,
                members,
                buckets,
                timing,
                known,
                tls,
                nodeName,
                encryption,
                zone,
                formatLimit,
                isDrill);
    }

    /** Returns these settings with the given event bus TLS, or without TLS for null. */
    public ClusterSettings withTls(@Nullable EventBusTls spoken) {
        return new ClusterSettings(
                clusterName,
                address,
                members,
                buckets,
                timing,
                secret,
                spoken,
                nodeName,
                encryption,
                zone,
                formatLimit,
                isDrill);
    }

    /** Returns these settings with another backup count. */
    public ClusterSettings withBackupCount(int count) {
        return new ClusterSettings(
                clusterName,
                address,
                members,
                new Buckets(buckets.partitionCount, count, buckets.isAutomatic, buckets.limits),
                timing,
                secret,
                tls,
                nodeName,
                encryption,
                zone,
                formatLimit,
                isDrill);
    }

    /** Returns these settings with a node name. */
    public ClusterSettings withNodeName(String name) {
        return new ClusterSettings(
                clusterName,
                address,
                members,
                buckets,
                timing,
                secret,
                tls,
                name,
                encryption,
                zone,
                formatLimit,
                isDrill);
    }

    /** Returns these settings with an encryption mode. */
    public ClusterSettings withEncryption(MemberEncryption.Mode mode) {
        return new ClusterSettings(
                clusterName,
                address,
                members,
                buckets,
                timing,
                secret,
                tls,
                nodeName,
                mode,
                zone,
                formatLimit,
                isDrill);
    }

    /** Returns these settings with a zone. */
    public ClusterSettings withZone(String name) {
        return new ClusterSettings(
                clusterName,
                address,
                members,
                buckets,
                timing,
                secret,
                tls,
                nodeName,
                encryption,
                name,
                formatLimit,
                isDrill);
    }

    /** Returns these settings with a limit for the format version. */
    public ClusterSettings withFormatLimit(int limit) {
        return new ClusterSettings(
                clusterName,
                address,
                members,
                buckets,
                timing,
                secret,
                tls,
                nodeName,
                encryption,
                zone,
                limit,
                isDrill);
    }

    /** Returns these settings for a restore drill, or for normal operation. */
    public ClusterSettings withDrill(boolean drill) {
        return new ClusterSettings(
                clusterName,
                address,
                members,
                buckets,
                timing,
                secret,
                tls,
                nodeName,
                encryption,
                zone,
                formatLimit,
                drill);
    }

    /** Returns whether the event bus uses TLS with certificates that derive from the secret, not the operator's. */
    public boolean derivesEventBusTls() {
        return encryption != MemberEncryption.Mode.DISABLED && tls == null;
    }

    /** Returns how many members must be present to form the cluster for the first time. */
    public int formationQuorum() {
        return quorumOf(members.expected);
    }

    /** Returns the quorum of a cluster with this many members. */
    public int quorumOf(int count) {
        return Math.max(members.minimum, count / 2 + 1);
    }

    /** Returns how many nodes a cluster of this size needs to serve: an owner also rejects batches without its backups. */
    public int nodesNeededOf(int count) {
        return Math.max(quorumOf(count), buckets.replicasForWrite());
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
