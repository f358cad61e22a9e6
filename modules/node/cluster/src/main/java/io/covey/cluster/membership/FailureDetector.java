package io.covey.cluster.membership;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import io.covey.cluster.ClusterSettings;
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
 * Detects members that fail without leaving. Polls four times a second, and much more often while a TCP probe is
 * pending or just after a connection to a member closed. Runs on the cluster thread.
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
    private final List<Runnable> polls;
    private long alertNanos = System.nanoTime() - ALERT_NANOS;
    private @Nullable ScheduledFuture<?> next;

    /** @param processEnded receives each departed incarnation whose process has exited */
    FailureDetector(
            HazelcastInstance hazelcast,
            ClusterSettings.Timing timing,
            ScheduledExecutorService thread,
            LongConsumer processEnded) {
        this.hazelcast = hazelcast;
        this.thread = thread;
        this.ended = new ProcessExitProbe(processEnded);
        this.unreachable = new UnreachableMembers(hazelcast, timing);
        this.polls = List.of(new LeaderFailover(hazelcast)::poll, unreachable::poll, ended::poll);
    }

    /** @param unlessStopped runs a task on the cluster thread, unless that has stopped */
    void start(Executor unlessStopped) {
        GridMember.of(hazelcast).onDisconnect(() -> unlessStopped.execute(this::alert));
        unlessStopped.execute(this::poll);
    }

    /** Starts checking whether the process of a departed member has exited. */
    void left(Member member, long incarnation) {
        ended.left(member, incarnation);
        alert();
    }

    /**
     * Returns whether a departed member may still serve clients, because it became unreachable and its lease has not
     * expired.
     */
    boolean mayServe(UUID member) {
        return unreachable.mayServe(member);
    }

    private void alert() {
        alertNanos = System.nanoTime();
        poll();
    }

    private void poll() {
        if (next != null) {
            next.cancel(false);
        }
        polls.forEach(HazelcastMembership::runLoggingFailure);
        boolean isAlert = unreachable.isProbePending() || System.nanoTime() - alertNanos < ALERT_NANOS;
        long pauseMillis = isAlert ? ALERT_PAUSE_MILLIS : PAUSE_MILLIS;
        HazelcastMembership.runLoggingFailure(
                () -> next = thread.schedule(this::poll, pauseMillis, TimeUnit.MILLISECONDS));
    }
}
