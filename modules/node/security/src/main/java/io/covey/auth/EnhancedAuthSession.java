package io.covey.auth;

import io.covey.auth.provider.AuthExchange;
import io.covey.broker.spi.EnhancedAuthentication;
import io.covey.connection.spi.AuthenticationStep;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the exchanges of one connection's Authentication Method. Each authentication or re-authentication is a new
 * exchange.
 */
final class EnhancedAuthSession implements EnhancedAuthentication {
    private static final byte[] NO_DATA = {};

    private final Supplier<AuthExchange> dialogues;
    private final BiConsumer<AuthExchange.Reply, Consumer<AuthenticationStep>> end;
    private AuthExchange dialogue;

    /** @param end converts a final reply to an {@link AuthenticationStep} */
    EnhancedAuthSession(
            Supplier<AuthExchange> dialogues, BiConsumer<AuthExchange.Reply, Consumer<AuthenticationStep>> end) {
        this.dialogues = dialogues;
        this.end = end;
        this.dialogue = dialogues.get();
    }

    @Override
    public void begin(byte @Nullable [] data, Consumer<AuthenticationStep> answer) {
        dialogue = dialogues.get();
        proceed(data, answer);
    }

    @Override
    public void proceed(byte @Nullable [] data, Consumer<AuthenticationStep> answer) {
        dialogue.next(data == null ? NO_DATA : data, reply -> {
            if (reply.verdict() == null) {
                answer.accept(AuthenticationStep.challenge(reply.data()));
            } else {
                end.accept(reply, answer);
            }
        });
    }
}
