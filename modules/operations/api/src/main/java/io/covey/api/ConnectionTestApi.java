package io.covey.api;

import io.covey.api.binding.Body;
import io.covey.api.binding.Doc;
import java.util.Map;

/** The records of the routes that test the connection of a sink or a bridge. */
public final class ConnectionTestApi {
    private ConnectionTestApi() {}

    /** The request of a connection test. */
    public record TestRequest(
            String name,

            @Doc("configuration keys with values to test instead of the effective ones; they are not stored") @Body
            Map<String, String> values) {}

    /** The response of a connection test. */
    public record TestResult(
            boolean ok,
            @Doc("the node that ran the test") String node,
            @Doc("what was tested, or why the test failed") String message) {}
}
