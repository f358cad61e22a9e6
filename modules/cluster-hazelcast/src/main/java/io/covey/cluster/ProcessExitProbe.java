package io.covey.cluster;

import com.hazelcast.cluster.Member;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether the process of a member that left has ended. A member that was only cut off serves its clients until its lease is over, and the others wait for
 * that. An ended process serves nobody: its operating system closes its connections, and refuses new ones at its port.
 *
 * <p>Called on the cluster's thread.
 */
final class ProcessExitProbe {
    /** A refusal comes at once. Java cannot tell a later one from the silence of a machine that is out of reach. */
    private static final long ANSWER_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger(ProcessExitProbe.class);

    private final LongConsumer ended;
    private final Map<Long, Asked> asked = new HashMap<>();

    private record Asked(TcpProbe question, long atNanos) {}

    /** @param ended takes each incarnation whose process has ended */
    ProcessExitProbe(LongConsumer ended) {
        this.ended = ended;
    }

    /** A member left; this was the incarnation of its node. */
    void left(Member member, long incarnation) {
        try {
            Asked before =
                    asked.put(incarnation, new Asked(new TcpProbe(member.getSocketAddress()), System.nanoTime()));
            if (before != null) {
                before.question.close();
            }
        } catch (IOException | RuntimeException cannotAsk) {
            LOG.debug("a member that left cannot be asked; member={}", member.getAddress(), cannotAsk);
        }
        look();
    }

    /** To be called several times a second. */
    void look() {
        asked.entrySet().removeIf(entry -> {
            Asked one = entry.getValue();
            TcpProbe.Answer answer = one.question.answer();
            boolean inTime = System.nanoTime() - one.atNanos <= ANSWER_NANOS_MAX;
            if (answer == TcpProbe.Answer.NONE && inTime) {
                return false;
            }
            one.question.close();
            if (answer == TcpProbe.Answer.REFUSED && inTime) {
                ended.accept(entry.getKey());
            }
            return true;
        });
    }
}
