package io.covey.bucket;

/**
 * The client ids of the loopback connections that nodes use for their readiness self-test [end-to-end readiness]. They
 * start with U+0000, which no real client may send [MQTT-1.5.4-2]. Their sessions are excluded from metrics and
 * listings.
 */
public final class SelfTestClient {
    private static final char MARK = 0;

    private SelfTestClient() {}

    /** Returns the client id of the test client with this name. */
    public static String id(String name) {
        return MARK + name;
    }

    /** Returns whether this is the client id of a test client. */
    public static boolean matches(String clientId) {
        return !clientId.isEmpty() && clientId.charAt(0) == MARK;
    }
}
