/**
 * The durable state of one partition, as a replicated state machine: sessions with their queues, retained messages, groups of Shared Subscriptions.
 *
 * <p>{@code Bucket} decides whether a batch is applied. {@code BucketState} passes each command to the class that answers it:
 *
 * <ul>
 *   <li>{@code SessionTable} opens and ends sessions.
 *   <li>{@code SessionCommands} changes subscriptions and numbers incoming QoS 2 messages.
 *   <li>{@code MessageQueues} queues messages, in one {@code DeliveryQueue} per session; {@code SubscriptionIndex} finds the sessions.
 *   <li>{@code SharedGroups} gives each message of a Shared Subscription to one member.
 *   <li>{@code RetainedStore} keeps retained messages.
 *   <li>{@code Outbox} keeps what this bucket owes to other buckets; {@code OriginTable} recognises what comes a second time.
 * </ul>
 *
 * <p>All of them count their bytes in one {@code MemoryAccount}. {@code SnapshotWriter} and {@code BatchCodec} write the forms for disk and network.
 */
@NullMarked
package io.covey.bucket;

import org.jspecify.annotations.NullMarked;
