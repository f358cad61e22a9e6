package io.covey.management.confirm;

import io.covey.api.binding.ApiJson;
import io.covey.management.http.ApiException;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.util.Base64;
import java.util.Map;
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
record PreviewToken(
        long request,
        long asOfMillis,
        Map<String, Long> counts,
        long names,
        long queues,
        long sliceEndMillis,
        int slices,
        @Nullable String after) {

    String encode() {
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
