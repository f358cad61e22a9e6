package io.covey.management.admin;

import io.covey.admin.Administration;
import io.covey.admin.RecordKind;
import io.covey.admin.Users;
import io.covey.auth.hash.Digest;
import io.covey.config.AccessKeys;
import io.covey.config.Configuration;
import io.covey.management.http.ApiException;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.json.JsonArray;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The versions of users, roles and settings, for optimistic concurrency control with ETag and If-Match. A version
 * covers a secret only by the time of its change, because the read role could otherwise guess the secret offline.
 */
public final class EntityTags {
    private static final int PRECONDITION_FAILED = 412;
    private static final int VERSION_BYTES = 8;

    private EntityTags() {}

    static String ofUser(Users.Entry user) {
        return digest(List.of(user.modifiedMillis(), user.rules(), user.roles()));
    }

    static String ofRole(List<String> rules) {
        return digest(rules);
    }

    /** Returns the one version of all overrides and of the active {@code access.rules}. */
    static String ofSettings(Administration state, Configuration effective) {
        List<Object> parts = new ArrayList<>(effective.get(AccessKeys.RULES));
        for (String key : state.overrides().stored().keySet()) {
            parts.add(
                    List.of(key, String.valueOf(effective.shown(key)), state.modifiedMillis(RecordKind.SETTING, key)));
        }
        return digest(parts);
    }

    private static String digest(List<?> parts) {
        return HexFormat.of()
                .formatHex(Digest.of("SHA-256", new JsonArray(parts).toBuffer().getBytes()), 0, VERSION_BYTES);
    }

    static void send(RoutingContext context, String version) {
        context.response().putHeader(HttpHeaders.ETAG, '"' + version + '"');
    }

    /** Reads the If-Match header. Also accepts a tag without quotes, or one that a compressing proxy has made weak. */
    static IfMatch ifMatch(RoutingContext context) {
        return new IfMatch(context.request().headers().getAll(HttpHeaders.IF_MATCH).stream()
                .flatMap(header -> Stream.of(header.split(",", -1)))
                .map(tag -> tag.strip().replaceAll("^W/|\"", ""))
                .toList());
    }

    /** Returns whether the request has {@code If-None-Match: *}, so that it may only create its subject. */
    public static boolean createsOnly(RoutingContext context) {
        String header = context.request().getHeader(HttpHeaders.IF_NONE_MATCH);
        if (header != null && !header.strip().equals("*")) {
            throw new ApiException("If-None-Match must be *");
        }
        return header != null;
    }

    /** Fails with status 412 if the subject of a request that may only create it exists. */
    public static void requireAbsent(boolean exists, String subject) {
        if (exists) {
            throw new ApiException(
                    PRECONDITION_FAILED,
                    subject + " already exists, so nothing was saved; edit it, or choose another name");
        }
    }

    /** The versions that a request may change; none if it is unconditional. */
    record IfMatch(List<String> versions) {
        /** @param current the version of the subject, or null if it does not exist */
        void require(@Nullable String current, String subject) {
            if (!versions.isEmpty() && (current == null || !(versions.contains(current) || versions.contains("*")))) {
                throw new ApiException(
                        PRECONDITION_FAILED,
                        subject + " has changed since it was read, so nothing was saved; reload it and retry");
            }
        }
    }
}
