package io.covey.broker.publish;

import io.covey.broker.spi.Tracer;
import org.jspecify.annotations.Nullable;

/** Validates the content of messages for {@link Admission}. Each shard has its own, confined to its event loop. */
public interface MessageValidator {
    /** Returns whether a validation applies to the topic. Called for every message, so it must not allocate. */
    boolean matches(String topic);

    /** Returns why the message whose topic has just matched is rejected, or null. Must neither block nor throw. */
    @Nullable
    Violation validate(SinkInput input, @Nullable Tracer tracer);
}
