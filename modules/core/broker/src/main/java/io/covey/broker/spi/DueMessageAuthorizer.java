package io.covey.broker.spi;

import io.covey.protocol.Message;
import io.covey.routing.ReadScope;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks a will or a delayed message against the current ACL when it is due, and a denied message when it is replayed.
 * Called on the event loops of all shards; must not block.
 */
@FunctionalInterface
public interface DueMessageAuthorizer {
    /** The result of {@link #authorizeReplay}. */
    enum Decision {
        ALLOWED,
        DENIED,
        /** The user or its rules could not be loaded. */
        UNAVAILABLE
    }

    /**
     * Returns whether the message may be published.
     *
     * @param subject the {@code Credential.subject} of the client, possibly from another node; not empty
     */
    boolean mayPublish(String clientId, String subject, Message message);

    /** Returns whether an operator has deleted the client's user. Needs what {@link #prepare} loads. */
    default boolean isDeleted(String clientId, String subject) {
        return false;
    }

    /** Returns the verified user of a client, without a tenant's prefix, or the empty string. */
    default String userOf(String subject) {
        return "";
    }

    /**
     * Decides about a message that was denied before. Unlike {@link #mayPublish}, it relies on no earlier decision.
     *
     * @param decided is called once, on any thread
     */
    default void authorizeReplay(String clientId, String subject, Message message, Consumer<Decision> decided) {
        decided.accept(mayPublish(clientId, subject, message) ? Decision.ALLOWED : Decision.DENIED);
    }

    /**
     * Decides about an invalid message, which the ACL has allowed before. It is denied only while its user is deleted.
     *
     * @param user the publisher's user without a tenant's prefix; not empty
     * @param decided is called once, on any thread
     */
    default void checkUser(String clientId, String user, Consumer<Decision> decided) {
        decided.accept(Decision.ALLOWED);
    }

    /**
     * Starts loading what {@link #mayPublish} needs, and returns a test of whether it is loaded. The caller polls that
     * test, and keeps a reference to it until the message is authorized.
     */
    default BooleanSupplier prepare(String clientId, String subject) {
        return () -> true;
    }

    /**
     * Returns the topics of a stored subscription that the client may receive now, or null if only its connection can
     * find that out. Needs {@link #prepare}.
     */
    default @Nullable ReadScope readScope(String clientId, String subject, String filter) {
        return null;
    }
}
