package io.covey.broker.publish;

import io.covey.protocol.Message;

/**
 * A publisher's oldest message that is not complete.
 *
 * @param ageMillis the time since the message has arrived, or has become due
 */
public record WaitingPublish(String topic, PublishWait reason, long ageMillis) {
    static WaitingPublish of(Publication publication, PublishWait reason, long nowMillis) {
        Message message = publication.message;
        return new WaitingPublish(message.topic(), reason, Math.max(0, nowMillis - message.publishedAtMillis()));
    }
}
