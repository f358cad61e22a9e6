package io.covey.management;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The people and programs that may use the management port from other machines. */
public interface Operators {
    /** What a request's credentials allow. */
    enum Answer {
        /** They may see everything. */
        READ,
        /** They may also change something. */
        OPERATE,
        /** Nobody has these credentials. */
        WRONG,
        /** Too many others are being identified. */
        BUSY
    }

    /** Whether there are any. Without them, only programs on the node's own host may use more than health and metrics. */
    boolean areNamed();

    /** Returns whether this is the token that the node wrote to its data directory for the command line. */
    boolean isLocalToken(byte[] token);

    /**
     * Finds out who has these credentials. Must not block; any thread may answer.
     *
     * @param user the user's name, or null if the secret is a token
     * @param secret the password or the token
     */
    void identify(@Nullable String user, byte[] secret, Consumer<Answer> answer);
}
