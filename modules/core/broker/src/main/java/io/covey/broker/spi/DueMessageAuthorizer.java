package io.covey.broker.spi;

import io.covey.protocol.Message;
import java.util.function.BooleanSupplier;

/**
 * Checks a will or a delayed message against the current ACL when it is due. Called on the event loops of all shards;
 * must not block.
 */
@FunctionalInterface
public interface DueMessageAuthorizer {
    /**
     * Returns whether the message may be published.
     *
     * @param subject the {@code Credential.subject} of the client, possibly from another node; not empty
     */
    boolean mayPublish(String clientId, String subject, Message message);

    /**
     * Starts loading what {@link #mayPublish} needs, and returns a test of whether it is loaded. The caller polls that
     * test, and keeps a reference to it until the message is authorized.
     */
    default BooleanSupplier prepare(String clientId, String subject) {
        return () -> true;
    }
}
