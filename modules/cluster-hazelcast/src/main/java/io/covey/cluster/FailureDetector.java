package io.covey.cluster;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import io.covey.grid.GridMember;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Looks for members that are gone without a word: four times a second, and much more often while a machine is asked whether it is there, and for some seconds after a
 * connection to a member has ended. On the cluster's thread.
 */
final class FailureDetector {
    /** Less than {@link HostLiveness#PAUSE_MILLIS_MAX}. */
    private static final long PAUSE_MILLIS = 250;

    private static final long ALERT_PAUSE_MILLIS = 20;
    private static final long ALERT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final HazelcastInstance hazelcast;
    private final ScheduledExecutorService thread;
    private final ProcessExitProbe ended;
    private final UnreachableMembers unreachable;
    private final List<Runnable> looks;
    private long alertNanos = System.nanoTime() - ALERT_NANOS;
    private @Nullable ScheduledFuture<?> next;

    /** @param processEnded takes each incarnation that has left and whose process has ended */
    FailureDetector(
            HazelcastInstance hazelcast,
            ClusterSettings.Timing timing,
            ScheduledExecutorService thread,
            LongConsumer processEnded) {
        this.hazelcast = hazelcast;
        this.thread = thread;
        this.ended = new ProcessExitProbe(processEnded);
        this.unreachable = new UnreachableMembers(hazelcast, timing);
        this.looks = List.of(new LeaderFailover(hazelcast)::look, unreachable::look, ended::look);
    }

    /** @param unlessStopped runs a task on the cluster's thread while there is one */
    void start(Executor unlessStopped) {
        GridMember.of(hazelcast).whenDisconnected(() -> unlessStopped.execute(this::alert));
        unlessStopped.execute(this::look);
    }

    /** A member left; this was the incarnation of its node. */
    void left(Member member, long incarnation) {
        ended.left(member, incarnation);
        alert();
    }

    /** Whether a member that has left may still serve its clients, since it left without a word and its lease is not over yet. */
    boolean mayServe(UUID member) {
        return unreachable.mayServe(member);
    }

    private void alert() {
        alertNanos = System.nanoTime();
        look();
    }

    private void look() {
        if (next != null) {
            next.cancel(false);
        }
        looks.forEach(HazelcastMembership::untilNextTime);
        boolean isAlert = unreachable.isAsked() || System.nanoTime() - alertNanos < ALERT_NANOS;
        long pauseMillis = isAlert ? ALERT_PAUSE_MILLIS : PAUSE_MILLIS;
        HazelcastMembership.untilNextTime(() -> next = thread.schedule(this::look, pauseMillis, TimeUnit.MILLISECONDS));
    }
}
