package io.covey.wire;

import io.netty.handler.codec.http.HttpResponseStatus;

/**
 * Explains a rejected WebSocket upgrade to the client and the operator.
 *
 * @param reason the metric label; has low cardinality
 * @param why the human-readable cause
 * @param remedy what the client should do; sent as the HTTP response body
 * @param key the configuration key that would allow the request, or the empty string
 */
record UpgradeRefusal(HttpResponseStatus status, String reason, String why, String remedy, String key) {
    private static final int SHOWN_MAX = 64;

    static UpgradeRefusal noHttp() {
        return new UpgradeRefusal(
                HttpResponseStatus.BAD_REQUEST,
                "websocket_request",
                "it sent no HTTP request that can be read",
                "this listener takes MQTT over WebSocket; clients of MQTT over TCP connect to a listener of type tcp",
                "");
    }

    static UpgradeRefusal noUpgrade(HttpResponseStatus status) {
        return new UpgradeRefusal(
                status,
                "websocket_request",
                "it sent an HTTP request that is no upgrade to WebSocket",
                "connect with a client of MQTT over WebSocket; a proxy before the broker has to pass on the headers"
                        + " Upgrade and Connection",
                "");
    }

    static UpgradeRefusal path(String path, ListenerSettings settings) {
        return new UpgradeRefusal(
                HttpResponseStatus.NOT_FOUND,
                "websocket_path",
                "it asked for the path '" + shown(path) + "'",
                "MQTT over WebSocket is served at " + String.join(", ", settings.webSocketPaths()),
                "listeners." + settings.name() + ".paths");
    }

    static UpgradeRefusal origin(String origin, ListenerSettings settings) {
        return new UpgradeRefusal(
                HttpResponseStatus.FORBIDDEN,
                "websocket_origin",
                "it is a web page of " + shown(origin),
                "this listener serves web pages of other origins only",
                "listeners." + settings.name() + ".allowed-origins");
    }

    private static String shown(String given) {
        return given.length() > SHOWN_MAX ? given.substring(0, SHOWN_MAX) + "..." : given;
    }

    static UpgradeRefusal subProtocol() {
        return new UpgradeRefusal(
                HttpResponseStatus.BAD_REQUEST,
                "websocket_protocol",
                "it offered no WebSocket sub-protocol of MQTT",
                "the client has to offer the sub-protocol mqtt, or mqttv3.1 for MQTT 3.1",
                "");
    }
}
