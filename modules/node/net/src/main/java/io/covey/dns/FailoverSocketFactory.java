package io.covey.dns;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.ExecutionException;
import javax.net.SocketFactory;

/**
 * Gives JDBC drivers, which use only the first address of a name, the address that is most likely to work. A socket
 * cannot connect twice, so the caller retries after an {@link AddressFailedException}. Drivers create it by reflection.
 */
public final class FailoverSocketFactory extends SocketFactory {
    /** One of a name's addresses cannot be reached. The next connection uses another. */
    public static final class AddressFailedException extends ConnectException {
        private static final long serialVersionUID = 1;

        private final int addresses;

        AddressFailedException(IOException cause, int addresses) {
            super(cause.getMessage());
            initCause(cause);
            this.addresses = addresses;
        }
    }

    /** Returns how many addresses the host has if one of them has caused this failure, otherwise 1. */
    public static int addressesOf(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof AddressFailedException failed) {
                return failed.addresses;
            }
        }
        return 1;
    }

    private static final class FailoverSocket extends Socket {
        @Override
        public void connect(SocketAddress endpoint, int timeoutMillis) throws IOException {
            if (!(endpoint instanceof InetSocketAddress named) || named.isUnresolved()) {
                super.connect(endpoint, timeoutMillis); // unknown, or left to a SOCKS proxy
                return;
            }
            HostAddresses host = HostAddresses.of(named.getHostString(), named.getPort());
            List<InetAddress> addresses = resolve(host);
            InetAddress address = addresses.get(0);
            try {
                int shareMillis = addresses.size() > 1 ? (timeoutMillis + 1) / 2 : timeoutMillis;
                super.connect(new InetSocketAddress(address, named.getPort()), shareMillis);
                host.succeeded(address);
            } catch (IOException failure) {
                host.failed(address);
                throw addresses.size() > 1 ? new AddressFailedException(failure, addresses.size()) : failure;
            }
        }
    }

    private static List<InetAddress> resolve(HostAddresses host) throws IOException {
        try {
            return host.resolve().get();
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof IOException cause ? cause : new IOException(failed.getCause());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while resolving the host name", interrupted);
        }
    }

    @Override
    public Socket createSocket() {
        return new FailoverSocket();
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return new Socket(host, port);
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort) throws IOException {
        return new Socket(host, port, local, localPort);
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return new Socket(host, port);
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) throws IOException {
        return new Socket(host, port, local, localPort);
    }
}
