package io.covey.management.audit;

import io.covey.api.ConfigurationApi.AuditEntry;
import io.covey.api.ConfigurationApi.AuditedOperation;
import io.covey.api.ConfigurationApi.ChangedValue;
import io.covey.api.RestApi;
import io.covey.api.binding.Endpoint;
import io.covey.redaction.SecretAttributes;
import io.covey.redaction.SettingMask;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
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

    private static final Pattern NAME_IN_QUERY = Pattern.compile("[?&]" + Endpoint.NAME_IN_QUERY + "=([^&]*)");

    private record Route(String id, Pattern request) {
        static Route of(Endpoint<?, ?> endpoint) {
            return new Route(
                    endpoint.documentation().id(),
                    Pattern.compile(endpoint.method() + " " + endpoint.pathPattern() + "/?(?:\\?.*)?"));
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
                entry.values().stream().map(AuditedOperations::masked).toList(),
                operationOf(entry.request()));
    }

    /** Earlier releases have stored the attributes of users, and the paths, headers and bodies of sinks, unmasked. */
    private static ChangedValue masked(ChangedValue value) {
        boolean isAttributes = value.name().equals("attributes");
        UnaryOperator<String> mask =
                isAttributes ? SecretAttributes::maskedPairs : text -> SettingMask.secrets(value.name(), text);
        String before = value.oldValue() == null ? null : mask.apply(value.oldValue());
        String after = value.newValue() == null ? null : mask.apply(value.newValue());
        if (isAttributes && value.diff() != null) {
            return new ChangedValue(
                    value.name(), before, after, value.diff().stream().map(mask).toList());
        }
        return Objects.equals(before, value.oldValue()) && Objects.equals(after, value.newValue())
                ? value
                : new ChangedValue(value.name(), before, after, null);
    }

    private static @Nullable AuditedOperation operationOf(String request) {
        for (Route route : ROUTES) {
            Matcher match = route.request().matcher(request);
            if (match.matches()) {
                Matcher inQuery = NAME_IN_QUERY.matcher(request);
                String name = match.groupCount() == 0 ? "" : match.group(match.groupCount());
                return new AuditedOperation(route.id(), decoded(inQuery.find() ? inQuery.group(1) : name));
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
