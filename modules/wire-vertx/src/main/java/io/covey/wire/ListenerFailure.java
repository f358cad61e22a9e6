package io.covey.wire;

import java.nio.channels.UnsupportedAddressTypeException;

/** Thrown when a listener cannot bind. The one-line message names the listener, the address and the cause. */
public final class ListenerFailure extends RuntimeException {
    private final String listener;
    private final String address;

    ListenerFailure(ListenerSettings settings, String host, Throwable cause) {
        super(
                "listeners." + settings.name() + ".port: cannot listen on " + host + ":" + settings.port() + ": "
                        + reason(cause),
                cause,
                false,
                false);
        listener = settings.name();
        address = host + ":" + settings.port();
    }

    /** Returns the listener's name. */
    public String listener() {
        return listener;
    }

    /** Returns the listener's address as host:port. */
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
