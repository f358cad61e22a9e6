package io.covey.wire.remote;

import org.jspecify.annotations.Nullable;

/**
 * The address of a remote broker.
 *
 * @param host a host name or IP address, without brackets
 * @param tls null for a plaintext connection
 */
public record RemoteAddress(String host, int port, @Nullable RemoteTls tls) {
    @Override
    public String toString() {
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }
}
