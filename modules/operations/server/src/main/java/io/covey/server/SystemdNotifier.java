package io.covey.server;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the node's state to systemd when it runs in a unit with {@code Type=notify}. Calls {@code systemd-notify},
 * because Java cannot write to Unix datagram sockets.
 */
final class SystemdNotifier {
    private static final Logger LOG = LoggerFactory.getLogger(SystemdNotifier.class);

    /** The maximum duration of the shutdown that follows a drain. */
    private static final int STOP_SECONDS = 40;

    private final boolean enabled;
    private final String program;

    SystemdNotifier(Map<String, String> environment) {
        this(environment, "systemd-notify");
    }

    SystemdNotifier(Map<String, String> environment, String program) {
        this.enabled = environment.containsKey("NOTIFY_SOCKET");
        this.program = program;
    }

    /**
     * Reports readiness, which lets {@code systemctl start} return. {@code systemctl status} shows the text until the
     * next notification.
     */
    void ready(String status) {
        send("--ready", "--status=" + status);
    }

    /** Extends systemd's stop timeout by the drain timeout, which the unit file does not know. */
    void extendStopTimeout(int secondsMax) {
        long micros = TimeUnit.SECONDS.toMicros((long) secondsMax + STOP_SECONDS);
        send("--status=draining before shutdown", "EXTEND_TIMEOUT_USEC=" + micros);
    }

    private void send(String... words) {
        if (!enabled) {
            return;
        }
        List<String> command = new ArrayList<>(List.of(program));
        command.addAll(List.of(words));
        try {
            new ProcessBuilder(command).inheritIO().start();
        } catch (IOException missing) {
            LOG.warn("cannot notify systemd; reason={}; check that systemd-notify is installed", missing.getMessage());
        }
    }
}
