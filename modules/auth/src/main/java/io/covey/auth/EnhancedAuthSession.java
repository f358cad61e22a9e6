package io.covey.auth;

import io.covey.broker.EnhancedAuthentication;
import io.covey.connection.AuthenticationStep;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Leads one connection through the dialogues of its Authentication Method. Each authentication is a dialogue of its own. */
final class EnhancedAuthSession implements EnhancedAuthentication {
    private static final byte[] NO_DATA = {};

    private final Supplier<AuthExchange> dialogues;
    private final BiConsumer<AuthExchange.Reply, Consumer<AuthenticationStep>> end;
    private AuthExchange dialogue;

    /** @param end turns a reply with a verdict into the answer */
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
