package io.covey.cli.rest;

import io.covey.api.binding.ApiJson;
import io.vertx.core.json.JsonObject;

/**
 * A successful response of the REST API.
 *
 * @param json the response as received, including the fields that this release does not know
 */
public record ApiResponse<R>(R value, JsonObject json) {
    /** Returns the output for {@code --json}. */
    public String text() {
        return ApiJson.format(json);
    }
}
