package io.covey.bridge.settings;

/**
 * The credentials with which a bridge authenticates to its own cluster.
 *
 * @param password known only to this process, so that no client can take over the bridge's session
 */
public record Credentials(String clientId, String userName, byte[] password) {}
