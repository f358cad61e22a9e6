package io.covey.wire.remote;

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

    static String describe(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnknownHostException) {
                return "cannot resolve the host name: " + cause.getMessage();
            } else if (cause instanceof ConnectTimeoutException) {
                return "the connection attempt timed out; check the address and any firewall";
            } else if (cause instanceof NoRouteToHostException) {
                return "there is no route to the host; check the address and the network";
            } else if (cause instanceof NotSslRecordException) {
                return "the remote broker does not use TLS on this port";
            } else if (cause instanceof SSLException) {
                return tls(String.valueOf(failure.getMessage()), cause);
            } else if (cause instanceof ConnectException) {
                return "cannot connect to the port: " + systemError(cause)
                        + "; check the address, and that the remote broker is running";
            }
        }
        return "cannot connect: " + systemError(failure);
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
        return "the connection was lost: " + systemError(failure);
    }

    /** Removes the system call and the error number with which Netty's native transport starts a message. */
    private static String systemError(Throwable failure) {
        String message = failure.getMessage();
        return message == null
                ? failure.toString()
                : message.replaceFirst("^\\w+\\(\\.\\.\\) failed[^:]*: ", "").replaceFirst(": \\S*/\\S+$", "");
    }

    private static String tls(String message, Throwable failure) {
        StringBuilder all = new StringBuilder(message);
        Throwable last = failure;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            all.append('\n').append(cause.getMessage());
            last = cause;
        }
        // Java 25 puts the alert that this side sends in parentheses. It must not be taken for the remote broker's.
        String messageText = all.toString().toLowerCase(Locale.ROOT).replaceAll("\\(\\w+\\) ", "");
        if (messageText.contains("no subject alternative")
                || messageText.contains("no name matching")
                || messageText.contains("hostname")) {
            return "the remote certificate does not match the host name: " + last.getMessage();
        } else if (messageText.contains("pinned certificate has expired")) {
            return "the CA or pinned certificate in the bridge's ca-file has expired";
        } else if (messageText.contains("validity check")) {
            return "the remote certificate is outside its validity period: " + last.getMessage();
        } else if (messageText.contains("pkix path")
                || messageText.contains("certification path")
                || messageText.contains("trust anchor")) {
            return "the remote certificate is not signed by a trusted CA";
        } else if (messageText.contains("certificate_required")) {
            return "the remote broker requires a client certificate, but none is configured";
        } else if (messageText.contains("bad_certificate") || messageText.contains("unknown_ca")) {
            return "the remote broker did not accept client certificate authentication: " + last.getMessage();
        }
        return last.getMessage() == null
                ? "the remote broker closed the connection during the TLS handshake; check that this port" + " uses TLS"
                : "TLS failed: " + last.getMessage();
    }
}
