package io.covey.wire;

import io.covey.wire.settings.ListenerSettings;
import java.nio.channels.UnsupportedAddressTypeException;

/** Thrown when a listener cannot bind. The one-line message names the listener, the address and the cause. */
public final class ListenerFailure extends RuntimeException {
    private final String listener;
    private final String address;
    private final boolean addressMissing;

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
        addressMissing = settings.socket() == null && isAddressMissing(cause);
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

    boolean isAddressMissing() {
        return addressMissing;
    }

    /** Returns whether binding failed with EADDRNOTAVAIL: no interface has the address, at least not yet. */
    public static boolean isAddressMissing(Throwable cause) {
        String message = String.valueOf(cause.getMessage());
        return message.contains("assign requested address") // glibc and macOS
                || message.contains("Address not available") // musl
                || message.contains("error(-99)"); // Netty's native transport, in any locale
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
