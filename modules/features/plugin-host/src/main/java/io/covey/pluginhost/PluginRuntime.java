package io.covey.pluginhost;

import io.covey.observability.Meters;
import io.covey.observability.Metric;
import io.covey.redaction.SecretMask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** What all calls of one plugin share: its class loader, timer and metrics.  Thread-safe. */
final class PluginRuntime {
    private static final int IDLE_SECONDS = 30;

    final String name;
    final ClassLoader loader;
    final Meters meters;
    final LongAdder stuckCalls;
    /** The secrets that the plugin has read from its options and from those of its sinks. */
    final SecretMask secrets = new SecretMask();

    /** Enforces the deadlines, so it never runs plugin code. */
    final ScheduledThreadPoolExecutor timer;

    PluginRuntime(String name, ClassLoader loader, Meters meters) {
        this.name = name;
        this.loader = loader;
        this.meters = meters;
        this.stuckCalls = meters.counter(Metric.PLUGIN_STUCK_CALLS, name);
        this.timer = new ScheduledThreadPoolExecutor(1, threads("timer", PluginRuntime.class.getClassLoader()));
        timer.setRemoveOnCancelPolicy(true);
    }

    /** Creates threads on demand, with the plugin's context class loader. */
    ThreadPoolExecutor pool(String purpose, int threads, int waitingMax) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads,
                threads,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(waitingMax),
                threads(purpose, loader));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    private ThreadFactory threads(String purpose, ClassLoader context) {
        return task -> {
            Thread thread = new Thread(task, "covey-plugin-" + name + "-" + purpose);
            thread.setDaemon(true);
            thread.setContextClassLoader(context);
            return thread;
        };
    }
}
