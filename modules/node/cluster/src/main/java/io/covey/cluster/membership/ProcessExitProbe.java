package io.covey.cluster.membership;

import com.hazelcast.cluster.Member;
import io.covey.cluster.MemberNames;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects whether the process of a departed member has exited. An isolated member serves clients until its lease
 * expires, so the others must wait for that. They need not wait if the process has exited, which shows as a refused
 * connection to its port.
 *
 * <p>Runs on the cluster thread.
 */
final class ProcessExitProbe {
    /** A refusal arrives immediately. Java cannot distinguish a later one from a timeout on an unreachable host. */
    private static final long ANSWER_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.ProcessExitProbe");

    private final LongConsumer ended;
    private final Map<Long, PendingProbe> asked = new HashMap<>();

    private record PendingProbe(TcpProbe probe, long atNanos) {}

    /** @param ended receives each incarnation whose process has exited */
    ProcessExitProbe(LongConsumer ended) {
        this.ended = ended;
    }

    /** Starts a probe for a departed member. */
    void left(Member member, long incarnation) {
        try {
            PendingProbe before = asked.put(
                    incarnation, new PendingProbe(new TcpProbe(member.getSocketAddress()), System.nanoTime()));
            if (before != null) {
                before.probe.close();
            }
        } catch (IOException | RuntimeException cannotAsk) {
            LOG.debug("cannot probe a departed node; node={}", MemberNames.of(member), cannotAsk);
        }
        poll();
    }

    /** Checks the pending probes. Call several times a second. */
    void poll() {
        asked.entrySet().removeIf(entry -> {
            PendingProbe one = entry.getValue();
            TcpProbe.ProbeResult answer = one.probe.answer();
            boolean inTime = System.nanoTime() - one.atNanos <= ANSWER_NANOS_MAX;
            if (answer == TcpProbe.ProbeResult.NONE && inTime) {
                return false;
            }
            one.probe.close();
            if (answer == TcpProbe.ProbeResult.REFUSED && inTime) {
                ended.accept(entry.getKey());
            }
            return true;
        });
    }
}
