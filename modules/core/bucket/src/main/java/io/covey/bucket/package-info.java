/**
 * The durable state of one partition as a replicated state machine: sessions with their queues, retained messages and
 * Shared Subscription groups.
 *
 * <p>{@code Bucket} decides whether a batch is applied. Each feature has its own command handlers, snapshot section and
 * redistribution, which {@code BucketState}, {@code BucketSnapshot} and {@code Redistribution} call.
 */
@NullMarked
package io.covey.bucket;

import org.jspecify.annotations.NullMarked;
