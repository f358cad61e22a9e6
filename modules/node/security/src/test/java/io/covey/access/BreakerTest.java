package io.covey.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BreakerTest {
    @Test
    void afterAPauseOneClientTriesAgain() {
        CircuitBreaker breaker = new CircuitBreaker("auth.http.url");
        for (int i = 0; i < CircuitBreaker.FAILURES_MAX; i++) {
            assertThat(breaker.allowsRequest(i)).isTrue();
            breaker.failed("timed out", i);
        }
        long later = CircuitBreaker.PAUSE_NANOS + 100;

        assertThat(breaker.allowsRequest(100)).isFalse();
        assertThat(breaker.reason()).endsWith("last error: timed out");
        assertThat(breaker.allowsRequest(later)).isTrue();
        assertThat(breaker.allowsRequest(later + 1)).isFalse();
        breaker.succeeded();
        assertThat(breaker.allowsRequest(later + 3)).isTrue();
    }
}
