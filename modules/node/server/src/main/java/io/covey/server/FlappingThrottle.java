package io.covey.server;

import io.covey.broker.spi.Authenticator;
import io.covey.broker.spi.EnhancedAuthentication;
import io.covey.broker.spi.Peer;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.protocol.packet.Connect;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Delays the CONNECT of clients that share a client id and keep taking over each other's session. Other clients are not
 * affected.
 */
final class FlappingThrottle implements Authenticator {
    private static final int WAIT_SECONDS_MAX = 10;

    private final int perMinuteMax;
    private final ToIntFunction<String> takeovers;
    private final Timer timer;
    private final Consumer<Peer> onDelayed;
    private final Authenticator next;

    /** Runs a task after a delay, on any thread. */
    interface Timer {
        void after(int seconds, Runnable task);
    }

    /**
     * @param perMinuteMax the takeovers per minute allowed for one client id; each further one adds a second of delay
     * @param takeovers returns the number of recent takeovers of a client id
     * @param onDelayed is notified of each delayed client
     */
    FlappingThrottle(
            int perMinuteMax,
            ToIntFunction<String> takeovers,
            Timer timer,
            Consumer<Peer> onDelayed,
            Authenticator next) {
        this.perMinuteMax = perMinuteMax;
        this.takeovers = takeovers;
        this.timer = timer;
        this.onDelayed = onDelayed;
        this.next = next;
    }

    @Override
    public void authenticate(Connect connect, Peer peer, Consumer<AuthenticationStep> answer) {
        int excess = takeovers.applyAsInt(connect.clientId()) - perMinuteMax;
        if (excess <= 0) {
            next.authenticate(connect, peer, answer);
        } else {
            onDelayed.accept(peer);
            timer.after(Math.min(excess, WAIT_SECONDS_MAX), () -> next.authenticate(connect, peer, answer));
        }
    }

    @Override
    public @Nullable EnhancedAuthentication enhanced(Connect connect, String method, Peer peer) {
        return next.enhanced(connect, method, peer);
    }
}
