package io.covey.management.audit;

import io.covey.api.ConfigurationApi.AuditEntry;
import io.covey.api.ConfigurationApi.AuditedOperation;
import io.covey.api.RestApi;
import io.covey.api.binding.Endpoint;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the route of an audit entry when it is listed, so that the dashboard can also word entries of earlier releases. */
final class AuditedOperations {
    /** Routes without a path parameter come first, because {@code /users/import} is not the user "import". */
    private static final List<Route> ROUTES = RestApi.endpoints().stream()
            .sorted(Comparator.comparing(
                            (Endpoint<?, ?> endpoint) -> endpoint.path().contains("{"))
                    .thenComparing(Endpoint::allowsSlashes))
            .map(Route::of)
            .toList();

    private record Route(String id, Pattern request) {
        static Route of(Endpoint<?, ?> endpoint) {
            String parameter = endpoint.allowsSlashes() ? "([^?]+)" : "([^/?]+)";
            return new Route(
                    endpoint.documentation().id(),
                    Pattern.compile(endpoint.toString().replaceAll("\\{\\w+}", parameter) + "/?(?:\\?.*)?"));
        }
    }

    private AuditedOperations() {}

    static AuditEntry described(AuditEntry entry) {
        return new AuditEntry(
                entry.at(),
                entry.who(),
                entry.address(),
                entry.request(),
                entry.what(),
                entry.status(),
                entry.node(),
                entry.id(),
                entry.values(),
                operationOf(entry.request()));
    }

    private static @Nullable AuditedOperation operationOf(String request) {
        for (Route route : ROUTES) {
            Matcher match = route.request().matcher(request);
            if (match.matches()) {
                return new AuditedOperation(
                        route.id(), match.groupCount() == 0 ? "" : decoded(match.group(match.groupCount())));
            }
        }
        return null;
    }

    private static String decoded(String segment) {
        try {
            return URLDecoder.decode(segment.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException truncated) {
            return segment; // a long request was cut in the middle of an escape
        }
    }
}
