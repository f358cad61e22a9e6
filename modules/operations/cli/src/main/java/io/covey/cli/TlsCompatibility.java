package io.covey.cli;

import java.security.Security;
import java.util.Arrays;
import java.util.stream.Collectors;

/** Makes Java's TLS accept the clients that BoringSSL accepts. The JVM has these settings only for the whole process. */
final class TlsCompatibility {
    private static final String DISABLED_EXTENSIONS = "jdk.tls.server.disableExtensions";
    private static final String DISABLED_ALGORITHMS = "jdk.tls.disabledAlgorithms";

    private TlsCompatibility() {}

    /** Applies the settings, unless JVM options replace them. Call it before the first use of TLS. */
    static void apply() {
        // Java rejects server names such as mqtt_broker. The listeners read the name themselves.
        System.setProperty(DISABLED_EXTENSIONS, System.getProperty(DISABLED_EXTENSIONS, "server_name"));
        // Java disables the RSA key exchange, which is all that some devices have.
        String disabled = Security.getProperty(DISABLED_ALGORITHMS);
        if (disabled != null && System.getProperty("java.security.properties") == null) {
            Security.setProperty(
                    DISABLED_ALGORITHMS,
                    Arrays.stream(disabled.split(","))
                            .filter(each -> !each.strip().equals("TLS_RSA_*"))
                            .collect(Collectors.joining(",")));
        }
    }
}
