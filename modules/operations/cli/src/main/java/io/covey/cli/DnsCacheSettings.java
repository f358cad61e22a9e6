package io.covey.cli;

import java.security.Security;

/**
 * Configures the JVM's DNS cache. In Kubernetes, a pod's name does not resolve until the pod runs, and its address
 * changes on every start. Failed lookups must therefore not be cached, and successful ones only briefly.
 *
 * <p>The values are set as security properties, because the JDK's default security file overrides one of the system
 * properties.
 */
final class DnsCacheSettings {
    private static final String POSITIVE_TTL_SECONDS = "5";
    private static final String NEGATIVE_TTL_SECONDS = "0";

    private DnsCacheSettings() {}

    /** Sets the cache TTLs, unless they were given as JVM options. Call it before the first DNS lookup. */
    static void apply() {
        Security.setProperty(
                "networkaddress.cache.ttl", System.getProperty("sun.net.inetaddr.ttl", POSITIVE_TTL_SECONDS));
        Security.setProperty(
                "networkaddress.cache.negative.ttl",
                System.getProperty("sun.net.inetaddr.negative.ttl", NEGATIVE_TTL_SECONDS));
    }
}
