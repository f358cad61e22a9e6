package io.covey.management.confirm;

import io.covey.api.binding.ApiJson;
import io.covey.api.confirm.Effect;
import io.covey.management.http.ApiException;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The value of the parameter {@code confirm}. It holds all that is known about a preview, so no node keeps state. It is
 * not signed, because it only narrows a request that its caller may also send without it.
 *
 * @param request a hash of the route and of what the request selects
 * @param asOfMillis the cluster time at which the preview began
 * @param names see {@link Counts#bind}
 * @param queues see {@link Counts#addQueue}
 * @param sliceEndMillis the cluster time at which the previous slice ended, or 0 before the first
 * @param slices the number of previous slices
 * @param after the cursor of the next slice, or null before the first
 */
public record PreviewToken(
        long request,
        long asOfMillis,
        Map<String, Long> counts,
        long names,
        long queues,
        long sliceEndMillis,
        int slices,
        @Nullable String after) {

    static final int PRECONDITION_FAILED = 412;

    private static final long PREVIEW_MILLIS_MAX = TimeUnit.HOURS.toMillis(1);

    /** Short, because the next slice does not count again. */
    private static final long PAUSE_MILLIS_MAX = TimeUnit.MINUTES.toMillis(Effect.NEXT_VALID_MINUTES);

    /**
     * Creates the token of a preview.
     *
     * @param selection the route's name and the values that select what it affects, without secrets; its text must be the same on every node
     */
    public static PreviewToken of(List<?> selection, long asOfMillis, Counts found) {
        return new PreviewToken(
                Counts.hash(selection.toString()),
                asOfMillis,
                found.toMap(),
                found.names(),
                found.queues(),
                0,
                0,
                null);
    }

    /** Decodes a token, and rejects one that has expired or belongs to another selection. */
    public static PreviewToken verify(String text, List<?> selection, long nowMillis) {
        PreviewToken token = decode(text);
        if (token.request != Counts.hash(selection.toString())) {
            throw new ApiException("confirm belongs to a dry run of another request; nothing was changed");
        }
        if (token.after == null && nowMillis - token.asOfMillis > PREVIEW_MILLIS_MAX) {
            throw new ApiException(
                    PRECONDITION_FAILED, "the dry run is older than an hour; nothing was changed; repeat it");
        }
        if (token.after != null && nowMillis - token.sliceEndMillis > PAUSE_MILLIS_MAX) {
            throw new ApiException(
                    PRECONDITION_FAILED,
                    "the action was interrupted more than " + Effect.NEXT_VALID_MINUTES
                            + " minutes ago; nothing more was changed; repeat the dry run");
        }
        return token;
    }

    /** Returns how many of a kind the preview has counted. */
    public long count(String kind) {
        return counts.getOrDefault(kind, 0L);
    }

    /**
     * Fails with status 412 if a request would now affect more than its preview has counted, or other names.
     *
     * @param mayGrow selects the kinds that are exempt
     * @param verb what the request does, for the error
     */
    public void requireCovers(Counts now, Predicate<String> mayGrow, String verb) {
        List<String> grown = now.toMap().keySet().stream()
                .filter(kind -> now.get(kind) > count(kind) && !mayGrow.test(kind))
                .toList();
        if (!grown.isEmpty() || now.names() != names) {
            String change = grown.isEmpty()
                    ? "other ones than in the dry run (" + Effect.describe(now.toMap()) + ")"
                    : grown.stream()
                            .map(kind -> Effect.describe(kind, now.get(kind)) + " instead of " + count(kind))
                            .collect(Collectors.joining(" and "));
            throw new ApiException(
                    PRECONDITION_FAILED,
                    "the request would now " + verb + " " + change + "; nothing was changed; repeat the dry run");
        }
    }

    public String encode() {
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(ApiJson.toJson(this).toBuffer().getBytes());
    }

    static PreviewToken decode(String text) {
        try {
            return ApiJson.read(
                    new JsonObject(Buffer.buffer(Base64.getUrlDecoder().decode(text))), PreviewToken.class);
        } catch (IllegalArgumentException | DecodeException malformed) {
            throw new ApiException("confirm must be the value that a dry run of this request has returned");
        }
    }

    PreviewToken continuing(String cursor, long nowMillis) {
        return new PreviewToken(request, asOfMillis, counts, names, queues, nowMillis, slices + 1, cursor);
    }
}
