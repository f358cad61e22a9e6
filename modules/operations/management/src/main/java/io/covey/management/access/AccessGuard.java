package io.covey.management.access;

import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Responses;
import io.covey.observability.BrokerMetrics;
import io.covey.observability.Metric;
import io.covey.observability.RefusalLog;
import io.vertx.core.Context;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates and authorizes requests to the management port. Requests from the node's own host need no credentials
 * unless {@code management.trust-local} is false. Cross-site requests are always denied. Only the management loop uses this.
 */
public final class AccessGuard {
    /** The delay before responding to an invalid token, which slows down guessing. */
    static final long WRONG_TOKEN_MILLIS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.management.AccessGuard");
    private static final int UNAUTHORIZED = 401;
    private static final int FORBIDDEN = 403;
    private static final int TOO_MANY = 429;
    private static final int UNAVAILABLE = 503;

    private static final String USER = "covey.user";
    private static final String LOCAL_TRUST_WARNING = "covey.local-trust-warning";
    private static final String SENSITIVE_READ = "covey.sensitive-read";
    private static final String READS_ONLY = "covey.reads-only";

    private final ManagementAccess access;
    private final BrokerMetrics metrics;
    private final LoginRateLimiter failures = new LoginRateLimiter();
    private final RefusalLog log = new RefusalLog(LOG::info, System.nanoTime(), Metric.MANAGEMENT_REFUSED.id());

    /** The reason why a request was denied. The lower-case names are metric label values. */
    private enum DenialReason {
        NO_CREDENTIALS,
        WRONG_CREDENTIALS,
        ROLE,
        WAITS,
        BUSY,
        FOREIGN_PAGE,
        HOST
    }

    public AccessGuard(ManagementAccess access, BrokerMetrics metrics) {
        this.access = access;
        this.metrics = metrics;
    }

    /**
     * Returns the authenticated user's name, or a description of the token. Returns null for an unauthenticated local
     * request.
     */
    public static @Nullable String user(RoutingContext context) {
        return context.get(USER);
    }

    /** Returns whether the authenticated caller has the operate role, which allows changes. */
    public static boolean mayOperate(RoutingContext context) {
        return !Boolean.TRUE.equals(context.get(READS_ONLY));
    }

    /** Rejects a read of sensitive data unless the caller has the operate role. */
    public static void requireOperator(RoutingContext context, String because) {
        if (!mayOperate(context)) {
            throw new ApiException(FORBIDDEN, because + ", so it requires the operate role");
        }
        context.put(SENSITIVE_READ, true);
    }

    /** Returns whether the request has passed {@link #requireOperator}. */
    public static boolean isSensitiveRead(RoutingContext context) {
        return context.get(SENSITIVE_READ, false);
    }

    /** Returns whether the dashboard has to warn that {@code management.trust-local} is unset. */
    public static boolean needsLocalTrustWarning(RoutingContext context) {
        return context.get(LOCAL_TRUST_WARNING, false);
    }

    /** Logs the summaries of repeated denials. Call this every few seconds. */
    public void tick() {
        log.tick(System.nanoTime());
    }

    public void checkMetrics(RoutingContext context) {
        if (access.metricsOpen()) {
            context.next();
        } else {
            check(context);
        }
    }

    public void check(RoutingContext context) {
        HttpServerRequest request = context.request();
        context.response().putHeader("cache-control", "no-store").putHeader("x-content-type-options", "nosniff");
        String authorization = request.getHeader(HttpHeaders.AUTHORIZATION);
        AuthorizationHeader given = authorization == null ? null : AuthorizationHeader.of(authorization);
        boolean checksCredentials = authorization != null && access.operators().hasCredentials();
        boolean local = LocalRequest.isFromThisHost(request);
        context.put(LOCAL_TRUST_WARNING, access.needsLocalTrustWarning());
        if (CsrfCheck.isCrossSite(request, access.hosts(), checksCredentials)) {
            refuse(
                    context,
                    FORBIDDEN,
                    DenialReason.FOREIGN_PAGE,
                    "cross-site requests are not allowed; for the dashboard behind a proxy,"
                            + " forward the Host header or add the proxy's name to management.allowed-hosts");
        } else if (local && isLocalToken(given)) {
            context.put(USER, "the local token");
            context.next();
        } else if (checksCredentials) {
            authenticate(context, given);
        } else if (!local) {
            requireCredentials(context);
        } else if (access.localTrust() == ManagementAccess.LocalTrust.UNTRUSTED) {
            requireLocalCredentials(context);
        } else if (!LocalRequest.hasNameOfThisHost(request, access.hosts())) {
            refuse(
                    context,
                    FORBIDDEN,
                    DenialReason.HOST,
                    "without credentials, the host must be localhost, an IP address or a name in"
                            + " management.allowed-hosts");
        } else {
            context.next();
        }
    }

    private boolean isLocalToken(@Nullable AuthorizationHeader given) {
        return given != null && given.user() == null && access.operators().isLocalToken(given.secret());
    }

