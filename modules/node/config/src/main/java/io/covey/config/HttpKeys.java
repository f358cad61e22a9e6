package io.covey.config;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The keys that configure the HTTP client for one external service.
 *
 * @param authorization the key of the Authorization header, or null if the service has no such key
 */
public record HttpKeys(
        Key<String> url,
        Key<Duration> timeout,
        Key<String> caFile,
        Key<String> proxy,
        @Nullable Key<Secret> authorization) {}
