package io.covey.server;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells systemd how far this node is, where a unit with {@code Type=notify} started it. systemd listens on a socket for datagrams, which Java cannot write to,
 * but a program of systemd's can.
 */
final class SystemdNotifier {
    private static final Logger LOG = LoggerFactory.getLogger(SystemdNotifier.class);

    /** What a stop takes at most after a drain. */
    private static final int STOP_SECONDS = 40;

    private final boolean isWanted;
    private final String program;

    SystemdNotifier(Map<String, String> environment) {
        this(environment, "systemd-notify");
    }

    SystemdNotifier(Map<String, String> environment, String program) {
        this.isWanted = environment.containsKey("NOTIFY_SOCKET");
        this.program = program;
    }

    /** Ends the wait of {@code systemctl start}. The text stands in {@code systemctl status} until the next notice. */
    void ready(String status) {
        tell("--ready", "--status=" + status);
    }

    /** Asks for the time that a drain takes before the stop: the unit does not know how long the operator allows for it. */
    void drains(int secondsMax) {
        long micros = TimeUnit.SECONDS.toMicros((long) secondsMax + STOP_SECONDS);
        tell("--status=hands its sessions over before it stops", "EXTEND_TIMEOUT_USEC=" + micros);
    }

    private void tell(String... words) {
        if (!isWanted) {
            return;
        }
        List<String> command = new ArrayList<>(List.of(program));
        command.addAll(List.of(words));
        try {
            new ProcessBuilder(command).inheritIO().start();
        } catch (IOException missing) {
            LOG.warn("systemd waits in vain for a notice of this node: {}", missing.getMessage());
        }
    }
}
