package io.covey.broker.operator;

import io.covey.broker.waiting.WaitingPublish;
import java.util.List;

/**
 * What the messages of one client wait for on one shard.
 *
 * @param unauthorized the topic of a will or a delayed message that waits for its stored user, or the empty string
 * @param fullReaders the sessions, groups and sinks that are full of delivery receipts
 * @param blocked the topic of a recent publish that a large or full queue has rejected, and the cause, or the empty string
 */
public record ClientWaits(
        String unauthorized, List<WaitingPublish> publishes, List<String> fullReaders, String blocked) {}
