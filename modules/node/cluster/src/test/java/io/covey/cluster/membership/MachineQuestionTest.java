package io.covey.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class MachineQuestionTest {
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();

    private static TcpProbe.ProbeResult answered(int port) throws Exception {
        try (TcpProbe question = new TcpProbe(new InetSocketAddress(HERE, port))) {
            while (question.answer() == TcpProbe.ProbeResult.NONE) {
                TimeUnit.MILLISECONDS.sleep(10);
            }
            return question.answer();
        }
    }

    @Test
    void aMachineWhoseProcessStandsStillIsThere() throws Exception {
        try (ServerSocket acceptsNobody = new ServerSocket(0, 50, HERE)) {
            assertThat(answered(acceptsNobody.getLocalPort())).isEqualTo(TcpProbe.ProbeResult.THERE);
        }
    }

    @Test
    void aMachineWhoseProcessHasEndedRefuses() throws Exception {
        int port;
        try (ServerSocket ended = new ServerSocket(0, 50, HERE)) {
            port = ended.getLocalPort();
        }
        assertThat(answered(port)).isEqualTo(TcpProbe.ProbeResult.REFUSED);
    }

    /** Linux drops what asks for a connection while as many wait as the port allows. So does a cable that is unplugged. */
    @Test
    void noAnswerIsNone() throws Exception {
        List<Socket> waiting = new ArrayList<>();
        try (ServerSocket full = new ServerSocket(0, 1, HERE)) {
            fill(full, waiting);
            try (TcpProbe question = new TcpProbe(new InetSocketAddress(HERE, full.getLocalPort()))) {
                TimeUnit.MILLISECONDS.sleep(300);
                assertThat(question.answer()).isEqualTo(TcpProbe.ProbeResult.NONE);
            }
        } finally {
            for (Socket socket : waiting) {
                socket.close();
            }
        }
    }

    private static void fill(ServerSocket port, List<Socket> waiting) throws IOException {
        for (int i = 0; i < 10; i++) {
            Socket socket = new Socket();
            waiting.add(socket);
            try {
                socket.connect(port.getLocalSocketAddress(), 200);
            } catch (SocketTimeoutException isFull) {
                return;
            }
        }
        throw new IllegalStateException("this system accepts more connections than the port allows");
    }
}
