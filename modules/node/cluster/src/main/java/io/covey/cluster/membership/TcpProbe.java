package io.covey.cluster.membership;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.nio.channels.SocketChannel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether a host is reachable by opening a TCP connection. Its kernel accepts or refuses the connection even
 * while all processes are paused. No method blocks.
 */
final class TcpProbe implements AutoCloseable {
    enum ProbeResult {
        /** There is no result yet. */
        NONE,
        /** The host is reachable and the port is open. */
        THERE,
        /** The host is reachable and the port is closed. */
        REFUSED,
        /** There is no route to the host. */
        NOBODY,
        /** The probe could not start, for example because no file descriptor was available. */
        NOT_ASKED
    }

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.TcpProbe");

    private final InetSocketAddress port;
    private final SocketChannel connection;
    private ProbeResult answer = ProbeResult.NONE;

    TcpProbe(InetSocketAddress port) throws IOException {
        this.port = port;
        connection = SocketChannel.open();
        try {
            connection.configureBlocking(false);
            learn(() -> connection.connect(port));
        } catch (IOException | RuntimeException impossible) {
            connection.close();
            throw impossible;
        }
    }

    private interface Attempt {
        boolean succeeds() throws IOException;
    }

    /** Returns the result so far. */
    ProbeResult answer() {
        if (answer == ProbeResult.NONE) {
            learn(connection::finishConnect);
        }
        return answer;
    }

    private void learn(Attempt attempt) {
        try {
            answer = attempt.succeeds() ? ProbeResult.THERE : ProbeResult.NONE;
        } catch (NoRouteToHostException gone) {
            answer = ProbeResult.NOBODY;
        } catch (ConnectException refused) {
            answer = ProbeResult.REFUSED;
        } catch (IOException broken) {
            LOG.debug("TCP probe failed to connect; port={}", port, broken);
            answer = ProbeResult.THERE;
        }
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (IOException lost) {
            LOG.debug("TCP probe failed to close its connection; port={}", port, lost);
        }
    }
}
