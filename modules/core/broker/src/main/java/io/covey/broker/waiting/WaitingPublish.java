package io.covey.broker.waiting;

import io.covey.bucket.model.QuotaReason;
import io.covey.protocol.Message;
import org.jspecify.annotations.Nullable;

/**
 * A publisher's oldest message that is not complete.
 *
 * @param quota the quota that has rejected the message if it waits for a retry, otherwise null
 * @param ageMillis the time since the message has arrived, or has become due
 */
public record WaitingPublish(
        String topic, PublishWait reason, @Nullable QuotaReason quota, long ageMillis) {
    /** Describes a message at the given time. */
    public static WaitingPublish of(Message message, PublishWait reason, @Nullable QuotaReason quota, long nowMillis) {
        return new WaitingPublish(message.topic(), reason, quota, Math.max(0, nowMillis - message.publishedAtMillis()));
    }
}
