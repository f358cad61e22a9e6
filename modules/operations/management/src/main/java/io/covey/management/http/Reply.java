package io.covey.management.http;

import io.covey.api.ErrorResponse;
import io.covey.api.binding.ApiJson;
import io.vertx.ext.web.RoutingContext;

/** The pending response to one request. Confined to the management event loop. */
public final class Reply<R> {
    private final RoutingContext context;
    private final int successStatus;

    Reply(RoutingContext context, int successStatus) {
        this.context = context;
        this.successStatus = successStatus;
    }

    public RoutingContext context() {
        return context;
    }

    public void send(R response) {
        Responses.json(context, successStatus, response);
    }

    public void error(int status, String why) {
        Responses.error(context, status, why);
    }

    /** Sends an error together with the fields of the response, which say how far the request got. */
    public void error(int status, String why, R partial) {
        Responses.json(context, status, ApiJson.toJson(partial).mergeIn(ApiJson.toJson(ErrorResponse.of(why))));
    }

    /** Sends the status of an {@link ApiException}, or else an internal error. */
    public void fail(Throwable failure) {
        context.fail(failure);
    }
}
