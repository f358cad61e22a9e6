/**
 * The durable state of one partition as a replicated state machine: sessions with their queues, retained messages and
 * Shared Subscription groups.
 *
 * <p>{@code Bucket} decides whether a batch is applied. {@code BucketState} dispatches each command to its handler:
 *
 * <ul>
 *   <li>{@code SessionTable} opens, closes and expires sessions.
 *   <li>{@code SessionCommands} changes subscriptions and tracks incoming QoS 2 messages.
 *   <li>{@code MessageQueues} queues messages in one {@code DeliveryQueue} per session; {@code SubscriptionIndex} finds
 *       the sessions.
 *   <li>{@code SharedGroups} assigns each message of a Shared Subscription to one member.
 *   <li>{@code RetainedStore} stores retained messages.
 *   <li>{@code Outbox} holds pending effects on other buckets; {@code DeduplicationTable} detects duplicates.
 * </ul>
 *
 * <p>All of them charge their size to one {@code MemoryAccount}. {@code SnapshotWriter} and {@code BatchCodec} define
 * the disk and network formats.
 */
@NullMarked
package io.covey.bucket;

import org.jspecify.annotations.NullMarked;
