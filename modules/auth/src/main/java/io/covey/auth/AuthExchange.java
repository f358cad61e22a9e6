package io.covey.auth;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The server's side of one enhanced authentication, from the client's first data to a verdict. */
interface AuthExchange {
    /**
     * What the client is told.
     *
     * @param verdict null where the client is to go on
     * @param data Authentication Data for the client, or null
     */
    record Reply(@Nullable AuthResult verdict, byte @Nullable [] data) {
        static Reply end(AuthResult verdict) {
            return new Reply(verdict, null);
        }
    }

    /**
     * Takes the client's next data. Returns at once; not called again before the answer.
     *
     * @param data empty where the client sent none; not to be modified
     * @param answer takes the reply exactly once, on any thread
     */
    void next(byte[] data, Consumer<Reply> answer);
}
