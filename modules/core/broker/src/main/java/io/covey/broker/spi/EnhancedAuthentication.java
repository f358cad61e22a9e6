package io.covey.broker.spi;

import io.covey.connection.spi.AuthenticationStep;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The server side of one Authentication Method for one connection: an exchange of AUTH packets [MQTT 5.0, 4.12]. It
 * lives as long as the connection, since a client may re-authenticate, and is discarded without notice when that
 * closes.
 *
 * <p>Calls are made on the shard's event loop and must not block. A call is never made before the previous one has
 * delivered its result.
 */
public interface EnhancedAuthentication {
    /**
     * Starts an authentication, for CONNECT or AUTH 0x19. During re-authentication the previous permissions apply until
     * the result arrives.
     *
     * @param data the client's Authentication Data, or null; must not be modified
     * @param answer receives Continue, Success or the reason to refuse, exactly once, on any thread. A refused client
     *     is disconnected
     */
    void begin(byte @Nullable [] data, Consumer<AuthenticationStep> answer);

    /**
     * Handles the client's response to a Continue.
     *
     * @param data the client's Authentication Data, or null; {@code answer} is used as in {@link #begin}
     */
    void proceed(byte @Nullable [] data, Consumer<AuthenticationStep> answer);
}
