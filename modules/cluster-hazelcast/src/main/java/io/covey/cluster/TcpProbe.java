package io.covey.cluster;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.nio.channels.SocketChannel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks a machine whether it is there, by a connection to a port of it. Its operating system accepts or refuses that, also while all processes stand still. No
 * call of this class waits.
 */
final class TcpProbe implements AutoCloseable {
    enum Answer {
        /** No answer has come yet. */
        NONE,
        /** The machine is there, and something listens at the port. */
        THERE,
        /** The machine is there, and nothing listens at the port. */
        REFUSED,
        /** The network says that nobody is there. */
        NOBODY,
        /** The question could not be asked, perhaps for want of a file descriptor. */
        NOT_ASKED
    }

    private static final Logger LOG = LoggerFactory.getLogger(TcpProbe.class);

    private final InetSocketAddress port;
    private final SocketChannel connection;
    private Answer answer = Answer.NONE;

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

    /** What is known by now. */
    Answer answer() {
        if (answer == Answer.NONE) {
            learn(connection::finishConnect);
        }
        return answer;
    }

    private void learn(Attempt attempt) {
        try {
            answer = attempt.succeeds() ? Answer.THERE : Answer.NONE;
        } catch (NoRouteToHostException gone) {
            answer = Answer.NOBODY;
        } catch (ConnectException refused) {
            answer = Answer.REFUSED;
        } catch (IOException broken) {
            LOG.debug("a connection ended before it began; port={}", port, broken);
            answer = Answer.THERE;
        }
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (IOException lost) {
            LOG.debug("a connection ended while it was closed; port={}", port, lost);
        }
    }
}
