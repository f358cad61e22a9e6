package io.covey.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BreakerTest {
    @Test
    void afterAPauseOneClientTriesAgain() {
        CircuitBreaker breaker = new CircuitBreaker("auth.http.url");
        for (int i = 0; i < CircuitBreaker.FAILURES_MAX; i++) {
            assertThat(breaker.mayAsk(i)).isTrue();
            breaker.failed("timed out", i);
        }
        long later = CircuitBreaker.PAUSE_NANOS + 100;

        assertThat(breaker.mayAsk(100)).isFalse();
        assertThat(breaker.reason()).endsWith("last error: timed out");
        assertThat(breaker.mayAsk(later)).isTrue();
        assertThat(breaker.mayAsk(later + 1)).isFalse();
        breaker.succeeded();
        assertThat(breaker.mayAsk(later + 3)).isTrue();
    }
}
