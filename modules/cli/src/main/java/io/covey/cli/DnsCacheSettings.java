package io.covey.cli;

import java.security.Security;

/**
 * Sets how long the JVM remembers the addresses of host names. In Kubernetes a pod's name is unknown until the pod runs, and gets another address at each
 * start. So the JVM must forget unknown names at once and known ones soon.
 *
 * <p>These are security properties. The JDK's default file sets one of them, so that the system property would have no effect.
 */
final class DnsCacheSettings {
    private static final String KNOWN_SECONDS = "5";
    private static final String UNKNOWN_SECONDS = "0";

    private DnsCacheSettings() {}

    /** Sets the times, unless the operator has set them on Java's command line. To be called before the first look-up of the process. */
    static void keepFresh() {
        Security.setProperty("networkaddress.cache.ttl", System.getProperty("sun.net.inetaddr.ttl", KNOWN_SECONDS));
        Security.setProperty(
                "networkaddress.cache.negative.ttl",
                System.getProperty("sun.net.inetaddr.negative.ttl", UNKNOWN_SECONDS));
    }
}
