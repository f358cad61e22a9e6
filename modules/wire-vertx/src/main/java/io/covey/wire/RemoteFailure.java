package io.covey.wire;

import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.ssl.NotSslRecordException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.util.Locale;
import javax.net.ssl.SSLException;

/** Describes for the operator why a connection to a remote broker failed or was lost. */
final class RemoteFailure {
    private RemoteFailure() {}

    static String words(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnknownHostException) {
                return "its name cannot be looked up: " + cause.getMessage();
            } else if (cause instanceof ConnectTimeoutException) {
                return "it does not answer: look whether a firewall drops the packets, or the address is wrong";
            } else if (cause instanceof NoRouteToHostException) {
                return "there is no way to it in the network: " + cause.getMessage();
            } else if (cause instanceof NotSslRecordException) {
                return "it does not speak TLS on this port";
            } else if (cause instanceof SSLException) {
                return tls(String.valueOf(failure.getMessage()), cause);
            } else if (cause instanceof ConnectException) {
                return "nobody listens there: " + cause.getMessage();
            }
        }
        return "no connection came about: " + failure;
    }

    /**
     * Describes the loss of an established connection. With TLS 1.3, a rejected client certificate also shows up here,
     * after the handshake.
     */
    static String broken(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SSLException) {
                return tls(String.valueOf(failure.getMessage()), cause);
            }
        }
        return "the connection broke: " + (failure.getMessage() == null ? failure : failure.getMessage());
    }

    private static String tls(String message, Throwable failure) {
        StringBuilder all = new StringBuilder(message);
        Throwable last = failure;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            all.append('\n').append(cause.getMessage());
            last = cause;
        }
        String told = all.toString().toLowerCase(Locale.ROOT);
        if (told.contains("no subject alternative") || told.contains("no name matching") || told.contains("hostname")) {
            return "its certificate is for another name: " + last.getMessage();
        } else if (told.contains("pinned certificate has expired")) {
            return "its CA or pinned certificate in the bridge's ca-file has expired";
        } else if (told.contains("validity check")) {
            return "its certificate has expired, or is not valid yet: " + last.getMessage();
        } else if (told.contains("pkix path") || told.contains("certification path") || told.contains("trust anchor")) {
            return "its certificate comes from no authority that this node knows";
        } else if (told.contains("certificate_required")) {
            return "it asks this node for a certificate, and there is none";
        } else if (told.contains("bad_certificate") || told.contains("unknown_ca")) {
            return "it refuses this node's certificate, or asks for one: " + last.getMessage();
        }
        return last.getMessage() == null
                ? "it has closed the connection while TLS began: look whether it speaks TLS on this port"
                : "TLS failed: " + last.getMessage();
    }
}
