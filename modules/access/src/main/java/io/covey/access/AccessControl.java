package io.covey.access;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.connection.Permissions;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Says what authenticated clients may do. */
public interface AccessControl {
    /** Every client may do everything. */
    AccessControl OPEN = (client, answer) -> answer.accept(Permissions.ALL);

    /**
     * Finds the client's permissions. Returns at once.
     *
     * @param answer takes them exactly once, on any thread; null where they cannot be found now, so that the client must not connect
     */
    void permit(ClientIdentity client, Consumer<@Nullable Permissions> answer);

    /**
     * Takes the operator's rules from a changed configuration, also for clients that are connected. May block.
     *
     * @throws ConfigurationException if there is a mistake in them; the rules then stay as they are
     */
    default void change(Configuration configuration) {
        throw new UnsupportedOperationException("this access control has no configurable rules");
    }

    /** Looks whether the operator has changed anything. Called every second, and may block. */
    default void refresh() {
        // Most of what says yes or no without a file never changes.
    }

    /** Closes connections to an authorization service. */
    default void close() {
        // Without a service there is nothing to close.
    }
}
