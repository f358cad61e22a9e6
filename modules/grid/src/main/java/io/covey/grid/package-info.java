/**
 * All that Covey uses of Hazelcast beyond its public interface. Hazelcast may change it in any release, so an upgrade goes by this list:
 *
 * <table><caption>What to check when Hazelcast is upgraded</caption>
 * <tr><td>{@link GridMember#replica}</td><td>the table of partitions names who has a replica, and its version grows with each change</td></tr>
 * <tr><td>{@link GridMember#onPartitionThread}</td><td>one thread serves a partition; all that touches an entry's value runs there</td></tr>
 * <tr><td>{@link PartitionEntries#value}</td><td>the value in a map of the format OBJECT is the object itself, on owner and backups</td></tr>
 * <tr><td>{@link MemberOperation}</td><td>an operation that is called with a partition but without a check of its target runs on that partition's thread,
 *     and may answer later from another one</td></tr>
 * <tr><td>{@link MemberQuery}</td><td>a member that shuts down still runs it; a partition's thread may wait for one, also while it deserializes a migrating
 *     entry, and an exception there fails the migration</td></tr>
 * <tr><td>{@link GridMember#giveUpMissed}</td><td>who is to lead asks all members first, also those that it misses; the list of these is private</td></tr>
 * <tr><td>{@link GridMember#lastReadMillis}, {@link GridMember#suspect}</td><td>a connection tells when bytes came, and a suspected member is removed as one without
 *     heartbeats is</td></tr>
 * <tr><td>{@link GridMember#tellPartitions}, {@link GridMember#resumeMoves}</td><td>members learn of ten moves together, and moves pause after one that failed</td></tr>
 * <tr><td>{@link GridMember#copyAnew}</td><td>a backup may ask the owner for a copy at any time; one such copy is on its way at a time, and the owner changes
 *     no entry of the partition while it is made</td></tr>
 * <tr><td>{@link GridMember#watchMoves}</td><td>one thread of the oldest member leads the moves and asks the interceptor before each</td></tr>
 * <tr><td>{@link FastLeaderFailover}</td><td>whoever leads next pauses moves until the members are agreed on, and before that tells the service for restarts of each member that
 *     left; the thread that assigns partitions sleeps for 250 ms when it sees a pause</td></tr>
 * <tr><td>{@link GuardedMember}</td><td>a member's extension makes the handlers of its connections</td></tr>
 * <tr><td>{@link RestrictedSerialization}</td><td>it sets what {@code DefaultNodeExtension} sets, and every serializer that loads a class by name uses the
 *     service's class loader</td></tr>
 * <tr><td>{@link MemberGate}</td><td>the first packet in each direction is Hazelcast's own handshake, and until it is answered nothing else is sent; a second
 *     handshake is ignored, and bytes after it are</td></tr>
 * <tr><td>{@link MemberEncoder}</td><td>an input thread that writes does not wake the connection's output thread for what is left: packets in its queues, or bytes
 *     for which the selector is asked to tell when the socket takes more</td></tr>
 * <tr><td>{@link GridMember#endPolling}</td><td>the task {@code CompletableFutureTask} completes futures that only operations for managing make</td></tr>
 * <tr><td>{@link GridTime}</td><td>every timestamp comes from one clock, whose class a system property names</td></tr></table>
 *
 * <p>{@code ClusterSecretTest}, {@code DeserializationTest}, {@code HazelcastBucketsTest}, {@code FormationTest}, {@code MembersLeaveTest}, {@code SplitTest} and {@code WallClocksTest} show each of these at work. Then
 * {@link GridMember#TESTED} takes the new release.
 */
@NullMarked
package io.covey.grid;

import org.jspecify.annotations.NullMarked;
