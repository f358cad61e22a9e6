package io.covey.server.settings;

import io.covey.config.Configuration;
import io.covey.config.Key;
import io.covey.config.ListenerKeys;
import io.covey.wire.settings.TlsProfile;
import java.util.List;

/** Reads and validates the TLS versions, cipher suites and record size of a listener. */
final class TlsProfileReader {
    private static final List<String> VERSIONS = List.of("1.2", "1.3");
    private static final String PROTOCOL_PREFIX = "TLSv";

    private TlsProfileReader() {}

    static TlsProfile read(Configuration configuration, String listener) {
        Key<List<String>> versionsKey = ListenerKeys.TLS_VERSIONS.named(listener);
        List<String> versions = configuration.get(versionsKey);
        if (versions.isEmpty() || !VERSIONS.containsAll(versions)) {
            throw configuration.notAllowed(versionsKey, configuration.text(versionsKey), "1.2, 1.3 or both");
        }
        List<String> protocols =
                versions.stream().distinct().map(PROTOCOL_PREFIX::concat).toList();
        return new TlsProfile(
                protocols,
                cipherSuites(configuration, listener, protocols),
                configuration.get(ListenerKeys.TLS_RECORD_SIZE.named(listener)));
    }

    private static List<String> cipherSuites(Configuration configuration, String listener, List<String> protocols) {
        Key<List<String>> key = ListenerKeys.CIPHER_SUITES.named(listener);
        List<String> suites = configuration.get(key);
        for (String suite : suites) {
            if (!TlsProfile.isSupported(suite)) {
                throw configuration.notAllowed(
                        key,
                        suite,
                        "the IANA name of a cipher suite that Java enables, such as"
                                + " TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256; `openssl ciphers -stdname` translates"
                                + " OpenSSL's names");
            }
        }
        for (String protocol : protocols) {
            if (!suites.isEmpty() && suites.stream().map(TlsProfile::protocolOf).noneMatch(protocol::equals)) {
                throw configuration.notAllowed(
                        key,
                        configuration.text(key),
                        "a suite for " + protocol + ", or that version removed from "
                                + ListenerKeys.TLS_VERSIONS.named(listener));
            }
        }
        return suites.stream().distinct().toList();
    }
}
