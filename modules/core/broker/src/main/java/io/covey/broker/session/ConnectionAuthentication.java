package io.covey.broker.session;

import io.covey.broker.spi.Authenticator;
import io.covey.broker.spi.EnhancedAuthentication;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.control.EventLoop;
import io.covey.protocol.Property;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Auth;
import io.covey.protocol.packet.Connect;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Calls the authenticator for one connection and passes its results back to the shard's event loop. Confined to the
 * shard's event loop.
 */
final class ConnectionAuthentication {
    private final Authenticator authenticator;
    private final WireOutput output;
    private final Consumer<AuthenticationStep> answer;
    private @Nullable EnhancedAuthentication enhanced;

    /** @param answered receives the results on the shard's event loop */
    ConnectionAuthentication(
            Authenticator authenticator, EventLoop loop, WireOutput output, Consumer<AuthenticationStep> answered) {
        this.authenticator = authenticator;
        this.output = output;
        this.answer = step -> loop.submit(() -> answered.accept(step));
    }

    /** Authenticates a CONNECT. */
    void begin(Connect connect) {
        if (output.isOwn()) {
            answer.accept(AuthenticationStep.of(ReasonCode.SUCCESS));
            return;
        }
        String method = connect.properties().string(Property.AUTHENTICATION_METHOD);
        if (method == null) {
            authenticator.authenticate(connect, output.peer(), answer);
            return;
        }
        enhanced = authenticator.enhanced(connect, method, output.peer());
        if (enhanced == null) {
            answer.accept(AuthenticationStep.of(ReasonCode.BAD_AUTHENTICATION_METHOD)); // [MQTT-4.12.0-1]
        } else {
            enhanced.begin(connect.properties().binary(Property.AUTHENTICATION_DATA), answer);
        }
    }

    /** Returns whether the client may send AUTH. */
    boolean mayContinue() {
        return enhanced != null;
    }

    /** Handles an AUTH packet that is valid at this point of the exchange. */
    void proceed(Auth packet) {
        EnhancedAuthentication exchange =
                Objects.requireNonNull(enhanced, "AUTH received without an accepted Authentication Method");
        byte[] data = packet.properties().binary(Property.AUTHENTICATION_DATA);
        if (packet.reason() == ReasonCode.REAUTHENTICATE) {
            exchange.begin(data, answer);
        } else {
            exchange.proceed(data, answer);
        }
    }
}
