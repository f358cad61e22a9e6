package io.covey.server.settings;

import io.covey.config.AuthKeys;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import io.covey.config.ListenerKeys;
import io.covey.config.MqttKeys;
import io.covey.wire.settings.AddressFamily;
import io.covey.wire.settings.ListenerSettings;
import io.covey.wire.settings.TlsSettings;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Reads the listener settings from the configuration, and rejects listeners that would be open to the network by
 * accident.
 */
final class ListenerReader {
    /** The format of the Origin header. Browsers send "null" for a page loaded from a file. */
    private static final Pattern ORIGIN = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*://[^\\s/?#]+|null|\\*");

    /** A URL path without a query. */
    private static final Pattern PATH = Pattern.compile("/[^\\s?#]*");

    private ListenerReader() {}

    /** Returns the settings of all enabled listeners. */
    static List<ListenerSettings> read(Configuration configuration) {
        ListenerSettings.Limits limits = ListenerSettings.Limits.DEFAULT.withPackets(
                configuration.get(MqttKeys.MAX_PACKET_SIZE),
                configuration.get(MqttKeys.MAX_CONNECT_SIZE),
                configuration.get(MqttKeys.USER_PROPERTIES));
        ListenerSockets.check(configuration);
        List<ListenerSettings> listeners = new ArrayList<>();
        for (Configuration.Listener listener : configuration.listeners()) {
            ListenerSettings settings = switch (listener.type()) {
                case "unix" -> ListenerSettings.unix(listener.name(), ListenerSockets.read(configuration, listener));
                case "tcp", "tls" ->
                    ListenerSettings.tcp(listener.name(), listener.host(), listener.port())
                            .on(ListenAddresses.of(listener.host()));
                case "websocket", "secure-websocket" ->
                    ListenerSettings.webSocket(listener.name(), listener.host(), listener.port())
                            .on(ListenAddresses.of(listener.host()));
                default -> throw new IllegalStateException("unknown listener type " + listener.type());
            };
            TlsSettings tls = ListenerCertificates.of(configuration, listener);
            ListenerSettings plain = settings.with(limits)
                    .withFamily(AddressFamily.valueOf(configuration
                            .get(ListenerKeys.ADDRESS_FAMILY.named(listener.name()))
                            .toUpperCase(Locale.ROOT)))
                    .withUserNameAsClientId(
                            configuration.get(ListenerKeys.USER_NAME_AS_CLIENT_ID.named(listener.name())))
                    .at(paths(configuration, listener))
                    .forPagesOf(origins(configuration, ListenerKeys.ALLOWED_ORIGINS.named(listener.name())))
                    .behind(ProxyAddresses.of(configuration, listener))
                    .forwardedBy(ProxyAddresses.forwardedHeader(configuration, listener))
                    .namedByProxies(ListenerCertificates.ofProxies(configuration, listener));
            listeners.add(tls == null ? plain : plain.secured(tls));
        }
        if (listeners.isEmpty()) {
            throw new ConfigurationException("listeners: all are disabled (listeners.tcp.enabled is false, from "
                    + configuration.source(ListenerKeys.ENABLED.named("tcp"))
                    + "); expected at least one listener, such as"
                    + " listeners.ws.type=websocket with listeners.ws.port=8083");
        }
        return List.copyOf(listeners);
    }

    private static List<String> paths(Configuration configuration, Configuration.Listener listener) {
        Key<?> key = ListenerKeys.PATHS.named(listener.name());
        for (String path : listener.paths().isEmpty() ? List.of("") : listener.paths()) {
            if (!PATH.matcher(path).matches()) {
                throw new ConfigurationException(key + ": '" + path + "' (from " + configuration.source(key)
                        + ") is not allowed; expected paths that begin with a slash, separated by commas, such as"
                        + " /mqtt");
            }
        }
        return listener.paths();
    }

    private static List<String> origins(Configuration configuration, Key<List<String>> key) {
        for (String origin : configuration.get(key)) {
            if (!ORIGIN.matcher(origin).matches()) {
                throw new ConfigurationException(key + ": '" + origin + "' (from " + configuration.source(key)
                        + ") is not allowed; expected origins as browsers send them, without a path, such as"
                        + " https://app.example or http://localhost:3000, or * for all");
            }
        }
        return configuration.get(key);
    }

    /**
     * Rejects a non-loopback listener unless authentication is configured or anonymous access is explicitly allowed.
     */
    static void rejectUnprotected(Configuration configuration, List<ListenerSettings> listeners) {
        for (ListenerSettings listener : listeners) {
            Key<Boolean> anonymous = ListenerKeys.ALLOW_ANONYMOUS.named(listener.name());
            boolean anonymousByDefault = configuration.get(anonymous)
                    && !configuration.isSet(anonymous)
                    && !configuration.isSet(AuthKeys.ALLOW_ANONYMOUS);
            if (anonymousByDefault && listener.socket() == null && !isLoopback(configuration, listener)) {
                throw new ConfigurationException(host(configuration, listener)
                        + " is reachable from other machines, but no authentication is configured; set "
                        + "auth.password-file, or auth.allow-anonymous=true to serve anonymous clients there, "
                        + "or auth.allow-anonymous=false to accept only the users of `covey users add`, "
                        + "or listen on 127.0.0.1");
            }
        }
    }

    private static String host(Configuration configuration, ListenerSettings listener) {
        Key<?> key = ListenerKeys.HOST.named(listener.name());
        return key + ": '" + configuration.text(key) + "' (from " + configuration.source(key) + ")";
    }

    private static boolean isLoopback(Configuration configuration, ListenerSettings listener) {
        try {
            for (String host : listener.hosts()) {
                if (!InetAddress.getByName(host).isLoopbackAddress()) {
                    return false;
                }
            }
            return true;
        } catch (UnknownHostException e) {
            throw new ConfigurationException(host(configuration, listener)
                    + " cannot be resolved; expected an IP address or host name of this machine");
        }
    }
}
