package io.covey.management.query;

import io.covey.management.http.ApiException;
import io.covey.protocol.topic.Namespace;
import org.jspecify.annotations.Nullable;

/** Reads the tenant of a request. */
public final class TenantParameter {
    private TenantParameter() {}

    /** Returns the namespace of a tenant, or the global one for null. Fails the request if the name is invalid. */
    public static Namespace namespace(@Nullable String tenant) {
        if (tenant != null && !Namespace.isValidName(tenant)) {
            throw new ApiException("a tenant's name must have " + Namespace.NAME_SYNTAX + ", not '" + tenant + "'");
        }
        return tenant == null ? Namespace.GLOBAL : Namespace.of(tenant);
    }

    /** Adds the tenant's prefix to a client id, unless it has that prefix. */
    public static String clientId(Namespace namespace, String given) {
        return namespace.owns(given) ? given : namespace.id(given);
    }

    /** Adds the tenant's prefix to a topic or filter, unless it has that prefix. */
    public static String topic(Namespace namespace, String given) {
        return namespace.owns(given) ? given : namespace.topic(given);
    }
}
