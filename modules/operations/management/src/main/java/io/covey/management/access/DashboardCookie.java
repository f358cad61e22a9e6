package io.covey.management.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.management.http.ParameterCheck;
import io.vertx.core.http.Cookie;
import io.vertx.core.http.CookieSameSite;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.Objects;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The cookie of a dashboard session. A browser sends a cookie to every port of its host, where another account may run
 * a server. So its value is encrypted, and the dashboard keeps the key in local storage, which is separate for each port.
 */
final class DashboardCookie {
    static final Duration LIFETIME = Duration.ofHours(12);

    /** Carries the key in both directions. It is empty in a response that deletes the cookie. */
    private static final String KEY_HEADER = "x-covey-key";

    private static final int KEY_BYTES = 16;

    /** A constant nonce is safe, because each key encrypts one value. */
    private static final GCMParameterSpec NONCE = new GCMParameterSpec(128, new byte[12]);

    private static final SecureRandom RANDOM = new SecureRandom();

    private DashboardCookie() {}

    static boolean isPresent(HttpServerRequest request) {
        return request.getCookie(name(request)) != null;
    }

    /** Returns the value, or the empty string if the request lacks the cookie or its key. */
    static String read(HttpServerRequest request) {
        Cookie cookie = request.getCookie(name(request));
        if (cookie == null) {
            return "";
        }
        try {
            String key = Objects.requireNonNullElseGet(
                    request.getHeader(KEY_HEADER), () -> request.getParam(ParameterCheck.DASHBOARD_KEY, ""));
            Base64.Decoder decoder = Base64.getUrlDecoder();
            return new String(
                    cipher(Cipher.DECRYPT_MODE, decoder.decode(key)).doFinal(decoder.decode(cookie.getValue())), UTF_8);
        } catch (GeneralSecurityException | IllegalArgumentException wrongKey) {
            return "";
        }
    }

    /** Sets the cookie in the response, and returns its key. */
    static String set(HttpServerRequest request, String value) {
        byte[] key = new byte[KEY_BYTES];
        RANDOM.nextBytes(key);
        Base64.Encoder encoder = Base64.getUrlEncoder().withoutPadding();
        String encodedKey = encoder.encodeToString(key);
        try {
            send(
                    request,
                    encoder.encodeToString(cipher(Cipher.ENCRYPT_MODE, key).doFinal(value.getBytes(UTF_8))),
                    encodedKey);
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every JVM has AES-GCM", missing);
        }
        return encodedKey;
    }

    /** Deletes the cookie, if the request has it. */
    static void delete(HttpServerRequest request) {
        if (isPresent(request)) {
            send(request, "", "");
        }
    }

    private static Cipher cipher(int mode, byte[] key) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(key, "AES"), NONCE);
        return cipher;
    }

    /** Includes the port, because browsers share cookies between the nodes on one host. */
    private static String name(HttpServerRequest request) {
        return "covey_dashboard_"
                + (request.authority() == null
                        ? 0
                        : Math.max(0, request.authority().port()));
    }

    private static void send(HttpServerRequest request, String value, String key) {
        String forwarded = Objects.requireNonNullElse(request.getHeader("x-forwarded-proto"), "");
        Cookie cookie = Cookie.cookie(name(request), value)
                .setPath("/")
                .setMaxAge(value.isEmpty() ? 0 : LIFETIME.toSeconds())
                .setHttpOnly(true)
                .setSecure(request.isSSL() || forwarded.startsWith("https"))
                .setSameSite(CookieSameSite.LAX);
        request.response().putHeader(KEY_HEADER, key).headers().add(HttpHeaders.SET_COOKIE, cookie.encode());
    }
}
