package io.covey.management.access;

import io.covey.auth.oidc.CodeFlow;
import io.covey.auth.oidc.OidcSettings;
import io.vertx.core.http.Cookie;
import io.vertx.core.http.CookieSameSite;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The cookies of single sign-on for one request. They hold signed tokens, so the nodes store no session.
 * Scripts cannot read them.
 */
final class SessionCookies {
    private static final String SESSION = "covey_session_";
    private static final String REFRESH = "covey_refresh_";
    private static final String ID = "covey_id_";
    private static final String ATTEMPT = "covey_login_";

    /** Browsers drop a cookie of more than 4,096 bytes, and a token with many groups is larger. */
    private static final int CHUNK_CHARS = 3_800;

    private static final long ATTEMPT_SECONDS = 600;

    private final HttpServerRequest request;

    /** Where the provider sends the browser back to. */
    final URI redirect;

    /** A sign-in that the browser has started, and the dashboard page to open afterwards. */
    record Started(CodeFlow.Attempt attempt, String page) {}

    /** @throws IllegalArgumentException if the Host header is not valid in a URL */
    SessionCookies(HttpServerRequest request, OidcSettings settings) {
        this.request = request;
        String forwarded = Objects.requireNonNullElse(request.getHeader("x-forwarded-proto"), "");
        String scheme = request.isSSL() || forwarded.startsWith("https") ? "https://" : "http://";
        // A forged Host achieves nothing, because the provider accepts only registered URLs.
        this.redirect = URI.create(
                settings.redirectUrl().isEmpty()
                        ? scheme + request.getHeader(HttpHeaders.HOST) + OidcSettings.CALLBACK_PATH
                        : settings.redirectUrl());
    }

    /** Returns the session's token, or the empty string. */
    static String token(HttpServerRequest request) {
        return joined(request, SESSION);
    }

    /** Returns the ID token if it is stored apart, and otherwise the session's token. */
    String idToken() {
        String id = joined(request, ID);
        return id.isEmpty() ? token(request) : id;
    }

    /** Returns the refresh token, or the empty string. */
    String refreshToken() {
        return decode(joined(request, REFRESH));
    }

    private static String joined(HttpServerRequest request, String prefix) {
        StringBuilder value = new StringBuilder();
        for (int i = 0; ; i++) {
            Cookie chunk = request.getCookie(prefix + i);
            if (chunk == null) {
                return value.toString();
            }
            value.append(chunk.getValue());
        }
    }

    /** Replaces the session. Empty tokens end it. */
    void store(String token, String refreshToken, String idToken) {
        storeChunks(ID, idToken, ".");
        storeChunks(SESSION, token, "../");
        storeChunks(REFRESH, encode(refreshToken), ".");
    }

    private void storeChunks(String prefix, String value, String path) {
        for (int i = 0; i * CHUNK_CHARS < value.length() || request.getCookie(prefix + i) != null; i++) {
            int start = Math.min(value.length(), i * CHUNK_CHARS);
            String chunk = value.substring(start, Math.min(value.length(), start + CHUNK_CHARS));
            set(prefix + i, chunk, path, chunk.isEmpty() ? 0 : Long.MIN_VALUE);
        }
    }

    /** Each attempt has its own cookie, so that several tabs can sign in concurrently. */
    void storeAttempt(CodeFlow.Attempt attempt, String page) {
        set(
                ATTEMPT + attempt.state(),
                attempt.nonce() + "." + attempt.verifier() + "." + encode(page),
                ".",
                ATTEMPT_SECONDS);
    }

    /** Removes and returns the attempt with this state. Returns null if this browser has not started it. */
    @Nullable
    Started takeAttempt(String state) {
        Cookie cookie = request.getCookie(ATTEMPT + state);
        String[] parts = cookie == null ? new String[0] : cookie.getValue().split("\\.", -1);
        if (parts.length != 3) {
            return null;
        }
        set(ATTEMPT + state, "", ".", 0);
        return new Started(new CodeFlow.Attempt(state, parts[0], parts[1]), decode(parts[2]));
    }

    /**
     * @param path relative to the redirect URL
     * @param seconds the lifetime, or {@link Long#MIN_VALUE} to keep the cookie until the browser closes
     */
    private void set(String name, String value, String path, long seconds) {
        // Written as a header, because the response's cookie jar would change what the request has sent.
        request.response()
                .headers()
                .add(
                        HttpHeaders.SET_COOKIE,
                        Cookie.cookie(name, value)
                                .setPath(redirect.resolve(path).getRawPath())
                                .setMaxAge(seconds)
                                .setHttpOnly(true)
                                .setSecure(redirect.getScheme().equals("https"))
                                .setSameSite(CookieSameSite.LAX) // the provider's redirect is a cross-site navigation
                                .encode());
    }

    private static String encode(String text) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String decode(String encoded) {
        return new String(Base64.getUrlDecoder().decode(encoded), StandardCharsets.UTF_8);
    }
}
