package io.covey.broker.spi;

import io.covey.protocol.Message;

/** Checks a will against the current ACL when it is due. Called on the event loops of all shards; must not block. */
@FunctionalInterface
public interface WillAuthorizer {
    /**
     * Returns whether the will may be published.
     *
     * @param subject the {@code Credential.subject} of the client, possibly from another node; not empty
     */
    boolean mayPublish(String clientId, String subject, Message will);
}
