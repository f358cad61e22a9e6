package io.covey.server;

import io.covey.config.Configuration;
import io.covey.config.NodeKeys;
import java.io.IOException;
import java.time.Duration;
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

    private static final Duration DEFAULT_GRACE = Duration.ofMinutes(15);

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

    /** Returns the grace period. Under systemd it is long by default, because the node can extend the unit's timeout. */
    Duration gracePeriod(Configuration configuration) {
        return enabled && !configuration.isSet(NodeKeys.STOP_TIMEOUT)
                ? DEFAULT_GRACE
                : configuration.get(NodeKeys.STOP_TIMEOUT);
    }

    /** Extends systemd's stop timeout to cover the drain timeout and the grace period, which the unit file does not know. */
    void extendStopTimeout(int drainSeconds, Duration grace) {
        long seconds = Math.max((long) drainSeconds + STOP_SECONDS, grace.toSeconds());
        send("--status=stopping", "EXTEND_TIMEOUT_USEC=" + TimeUnit.SECONDS.toMicros(seconds));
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
