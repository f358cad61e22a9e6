package io.covey.management.access;

import io.covey.api.TokensApi;
import io.covey.auth.oidc.OidcException;
import io.covey.management.http.Responses;
import io.covey.observability.BrokerMetrics;
import io.covey.observability.Metric;
import io.covey.observability.RefusalLog;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Responds to the management requests that are denied, and counts and logs them. */
final class Denials {
    static final int UNAUTHORIZED = 401;
    static final int FORBIDDEN = 403;
    static final int UNAVAILABLE = 503;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.management.AccessGuard");

    private final ManagementAccess access;
    private final BrokerMetrics metrics;
    private final RefusalLog log = new RefusalLog(LOG::info, System.nanoTime(), Metric.MANAGEMENT_REFUSED.id());

    /** The reason why a request was denied. The lower-case names are metric label values. */
    enum Reason {
        NO_CREDENTIALS,
        WRONG_CREDENTIALS,
        ROLE,
        WAITS,
        BUSY,
        PROVIDER_UNAVAILABLE,
        FOREIGN_PAGE,
        HOST
    }

    Denials(ManagementAccess access, BrokerMetrics metrics) {
        this.access = access;
        this.metrics = metrics;
    }

    void tick() {
        log.tick(System.nanoTime());
    }

    /**
     * Sends a command on this host the path of the token file, whose permissions protect the token. This is not counted
     * as a denial, because the command retries.
     */
    static void sendTokenFile(RoutingContext context, Path file) {
        context.request().resume();
        context.response()
                .putHeader(TokensApi.TOKEN_FILE_HEADER, URLEncoder.encode(file.toString(), StandardCharsets.UTF_8));
        Responses.error(context, FORBIDDEN, "send the token in " + file);
    }

    /** Denies a request from this host that has no credentials. */
    void requireLocalCredentials(RoutingContext context, String cause) {
        if (cause.equals(ManagementAuthenticator.STARTING)) {
            context.response().putHeader(HttpHeaders.RETRY_AFTER, "1");
            refuse(
                    context,
                    UNAVAILABLE,
                    Reason.NO_CREDENTIALS,
                    cause + "; try again, or run covey commands as the node's user or root");
        } else {
            unauthorized(
                    context,
                    Reason.NO_CREDENTIALS,
                    "credentials are required, since " + cause + "; run covey commands as the node's user or root,"
                            + " send a token from `covey tokens create`, or sign in with `covey dashboard`");
        }
    }

    /** Denies a request from another host that has no credentials. */
    void requireCredentials(RoutingContext context) {
        if (access.operators().hasCredentials()) {
            unauthorized(context, Reason.NO_CREDENTIALS, "remote requests need a user name and password, or a token");
        } else {
            refuse(
                    context,
                    FORBIDDEN,
                    Reason.NO_CREDENTIALS,
                    "remote access is disabled; to enable it, run `covey tokens create` or `covey dashboard` on the"
                            + " node, or set management.users-file");
        }
    }

    /** Responds with status 401 and a challenge. */
    void unauthorized(RoutingContext context, Reason reason, String why) {
        if (!context.response().closed()) {
            context.response()
                    .putHeader(
                            "www-authenticate",
                            promptsForPassword(context.request())
                                    ? "Basic realm=\"covey\", charset=\"UTF-8\""
                                    : "Bearer realm=\"covey\"");
            refuse(context, UNAUTHORIZED, reason, why);
        }
    }

    /** With a provider, a browser prompts for a password only if the user has requested that. */
    private boolean promptsForPassword(HttpServerRequest request) {
        return access.operators().hasPasswords()
                && !DashboardSessions.TOKEN_PATH.equals(request.path())
                && (access.oidc() == null || wantsPassword(request));
    }

    static boolean wantsPassword(HttpServerRequest request) {
        return "login=password".equals(request.query());
    }

    void refuse(RoutingContext context, OidcException failure) {
        String why = String.valueOf(failure.getMessage());
        switch (failure.kind()) {
            case INVALID -> unauthorized(context, Reason.WRONG_CREDENTIALS, why);
            case NO_ROLE -> refuse(context, FORBIDDEN, Reason.ROLE, why);
            case UNAVAILABLE -> refuse(context, UNAVAILABLE, Reason.PROVIDER_UNAVAILABLE, why);
        }
    }

    void refuse(RoutingContext context, int status, Reason reason, String why) {
        String label = reason.name().toLowerCase(Locale.ROOT);
        metrics.meters().counter(Metric.MANAGEMENT_REFUSED, label).increment();
        String address = address(context.request());
        log.log(
                address + " " + reason,
                "denied a management request; reason=" + label,
                "denied a management request; address=" + address + " reason=" + label + ": " + why,
                System.nanoTime());
        if (!AccessDeniedPage.isWanted(context.request())) {
            Responses.error(context, status, why);
        } else if (access.oidc() == null || reason == Reason.FOREIGN_PAGE) {
            page(status, reason).send(context, status, reason == Reason.WRONG_CREDENTIALS ? why : "");
        } else {
            (access.allowsSignIn() ? AccessDeniedPage.SIGN_IN_FAILED : AccessDeniedPage.TOKEN)
                    .send(context, status, why);
        }
    }

    private static AccessDeniedPage page(int status, Reason reason) {
        return switch (reason) {
            case NO_CREDENTIALS -> status == UNAVAILABLE ? AccessDeniedPage.STARTING : AccessDeniedPage.CREDENTIALS;
            case WRONG_CREDENTIALS, ROLE -> AccessDeniedPage.CREDENTIALS;
            case WAITS, BUSY, PROVIDER_UNAVAILABLE -> AccessDeniedPage.LATER;
            case FOREIGN_PAGE -> AccessDeniedPage.FOREIGN;
            case HOST -> AccessDeniedPage.NAME;
        };
    }

    static String address(HttpServerRequest request) {
        return request.remoteAddress() == null
                ? ""
                : String.valueOf(request.remoteAddress().hostAddress());
    }
}
