package io.covey.auth.rehash;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.auth.hash.PasswordHash;
import io.covey.auth.provider.VerifiedPasswordCache;
import io.covey.auth.rehash.PasswordRehasher.Outcome;
import io.covey.auth.rehash.PasswordRehasher.Rehash;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PasswordRehasherTest implements PasswordRehasher.Store {
    private static final byte[] PASSWORD = "secret".getBytes(UTF_8);
    private static final StoredPassword WEAK = new StoredPassword(PasswordHash.ofPbkdf2(PASSWORD, 1), 1, null);

    private final Map<Outcome, Integer> outcomes = new ConcurrentHashMap<>();
    private final BlockingQueue<Rehash> written = new LinkedBlockingQueue<>();
    private final CompletableFuture<Integer> result = new CompletableFuture<>();
    private final VerifiedPasswordCache cache = new VerifiedPasswordCache();
    private final PasswordRehasher rehasher = new PasswordRehasher(
            this, new CachedComparisons(cache), (outcome, count) -> outcomes.merge(outcome, count, Integer::sum));

    @Override
    public CompletableFuture<Integer> replace(List<Rehash> batch) {
        written.addAll(batch);
        return result;
    }

    @Override
    public long writeIntervalMillis() {
        return 0;
    }

    @AfterEach
    void close() {
        result.complete(0);
        rehasher.close();
    }

    @Test
    void aStormWaitsForNothingAndQueuesABoundedNumberOfPasswords() throws Exception {
        rehasher.offer("first", WEAK, PASSWORD);
        Rehash first = written.take(); // the store now stalls

        int devices = 200_000;
        for (int i = 0; i < devices; i++) {
            rehasher.offer("device-" + i, WEAK, PASSWORD);
        }

        assertThat(devices - outcomes.get(Outcome.QUEUE_FULL)).isBetween(10_000, 16_384);
        assertThat(cache.isKnown(PASSWORD, first.hash()))
                .as("a reconnect needs no slow hash")
                .isTrue();
    }

    @Test
    void aPasswordThatWasNotStoredIsRehashedAtALaterUse() throws Exception {
        result.completeExceptionally(new IllegalStateException("no quorum"));
        rehasher.offer("padded", WEAK, "secret\0".getBytes(UTF_8));

        while (outcomes.getOrDefault(Outcome.FAILED, 0) < 2) {
            rehasher.offer("anna", WEAK, PASSWORD);
            Thread.sleep(20);
        }

        assertThat(written).extracting(Rehash::user).containsOnly("anna");
    }
}
