package io.covey.server;

import io.covey.broker.spi.Authenticator;
import io.covey.broker.spi.EnhancedAuthentication;
import io.covey.broker.spi.Peer;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.Credential;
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
    private final boolean hasTenants;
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
            boolean hasTenants,
            ToIntFunction<String> takeovers,
            Timer timer,
            Consumer<Peer> onDelayed,
            Authenticator next) {
        this.perMinuteMax = perMinuteMax;
        this.hasTenants = hasTenants;
        this.takeovers = takeovers;
        this.timer = timer;
        this.onDelayed = onDelayed;
        this.next = next;
    }

    @Override
    public void authenticate(Connect connect, Peer peer, Consumer<AuthenticationStep> answer) {
        Runnable authenticate = () -> next.authenticate(connect, peer, answer);
        if (!hasTenants) {
            throttle(connect.clientId(), peer, authenticate, authenticate);
            return;
        }
        // Only authentication reveals whose client id it is. It is repeated, since a ban may start during the delay.
        next.authenticate(connect, peer, step -> {
            if (step.reason().isError()) {
                answer.accept(step);
            } else {
                String clientId = step.permissions().namespace().id(connect.clientId());
                throttle(clientId, peer, () -> answer.accept(step), authenticate);
            }
        });
    }

    private void throttle(String clientId, Peer peer, Runnable immediately, Runnable delayed) {
        int excess = takeovers.applyAsInt(clientId) - perMinuteMax;
        if (excess <= 0) {
            immediately.run();
        } else {
            onDelayed.accept(peer);
            timer.after(Math.min(excess, WAIT_SECONDS_MAX), delayed);
        }
    }

    @Override
    public @Nullable EnhancedAuthentication enhanced(Connect connect, String method, Peer peer) {
        return next.enhanced(connect, method, peer);
    }

    @Override
    public void renew(Credential credential, Peer peer, Consumer<AuthenticationStep> answer) {
        next.renew(credential, peer, answer);
    }
}
