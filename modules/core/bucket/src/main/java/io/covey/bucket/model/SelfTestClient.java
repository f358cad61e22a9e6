package io.covey.bucket.model;

/**
 * The client ids of the loopback connections that nodes use for their readiness self-test [end-to-end readiness]. Their
 * sessions are excluded from metrics and listings.
 */
public final class SelfTestClient {

    private SelfTestClient() {}

    /** Returns the client id of the test client with this name. */
    public static String id(String name) {
        return SessionKind.LOOPBACK.clientId(name);
    }

    /** Returns whether this is the client id of a test client. */
    public static boolean matches(String clientId) {
        return SessionKind.of(clientId) == SessionKind.LOOPBACK;
    }
}
