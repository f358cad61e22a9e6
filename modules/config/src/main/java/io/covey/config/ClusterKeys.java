package io.covey.config;

import java.util.List;

/** Cluster and storage. */
final class ClusterKeys {
    static final List<Setting> ALL = List.of(
            Setting.onOff("cluster.enabled", false, "whether this node belongs to a cluster")
                    .knownAs("", "cluster/enabled", ""),
            Setting.text("cluster.name", "covey", "nodes with the same name form a cluster")
                    .knownAs("cluster.name", "", ""),
            Setting.secret(
                            "cluster.secret",
                            "",
                            "what all nodes of the cluster know and nobody else, 16 characters or more; empty: whoever reaches the"
                                    + " cluster's ports and knows its name belongs to it")
                    .knownAs("node.cookie", "", "")
                    .inVerneMq("distributed_cookie"),
            Setting.secret(
                    "cluster.former-secret",
                    "",
                    "the secret before cluster.secret, which is accepted as well while nodes change over one by one"),
            Setting.onOff(
                    "cluster.secret-required",
                    true,
                    "with cluster.secret: whether nodes without it are refused; false only while a running cluster changes over to a"
                            + " secret"),
            Setting.host("cluster.host", "127.0.0.1", "address at which the other nodes reach this node")
                    .knownAs("node.name", "cluster/transport/tcp/bind-address", "")
                    .inVerneMq("listener.vmq.clustering"),
            Setting.port("cluster.port", 5701L, "Hazelcast's port").knownAs("", "cluster/transport/tcp/bind-port", ""),
            Setting.port("cluster.event-bus-port", 5702L, "the event bus's port"),
            Setting.path(
                    "cluster.event-bus.certificate-file",
                    "",
                    "certificate by which the nodes know each other on the event bus, which then speaks TLS: PEM, with the certificates"
                            + " that lead to the authority, or PKCS#12; all nodes need one; empty: no TLS"),
            Setting.path(
                    "cluster.event-bus.key-file",
                    "",
                    "private key for that certificate, as PEM; empty: the key is in the file of the certificate"),
            Setting.secret("cluster.event-bus.key-password", "", "password of that key or PKCS#12 file"),
            Setting.path(
                    "cluster.event-bus.ca-file",
                    "",
                    "authorities of the nodes' certificates, as PEM; whoever has a certificate of theirs can send to the event bus, so"
                            + " they should be the cluster's own"),
            Setting.list(
                            "cluster.members",
                            "",
                            "host:port of every node, this one included; host names are looked up anew at each use")
                    .knownAs("cluster.static.seeds", "cluster/discovery/static/node", ""),
            Setting.list(
                            "cluster.dns",
                            "",
                            "DNS names whose addresses are all nodes, such as that of a headless service; with :port if that is"
                                    + " not cluster.port; in addition to cluster.members or instead of them")
                    .knownAs("cluster.dns.name", "cluster/discovery/dns/service", ""),
            Setting.number("cluster.backup-count", 1L, 0, 6, "", "copies of each session in addition to the owner's")
                    .knownAs("durable_storage.messages.replication_factor", "cluster/replication/replica-count", ""),
            Setting.number(
                    "cluster.minimum-members",
                    0L,
                    0,
                    100,
                    "",
                    "how many nodes must be connected to serve clients; 0: more than half of cluster.members; with cluster.dns it"
                            + " must be set, to more than half of the nodes"),
            Setting.number(
                    "cluster.recovery-members",
                    0L,
                    0,
                    100,
                    "",
                    "after all nodes were down: how many must be back before they continue from their disks; 0: all."
                            + " Loses data if more than cluster.backup-count nodes are missing"),
            Setting.number(
                            "cluster.partitions",
                            0L,
                            0,
                            4096,
                            "",
                            "into how many parts the cluster divides its data; never changes; 0: the default")
                    .knownAs("durable_storage.messages.n_shards", "", ""),
            Setting.number(
                    "cluster.lease",
                    5000L,
                    2000,
                    8000,
                    "milliseconds",
                    "how long a node that is cut off still serves clients; the same on all nodes"),
            Setting.number(
                    "cluster.drain-on-stop",
                    0L,
                    0,
                    86_400,
                    "seconds",
                    "how long a node that is told to stop (SIGTERM) may take to be drained first, so that the cluster counts without it;"
                            + " 0: it stops and is expected back"),
            Setting.number(
                    "batch.linger",
                    4_000L,
                    0,
                    100_000,
                    "microseconds",
                    "with many connections: how long a change waits at most for others to share its batch"),
            Setting.number(
                    "batch.turn-interval",
                    1_000L,
                    0,
                    10_000,
                    "microseconds",
                    "with many connections: least time between two turns of an event loop, so that each does more at once; only"
                            + " in a cluster"),
            Setting.number(
                    "batch.lazy-linger",
                    30_000L,
                    0,
                    1_000_000,
                    "microseconds",
                    "how long a client's acknowledgement waits at most for other changes to share their batch"),
            Setting.path("storage.directory", "./data", "where this node keeps its files")
                    .knownAs("node.data_dir", "", "persistence_location"),
            Setting.choice(
                            "storage.durability",
                            "os",
                            List.of("memory", "os", "fsync"),
                            "what acknowledged messages survive; memory: while one replica runs; os: also when all processes are"
                                    + " killed; fsync: also when all machines lose power; see docs/guarantees.md")
                    .knownAs("durable_sessions.enable", "persistence/mode", "persistence"),
            Setting.number(
                    "storage.reserve",
                    64L << 20,
                    0,
                    1L << 40,
                    "bytes",
                    "with less free space, messages of QoS 1 and 2 are refused; a file of half this size keeps space for what the"
                            + " node must still write then"),
            Setting.choice(
                    "storage.recovery",
                    "strict",
                    List.of("strict", "salvage"),
                    "salvage: start although files are corrupt and no other copy is intact, with the data before the damage"));

    private ClusterKeys() {}
}
