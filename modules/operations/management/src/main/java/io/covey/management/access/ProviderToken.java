package io.covey.management.access;

import io.covey.auth.jwt.JwtKeys;
import io.covey.auth.oidc.OidcProvider;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A token of the OpenID Connect provider in a request, before it is verified.
 *
 * @param isSession whether it comes from the dashboard's cookie, which the browser sends by itself
 */
record ProviderToken(String text, boolean isSession) {
    /** Finds the token in the proxy's header, the Authorization header or the cookie. Returns null if there is none. */
    static @Nullable ProviderToken of(
            HttpServerRequest request, @Nullable AuthorizationHeader given, @Nullable OidcProvider provider) {
        if (provider == null) {
            return null;
        }
        String header = provider.settings().header();
        String ofProxy = header.isEmpty() ? null : request.getHeader(header);
        if (ofProxy != null && !header.equalsIgnoreCase("authorization")) {
            return new ProviderToken(ofProxy.replaceFirst("(?i)^bearer ", "").strip(), false);
        }
        if (request.headers().contains(HttpHeaders.AUTHORIZATION)) {
            return given != null && isJwt(given)
                    ? new ProviderToken(new String(given.secret(), StandardCharsets.UTF_8), false)
                    : null;
        }
        String session = provider.settings().allowsSignIn() ? SessionCookies.token(request) : "";
        return session.isEmpty() ? null : new ProviderToken(session, true);
    }

    static boolean isJwt(AuthorizationHeader given) {
        return given.user() == null && JwtKeys.isToken(new String(given.secret(), StandardCharsets.UTF_8));
    }

    /** Omits the token, so that it never reaches a log. */
    @Override
    public String toString() {
        return "ProviderToken";
    }
}
