package io.covey.auth.provider;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The server side of one enhanced authentication, from the client's first data to the result. */
public interface AuthExchange {
    /**
     * The response to the client.
     *
     * @param verdict the final result, or null if the exchange continues
     * @param data Authentication Data for the client, or null
     */
    record Reply(@Nullable AuthResult verdict, byte @Nullable [] data) {
        public static Reply end(AuthResult verdict) {
            return new Reply(verdict, null);
        }
    }

    /**
     * Handles the client's next data. Must not block, and is not called again before it has replied.
     *
     * @param data empty if the client sent none; must not be modified
     * @param answer receives the reply exactly once, on any thread
     */
    void next(byte[] data, Consumer<Reply> answer);
}
