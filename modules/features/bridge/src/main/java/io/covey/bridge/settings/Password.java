package io.covey.bridge.settings;

import io.covey.config.Secret;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Supplies the current value of a bridge's password, which may be reloaded from a file. */
record Password(Secret secret) implements Supplier<byte @Nullable []> {
    @Override
    public byte @Nullable [] get() {
        return secret.bytes();
    }
}
