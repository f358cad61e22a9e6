package io.covey.bucket.model;

/**
 * The client ids of the loopback connections that nodes use for their readiness self-test [end-to-end readiness]. Their
 * sessions are excluded from metrics and listings.
 */
public final class SelfTestClient {

    /** The prefix of their topics. No client's Topic Filter can match it, since it contains U+0000 and begins with a dollar sign. */
    public static final String TOPIC = "$\0/";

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
