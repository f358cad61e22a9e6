package io.covey.config;

import java.time.Duration;
import java.util.List;

/** The configuration keys for cluster membership, replication and batching. */
public final class ClusterKeys {
    static final KeyGroup KEYS = new KeyGroup();

    public static final Key<Boolean> ENABLED = KEYS.define("cluster.enabled")
            .describe("whether this node is part of a cluster")
            .knownAs("", "cluster/enabled", "")
            .bool(false);

    public static final Key<String> NAME = KEYS.define("cluster.name")
            .describe("name of the cluster; only nodes with the same name join each other")
            .knownAs("cluster.name", "", "")
            .text("covey");

    public static final Key<Secret> SECRET = KEYS.define("cluster.secret")
            .describe("shared secret that authenticates the nodes to each other, at least 32 characters, or 16"
                    + " without encryption; required unless cluster.host is a loopback address")
            .knownAs("node.cookie", "", "")
            .inVerneMq("distributed_cookie")
            .reloadableFromFile()
            .secret();

    public static final Key<Secret> FORMER_SECRET = KEYS.define("cluster.former-secret")
            .describe("previous cluster secret, which is also accepted during a rolling secret rotation")
            .reloadableFromFile()
            .secret();

    public static final Key<Boolean> SECRET_REQUIRED = KEYS.define("cluster.secret-required")
            .describe("whether nodes without cluster.secret are refused; set it to false only while"
                    + " introducing a secret in a running cluster")
            .bool(true);

    public static final Key<String> ENCRYPTION = KEYS.define("cluster.encryption")
            .describe("mutual TLS between nodes, with certificates derived from cluster.secret; required: nodes that"
                    + " do not encrypt are refused; permissive: they get plaintext; auto: required, but permissive while"
                    + " cluster.secret-required is false or cluster.former-secret is too short to encrypt")
            .choice("auto", List.of("auto", "disabled", "permissive", "required"));

    public static final Key<String> HOST = KEYS.define("cluster.host")
            .describe("address at which the other nodes reach this node")
            .knownAs("node.name", "cluster/transport/tcp/bind-address", "")
            .inVerneMq("listener.vmq.clustering")
            .host("127.0.0.1");

    public static final Key<Integer> PORT = KEYS.define("cluster.port")
            .describe("port for membership and replication (Hazelcast)")
            .knownAs("", "cluster/transport/tcp/bind-port", "")
            .port(5701);

    public static final Key<Integer> EVENT_BUS_PORT = KEYS.define("cluster.event-bus-port")
            .describe("port for messages between nodes (Vert.x event bus)")
            .port(5702);

    public static final Key<String> EVENT_BUS_CERTIFICATE_FILE = KEYS.define("cluster.event-bus.certificate-file")
            .describe("certificate that enables mutual TLS on the event bus, as PEM with its intermediate"
                    + " certificates, or as PKCS#12; every node needs one; empty: no TLS")
            .path("");

    public static final Key<String> EVENT_BUS_KEY_FILE = KEYS.define("cluster.event-bus.key-file")
            .describe(
                    "private key of the event bus certificate, as PEM; empty: the key is in the certificate" + " file")
            .path("");

    public static final Key<Secret> EVENT_BUS_KEY_PASSWORD = KEYS.define("cluster.event-bus.key-password")
            .describe("password of an encrypted private key or a PKCS#12 file")
            .secret();

    public static final Key<String> EVENT_BUS_CA_FILE = KEYS.define("cluster.event-bus.ca-file")
            .describe("CA certificates (PEM file, directory or Java trust store) that verify"
                    + " the other nodes; use a dedicated CA, because any"
                    + " certificate it has issued gives access to the event bus")
            .path("");

    public static final Key<List<String>> MEMBERS = KEYS.define("cluster.members")
            .describe("host:port of every node, including this one; host names are resolved again on each use")
            .knownAs("cluster.static.seeds", "cluster/discovery/static/node", "")
            .list("");

    public static final Key<List<String>> DNS = KEYS.define("cluster.dns")
            .describe("DNS names that resolve to the addresses of all nodes, such as a Kubernetes headless"
                    + " service; append :port if it differs from cluster.port; can be combined with"
                    + " cluster.members")
            .knownAs("cluster.dns.name", "cluster/discovery/dns/service", "")
            .list("");

    public static final Key<String> BACKUP_COUNT = KEYS.define("cluster.backup-count")
            .describe(
                    "number of backup replicas of each partition; the replication factor is this number plus one; auto: 2 for a new cluster, and an existing cluster keeps its number")
            .knownAs("durable_storage.messages.replication_factor", "cluster/replication/replica-count", "")
            .choice("auto", List.of("auto", "0", "1", "2", "3", "4", "5", "6"));

    public static final Key<String> ZONE = KEYS.define("cluster.zone")
            .describe("failure domain of this node, such as an availability zone or a rack; the replicas of a"
                    + " partition are placed in different zones; empty: the node is a zone of its own")
            .text("");

