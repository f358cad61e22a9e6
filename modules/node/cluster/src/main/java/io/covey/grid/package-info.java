/**
 * Everything that Covey uses of Hazelcast beyond its public API. These internals may change in any release, so check
 * this list on every upgrade:
 *
 * <table><caption>Assumptions to verify when upgrading Hazelcast</caption>
 * <tr><td>{@link GridMember#replica}</td><td>the partition table lists the holder of each replica, and its version
 * increases with every change</td></tr>
 * <tr><td>{@link GridMember#onPartitionThread}</td><td>each partition has one thread, and all access to an entry's
 * value runs on it</td></tr>
 * <tr><td>{@link PartitionEntries#value}</td><td>a map in OBJECT format stores the object itself, on the owner and on
 * backups</td></tr>
 * <tr><td>{@link MemberOperation}</td><td>an operation with a partition id and without target validation runs on that
 * partition's thread, and may respond later from another thread</td></tr>
 * <tr><td>{@link MemberQuery}</td><td>a member still runs it during shutdown; a partition thread may wait for one, even
 * while deserializing a migrating entry, and an exception there fails the migration</td></tr>
 * <tr><td>{@link GridMember#cancelClaimsToSuspects}</td><td>a master candidate first queries all members, including suspected
 * ones; the list of suspects is private</td></tr>
 * <tr><td>{@link GridMember#lastReadMillis}, {@link GridMember#suspect}</td><td>a connection records its last read
 * time, and a suspected member is removed as after a heartbeat timeout</td></tr>
 * <tr><td>{@link GridMember#publishPartitionTable}, {@link GridMember#resumeMigrations}</td><td>migrations are published in batches
 * of ten, and pause after a failed one</td></tr>
 * <tr><td>{@link GridMember#resyncBackup}</td><td>a backup may request a resync at any time; only one is in flight at a
 * time, and the owner does not modify the partition while it takes the copy</td></tr>
 * <tr><td>{@link GridMember#setMigrationListener}</td><td>one thread on the oldest member coordinates migrations and calls the
 * interceptor before each migration and promotion</td></tr>
 * <tr><td>{@link GridMember#migrationDestination}</td><td>the owner serializes a migrating entry while the migration is
 * active, and the destination deserializes it once, on the partition thread</td></tr>
 * <tr><td>{@link AttributeUpdate}</td><td>a member's attributes are a concurrent map in a protected field, which join
 * requests and member lists copy</td></tr>
 * <tr><td>{@link AdjustedPlacement}</td><td>one generator in a private field computes every partition table</td></tr>
 * <tr><td>{@link ReplicaRows}, {@link GridMember#continueMigrations}</td><td>the migration planner reaches any row from
 * any other unless members trade indexes in a cycle; the control task computes a new table</td></tr>
 * <tr><td>{@link FastLeaderFailover}</td><td>a new master pauses migrations until the member list is agreed, and before
 * resuming notifies the hot restart service of each departed member; the thread that assigns partitions sleeps for 250
 * ms when it sees a pause</td></tr>
 * <tr><td>{@link ConnectedPeerDiscovery}</td><td>the oldest member on each side of a split brain probes the joiner's
 * addresses, skips those of its own side, and leaves the connections open</td></tr>
 * <tr><td>{@link ReachableJoiner}</td><td>only that search uses the filtered addresses</td></tr>
 * <tr><td>{@link StableMembership}</td><td>a join pauses migrations under the cluster service's lock, and a claim of
 * the mastership sets {@code joinInProgress} while it pauses them</td></tr>
 * <tr><td>{@link OwnerSwap}</td><td>a scheduled migration may give its source the index of its destination; a control
 * task needs the partition service's lock, and clears the queue</td></tr>
 * <tr><td>{@link GridMember#setBackupCount}</td><td>a map reads its backup count from its container each time</td></tr>
 * <tr><td>{@link MemberFence}</td><td>one packet type is unused; a connection has the id of its member, and a merge gives
 * that member a new id and new connections</td></tr>
 * <tr><td>{@link SecureMemberFactory}</td><td>the node extension creates the connection handlers</td></tr>
 * <tr><td>{@link ProtocolNegotiation}</td><td>it does what {@code MemberChannelInitializer} does: each side sends three
 * bytes, the connecting one first, and no packet is sent before they are exchanged</td></tr>
 * <tr><td>{@link TlsConnection}</td><td>a pipeline chains the buffers of its handlers, runs all handlers again while one
 * is dirty, and resumes a blocked one on {@code wakeup}; a packet buffer is larger than a TLS record</td></tr>
 * <tr><td>{@link RestrictedSerialization}</td><td>it configures what {@code DefaultNodeExtension} configures, and every
 * serializer that loads a class by name uses the service's class loader</td></tr>
 * <tr><td>{@link MemberAuthenticator}</td><td>the first packet in each direction is Hazelcast's own handshake, and nothing else
 * is sent before its response; a second handshake and any trailing bytes are ignored</td></tr>
 * <tr><td>{@link MemberEncoder}</td><td>an input thread that writes does not wake the connection's output thread for
 * the remainder: queued packets, or bytes waiting for the socket to become writable</td></tr>
 * <tr><td>{@link GridMember#cancelManagementPolling}</td><td>{@code CompletableFutureTask} only completes futures of management
 * operations</td></tr>
 * <tr><td>{@link HazelcastClock}</td><td>all timestamps come from one clock, whose class is set by a system
 * property</td></tr></table>
 *
 * <p>{@code ClusterSecretTest}, {@code EncryptionTest}, {@code ZonesTest},
 * {@code DeserializationTest}, {@code HazelcastBucketsTest}, {@code FormationTest},
 * {@code MembersLeaveTest}, {@code LargeReplicaTest}, {@code SpilledQueueMoveTest}, {@code SplitTest} and {@code WallClocksTest} cover these
 * assumptions. When they pass, update {@link GridMember#TESTED}.
 */
@NullMarked
package io.covey.grid;

import org.jspecify.annotations.NullMarked;
