package io.covey.management.access;

import io.covey.management.dashboard.DashboardFiles;
import io.covey.management.http.ApiRouter;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Detects cross-site request forgery (CSRF): requests that a browser sends on behalf of another site's page. */
final class CsrfCheck {
    private static final Set<String> OWN = Set.of("same-origin", "none");
    private static final String DASHBOARD_HEADER = "x-covey-dashboard";
    private static final Pattern STATIC_FILE = Pattern.compile(DashboardFiles.PATH + "\\w+/[\\w-]+\\.\\w+");

    private CsrfCheck() {}

    /**
     * CSRF check: true for a cross-site request, except a read-only navigation.
     *
     * @param hosts the names of this machine
     * @param authenticated whether the request passes only with valid credentials
     */
    static boolean isCrossSite(HttpServerRequest request, Set<String> hosts, boolean authenticated) {
        String origin = request.getHeader(HttpHeaders.ORIGIN);
        if (origin != null
                && !authority(origin).equalsIgnoreCase(request.getHeader(HttpHeaders.HOST))
                && !isProxiedDashboard(
                        request, authenticated || LocalRequest.isNameOfThisHost(authority(origin), hosts))) {
            return true;
        }
        String site = request.getHeader("Sec-Fetch-Site");
        if (site == null || OWN.contains(site.toLowerCase(Locale.ROOT))) {
            return false;
        }
        boolean isFollowedLink = ApiRouter.isRead(request)
                && "navigate".equalsIgnoreCase(request.getHeader("Sec-Fetch-Mode"))
                && "document".equalsIgnoreCase(request.getHeader("Sec-Fetch-Dest"));
        return !isFollowedLink;
    }

    /**
     * Recognises the dashboard behind a proxy that rewrites Host, as nginx does by default, so that Origin differs from
     * it. Its static files are not secret. Another site cannot add the dashboard's header, since CORS preflights are denied.
     *
     * @param rebindingExcluded false if the page may have reached the proxy by DNS rebinding
     */
    private static boolean isProxiedDashboard(HttpServerRequest request, boolean rebindingExcluded) {
        return ApiRouter.isRead(request)
                ? STATIC_FILE.matcher(String.valueOf(request.path())).matches()
                : rebindingExcluded && isFromDashboard(request);
    }

    /** Returns whether a request has the dashboard's header, which a page of another origin cannot send. */
    static boolean isFromDashboard(HttpServerRequest request) {
        return request.headers().contains(DASHBOARD_HEADER);
    }

    /** Returns host and port of an origin. The scheme is ignored, since a proxy may terminate TLS for this node. */
    private static String authority(String origin) {
        int scheme = origin.indexOf("://");
        return scheme > 0 ? origin.substring(scheme + 3) : "/";
    }
}