    private void requireLocalCredentials(RoutingContext context) {
        boolean named = access.operators().hasCredentials();
        if (named) {
            challenge(context);
        }
        refuse(
                context,
                named ? UNAUTHORIZED : FORBIDDEN,
                DenialReason.NO_CREDENTIALS,
                "credentials are required, since management.trust-local is false; "
                        + (named ? "send a user or a token" : "set management.users-file or management.tokens-file")
                        + ", or run covey commands as the node's user and with its storage.directory");
    }

    private void requireCredentials(RoutingContext context) {
        if (access.operators().hasCredentials()) {
            challenge(context);
            refuse(
                    context,
                    UNAUTHORIZED,
                    DenialReason.NO_CREDENTIALS,
                    "remote requests need a user name and password, or a token");
        } else {
            refuse(
                    context,
                    FORBIDDEN,
                    DenialReason.NO_CREDENTIALS,
                    "remote access is disabled; to enable it, set management.users-file or"
                            + " management.tokens-file");
        }
    }

    private static void challenge(RoutingContext context) {
        context.response().putHeader("www-authenticate", "Basic realm=\"covey\", charset=\"UTF-8\"");
    }

    private void authenticate(RoutingContext context, @Nullable AuthorizationHeader given) {
        if (given == null) {
            challenge(context);
            refuse(
                    context,
                    UNAUTHORIZED,
                    DenialReason.WRONG_CREDENTIALS,
                    "the Authorization header must use the Basic or Bearer scheme");
            return;
        }
        String who = address(context.request()) + " " + given.user();
        long waitMillis = given.user() == null ? 0 : failures.waitMillis(who, nowMillis());
        if (waitMillis > 0) {
            long seconds = TimeUnit.MILLISECONDS.toSeconds(waitMillis) + 1;
            context.response().putHeader(HttpHeaders.RETRY_AFTER, Long.toString(seconds));
            refuse(
                    context,
                    TOO_MANY,
                    DenialReason.WAITS,
                    "too many wrong passwords for this user; try again in " + seconds + " s");
            return;
        }
        Context own = context.vertx().getOrCreateContext();
        access.operators()
                .authenticate(
                        given.user(),
                        given.secret(),
                        answer -> own.runOnContext(back -> authenticated(context, given, who, answer)));
    }

    private void authenticated(
            RoutingContext context, AuthorizationHeader given, String who, ManagementAuthenticator.Result answer) {
        switch (answer) {
            case OPERATE, READ -> {
                failures.succeeded(who);
                context.put(
                        USER, given.user() == null ? access.operators().describeToken(given.secret()) : given.user());
                context.put(READS_ONLY, answer == ManagementAuthenticator.Result.READ);
                if (answer == ManagementAuthenticator.Result.OPERATE || ApiRouter.isRead(context.request())) {
                    context.next();
                } else {
                    refuse(
                            context,
                            FORBIDDEN,
                            DenialReason.ROLE,
                            "these credentials are read-only; add the user to management.operators, or use a token"
                                    + " with the operate role in management.tokens-file");
                }
            }
            case WRONG -> {
                String wrong = given.user() == null ? "wrong token" : "wrong user name or password";
                if (given.user() == null) {
                    context.vertx().setTimer(WRONG_TOKEN_MILLIS, late -> refuseWrong(context, wrong));
                } else {
                    failures.failed(who, nowMillis());
                    refuseWrong(context, wrong);
                }
            }
            case BUSY ->
                refuse(
                        context,
                        UNAVAILABLE,
                        DenialReason.BUSY,
                        "too many password checks are in progress; try again in a second");
        }
    }

    private void refuseWrong(RoutingContext context, String why) {
        if (!context.response().closed()) {
            challenge(context);
            refuse(context, UNAUTHORIZED, DenialReason.WRONG_CREDENTIALS, why);
        }
    }

    private void refuse(RoutingContext context, int status, DenialReason reason, String why) {
        metrics.meters()
                .counter(Metric.MANAGEMENT_REFUSED, reason.name().toLowerCase(Locale.ROOT))
                .increment();
        String address = address(context.request());
        log.log(
                address + " " + reason,
                "denied a management request; reason=" + reason.name().toLowerCase(Locale.ROOT),
                "denied a management request; address=" + address + " reason="
                        + reason.name().toLowerCase(Locale.ROOT) + ": " + why,
                System.nanoTime());
        if (AccessDeniedPage.isWanted(context.request())) {
            page(status, reason).send(context, status);
        } else {
            Responses.error(context, status, why);
        }
    }

    private AccessDeniedPage page(int status, DenialReason reason) {
        return switch (reason) {
            case NO_CREDENTIALS ->
                status == UNAUTHORIZED
                        ? AccessDeniedPage.CREDENTIALS
                        : access.localTrust() == ManagementAccess.LocalTrust.UNTRUSTED
                                ? AccessDeniedPage.NO_USERS
                                : AccessDeniedPage.CLOSED;
            case WRONG_CREDENTIALS, ROLE -> AccessDeniedPage.CREDENTIALS;
            case WAITS, BUSY -> AccessDeniedPage.LATER;
            case FOREIGN_PAGE -> AccessDeniedPage.FOREIGN;
            case HOST -> AccessDeniedPage.NAME;
        };
    }

    private static String address(HttpServerRequest request) {
        return request.remoteAddress() == null
                ? ""
                : String.valueOf(request.remoteAddress().hostAddress());
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
