package io.covey.auth.provider;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.auth.TestLogIn;
import io.covey.protocol.ReasonCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LogInThreadsTest {
    private static final long PATIENCE_MILLIS = 1_000;

    @Test
    void nobodyLooksAtAClientWhoseTurnComesTooLate() throws Exception {
        try (AuthThreadPool threads = new AuthThreadPool(1, 2, PATIENCE_MILLIS)) {
            CountDownLatch held = new CountDownLatch(1);
            AtomicBoolean looked = new AtomicBoolean();
            CompletableFuture<AuthResult> first = new CompletableFuture<>();
            CompletableFuture<AuthResult> late = new CompletableFuture<>();
            threads.find(
                    () -> {
                        TestLogIn.awaitQuietly(held);
                        return AuthResult.accepted("first");
                    },
                    first::complete);
            threads.find(
                    () -> {
                        looked.set(true);
                        return AuthResult.accepted("late");
                    },
                    late::complete);

            Thread.sleep(PATIENCE_MILLIS * 3 / 2);
            held.countDown();

            assertThat(first.get(TestLogIn.PATIENCE_SECONDS, TimeUnit.SECONDS)).isEqualTo(AuthResult.accepted("first"));
            assertThat(late.get(TestLogIn.PATIENCE_SECONDS, TimeUnit.SECONDS))
                    .isEqualTo(new AuthResult.Refused(
                            ReasonCode.SERVER_BUSY, "too many clients are waiting for authentication"));
            assertThat(looked).isFalse();
        }
    }
}
