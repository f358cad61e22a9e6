package io.covey.server.settings;

import io.covey.config.Configuration;
import io.covey.config.Key;
import io.covey.config.ListenerKeys;
import io.covey.wire.settings.UnixSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;

/** Reads and validates the keys of listeners on Unix domain sockets. */
final class ListenerSockets {
    private ListenerSockets() {}

    /** Throws a configuration error if a listener on a port has a socket file, or if two listeners share one. */
    static void check(Configuration configuration) {
        Map<Path, Key<String>> used = new HashMap<>();
        for (Configuration.Listener listener : configuration.listeners()) {
            Key<String> key = ListenerKeys.SOCKET_FILE.named(listener.name());
            String file = configuration.get(key);
            if (file.isEmpty()) {
                continue;
            }
            if (!listener.type().equals("unix")) {
                throw configuration.notAllowed(
                        key, file, "no value, unless " + ListenerKeys.TYPE.named(listener.name()) + " is unix");
            }
            Key<String> other = used.put(Path.of(file).toAbsolutePath().normalize(), key);
            if (other != null) {
                throw configuration.notAllowed(key, file, "a path other than that of " + other);
            }
        }
    }

    /** Returns the socket of a listener of the type unix. */
    static UnixSocket read(Configuration configuration, Configuration.Listener listener) {
        String name = listener.name();
        Key<String> key = ListenerKeys.SOCKET_FILE.named(name);
        String file = configuration.get(key);
        if (file.isEmpty() || file.getBytes(StandardCharsets.UTF_8).length > UnixSocket.PATH_BYTES_MAX) {
            throw configuration.notAllowed(
                    key,
                    file,
                    "a path of at most " + UnixSocket.PATH_BYTES_MAX + " bytes, because the listener's type is unix");
        }
        if (listener.port() != 0) {
            throw configuration.notAllowed(
                    ListenerKeys.PORT.named(name),
                    String.valueOf(listener.port()),
                    "no port, because the listener's type is unix");
        }
        Key<Boolean> proxyProtocol = ListenerKeys.PROXY_PROTOCOL.named(name);
        if (configuration.get(proxyProtocol)) {
            throw configuration.notAllowed(proxyProtocol, "true", "false, because the listener's type is unix");
        }
        String permissions = switch (configuration.get(ListenerKeys.SOCKET_ACCESS.named(name))) {
            case "owner" -> "rw-------";
            case "all" -> "rw-rw-rw-";
            default -> "rw-rw----";
        };
        return new UnixSocket(Path.of(file), PosixFilePermissions.fromString(permissions));
    }
}
