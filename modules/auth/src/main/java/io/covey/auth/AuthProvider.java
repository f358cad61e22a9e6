package io.covey.auth;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One way in which clients prove who they are. */
interface AuthProvider {
    /**
     * Looks at a client. Returns at once; what takes time runs on other threads.
     *
     * @param answer takes the verdict exactly once, on any thread
     */
    void check(AuthRequest client, Consumer<AuthResult> answer);

    /**
     * The server's side of an enhanced authentication.
     *
     * @param method the Authentication Method that the client names
     * @return null where this is another one's
     */
    default @Nullable AuthExchange dialogue(String method, AuthRequest client) {
        return null;
    }

    /** Reads files again that have changed. Called every second on a thread that may wait for the disk, but never for the network. */
    default void refresh() {}

    /** Returns a number that grows whenever credentials of this method may have been revoked. */
    default int revision() {
        return 0;
    }

    /** Ends what runs in the background. */
    default void close() {}
}