    public static final Key<Integer> MINIMUM_MEMBERS = KEYS.define("cluster.minimum-members")
            .describe("quorum: the number of nodes that must be connected to serve clients; 0: a majority of"
                    + " the cluster size; required with cluster.dns, and must then be a majority of the nodes")
            .integer(0, 0, 100);

    public static final Key<Integer> INITIAL_MEMBERS = KEYS.define("cluster.initial-members")
            .describe("with cluster.dns, the cluster size at startup, of which a majority must be present to form or"
                    + " recover the cluster; 0: cluster.minimum-members")
            .integer(0, 0, 100);

    public static final Key<Integer> RECOVERY_MEMBERS = KEYS.define("cluster.recovery-members")
            .describe("after a full cluster outage, the number of nodes that must be back before recovery from"
                    + " disk starts; 0: all. Data can be lost if more than one node is missing")
            .integer(0, 0, 100);

    public static final Key<String> FORMAT_VERSION = KEYS.define("cluster.format-version")
            .describe("newest format version that the cluster or standalone node may write; 15 keeps a rollback to"
                    + " Covey 0.6 possible; auto: the newest that all nodes support")
            .remedy(
                    "For a rolling upgrade, first set it to auto on the nodes with Covey 0.6, and reload. Otherwise take a backup, stop all nodes, and remove this key (docs/guides/operate/upgrading.md)")
            .reloadableFromFile()
            .choice("auto", List.of("auto", "15", "16"));

    public static final Key<Integer> PARTITIONS = KEYS.define("cluster.partitions")
            .describe("number of partitions that the data is divided into; changing it needs a backup and"
                    + " restore; 0: the default of 31")
            .knownAs("durable_storage.messages.n_shards", "", "")
            .tuning()
            .integer(0, 0, 4096);

    public static final Key<Duration> LEASE = KEYS.define("cluster.lease")
            .describe("how long an isolated node continues to serve clients; must be equal on all nodes")
            .tuning()
            .duration(Unit.MILLISECONDS, 5000, 2000, 8000);

    public static final Key<Boolean> EXCLUDE_DEGRADED = KEYS.define("cluster.exclude-degraded")
            .describe(
                    "whether a quorum removes a node whose disk, CPU or network holds up the others, until it recovers;"
                            + " false on any member turns this off for the cluster")
            .reloadable()
            .bool(true);

    public static final Key<Duration> DRAIN_ON_STOP = KEYS.define("cluster.drain-on-stop")
            .describe("time allowed to drain the node on SIGTERM, which removes it from the cluster size; 0:"
                    + " the node stops without draining and is expected to return")
            .duration(Unit.SECONDS, 0, 0, 86_400);

    public static final Key<Integer> DISCONNECT_RATE = KEYS.define("cluster.disconnect-rate")
            .describe("number of clients that a stopping or draining node disconnects per second; more if they would"
                    + " take under 5 s, or if node.stop-timeout or the deadline of the drain is too short")
            .integer(500, 1, 100_000);

    public static final Key<String> STATEFUL_SET = KEYS.define("cluster.stateful-set")
            .describe(
                    "name of the Kubernetes StatefulSet whose replica count is the wanted cluster size. Only a pod that is"
                            + " scaled away then drains on SIGTERM, and one that is down is removed; empty: none")
            .text("");

    public static final Key<String> REBALANCE = KEYS.define("cluster.rebalance")
            .describe("auto: when the cluster is stable and its nodes have uneven numbers of clients, connections are"
                    + " closed so that the clients spread evenly; manual: only with `covey rebalance`")
            .reloadableFromFile()
            .choice("manual", List.of("manual", "auto"));

    public static final Key<Integer> REBALANCE_RATE = KEYS.define("cluster.rebalance-rate")
            .describe("maximum number of connections that a rebalance closes per second in the whole cluster")
            .reloadableFromFile()
            .integer(500, 1, 5_000);

    public static final Key<Duration> BATCH_LINGER = KEYS.define("batch.linger")
            .describe("with many connections, the maximum time that a change waits to be batched with others;"
                    + " up to three times as long in a cluster with moderate traffic from many devices")
            .tuning()
            .duration(Unit.MICROSECONDS, 4000, 0, 100_000);

    public static final Key<Duration> BATCH_TURN_INTERVAL = KEYS.define("batch.turn-interval")
            .describe("with many connections, the minimum time between two iterations of an event loop, so"
                    + " that each iteration batches more work; used only in a cluster")
            .tuning()
            .duration(Unit.MICROSECONDS, 1000, 0, 10_000);

    public static final Key<Duration> BATCH_LAZY_LINGER = KEYS.define("batch.lazy-linger")
            .describe("maximum time that a client's acknowledgement waits to be batched with other changes")
            .tuning()
            .duration(Unit.MICROSECONDS, 30_000, 0, 1_000_000);

    private ClusterKeys() {}
}
