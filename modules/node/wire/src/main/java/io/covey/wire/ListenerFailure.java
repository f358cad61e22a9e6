package io.covey.wire;

import io.covey.wire.settings.ListenerSettings;
import java.nio.channels.UnsupportedAddressTypeException;

/** Thrown when a listener cannot bind. The one-line message names the listener, the address and the cause. */
public final class ListenerFailure extends RuntimeException {
    private final String listener;
    private final String address;

    ListenerFailure(ListenerSettings settings, String host, Throwable cause) {
        super(
                "listeners." + settings.name() + (settings.socket() == null ? ".port" : ".socket-file")
                        + ": cannot listen on " + address(settings, host) + ": "
                        + reason(cause),
                cause,
                false,
                false);
        listener = settings.name();
        address = address(settings, host);
    }

    private static String address(ListenerSettings settings, String host) {
        return settings.socket() == null ? host + ":" + settings.port() : host;
    }

    /** Returns the listener's name. */
    public String listener() {
        return listener;
    }

    /** Returns the listener's address as host:port, or the path of its socket. */
    public String address() {
        return address;
    }

    /** Describes why binding to an address failed. */
    public static String reason(Throwable cause) {
        if (cause instanceof UnsupportedAddressTypeException) {
            return "IPv6 is not available on this machine";
        }
        String message = cause.getMessage();
        return message == null ? cause.getClass().getSimpleName() : message;
    }
}
