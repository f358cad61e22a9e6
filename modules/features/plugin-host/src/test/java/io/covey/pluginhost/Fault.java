package io.covey.pluginhost;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/** The ways in which plugin code fails to return a result. */
enum Fault {
    EXCEPTION,
    MISSING_CLASS,
    STACK_OVERFLOW,
    NULL,
    HANG;

    @Nullable
    <T> T insteadOf(Class<T> result) throws Exception {
        switch (this) {
            case EXCEPTION -> throw new IOException("no " + result.getSimpleName());
            case MISSING_CLASS -> throw new NoClassDefFoundError("com/example/Missing");
            case STACK_OVERFLOW -> throw new StackOverflowError();
            case HANG -> new CountDownLatch(1).await();
            case NULL -> {}
        }
        return null;
    }
}
