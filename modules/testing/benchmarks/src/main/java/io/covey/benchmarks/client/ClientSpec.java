package io.covey.benchmarks.client;

import org.jspecify.annotations.Nullable;

/**
 * A client's connection and subscription parameters.
 *
 * @param clean Clean Session or Clean Start
 * @param kept whether the session outlives the connection
 * @param filter the filter to subscribe to after connecting, or null
 * @param version 4 for MQTT 3.1.1, 5 for 5.0
 */
public record ClientSpec(
        String clientId,
        boolean clean,
        boolean kept,
        @Nullable String filter,
        int qos,
        int version) {

    public static ClientSpec publisher(String clientId, int version) {
        return new ClientSpec(clientId, true, false, null, 0, version);
    }

    /** Returns a clean-session variant, used to delete this client's session. */
    public ClientSpec cleanSession() {
        return new ClientSpec(clientId, true, false, null, 0, version);
    }

    /** Returns a variant that resumes this session without subscribing again. */
    public ClientSpec resuming() {
        return new ClientSpec(clientId, false, kept, null, qos, version);
    }
}
