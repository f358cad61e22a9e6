package io.covey.observability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.sun.management.UnixOperatingSystemMXBean;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OpenFilesTest {
    private static final int SOCKETS = 100;

    @Test
    void theGaugesAgreeWithJavasOwnCount() throws IOException {
        UnixOperatingSystemMXBean unix = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        MeterRegistry registry = new SimpleMeterRegistry();
        OpenFiles.bindTo(registry);
        List<SocketChannel> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < SOCKETS; i++) {
                sockets.add(SocketChannel.open());
            }

            // Other threads of the JVM open and close a few files at any time.
            assertThat(registry.get("process.files.open").gauge().value())
                    .isGreaterThan(SOCKETS)
                    .isCloseTo((double) unix.getOpenFileDescriptorCount(), within(SOCKETS / 4.0));
            assertThat(registry.get("process.files.max").gauge().value())
                    .isEqualTo((double) unix.getMaxFileDescriptorCount());
        } finally {
            for (SocketChannel socket : sockets) {
                socket.close();
            }
        }
    }
}
