package io.covey.server;

import ch.qos.logback.classic.LoggerContext;
import com.sun.management.HotSpotDiagnosticMXBean;
import io.covey.access.AccessRules;
import io.covey.broker.Node;
import io.covey.config.ClusterKeys;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.ListenerKeys;
import io.covey.config.MemoryLimits;
import io.covey.config.NodeKeys;
import io.covey.config.StorageKeys;
import io.covey.control.EventLoop;
import io.covey.local.BucketMemoryTracker;
import io.covey.observability.BrokerMetrics;
import io.covey.observability.BuildInfo;
import io.covey.pluginhost.Plugins;
import io.covey.reload.PreparedChange;
import io.covey.server.backend.Backend;
import io.covey.server.backend.ClusterBackend;
import io.covey.server.backend.LocalBackend;
import io.covey.server.kubernetes.ScaleWatch;
import io.covey.server.kubernetes.StatefulSet;
import io.covey.server.management.RecentLog;
import io.covey.server.reload.ConfigSource;
import io.covey.server.reload.NextStartCheck;
import io.covey.server.reload.Reload;
import io.covey.server.settings.MemoryLayout;
import io.covey.server.settings.ServerSettings;
import io.covey.wire.MqttListeners;
import io.covey.wire.channel.ConnectionAcceptor;
import io.covey.wire.settings.ListenerSettings;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a node as a dedicated process, for {@code covey start}. The process exits when the node stops. */
public final class ServerProcess {
    private static final Logger LOG = LoggerFactory.getLogger(CoveyServer.class);
    /** A full collection of a heap up to this size pauses clients for some tens of milliseconds. */
    private static final long TRIMMED_HEAP_BYTES_MAX = 96 << 20;

    private static final long TRIM_DELAY_SECONDS = 2;
    private static final String FREE_PERCENT_MIN = "MinHeapFreeRatio";
    private static final String FREE_PERCENT_MAX = "MaxHeapFreeRatio";

    private static final int HALTED = 70;
    private static final int UNCLEAN_EXIT = 1;

    private final LogOutput logOutput;
    private final ServerSettings settings;
    private final @Nullable StatefulSet statefulSet;
    private final CoveyServer server;
    private final AtomicBoolean stopRequested = new AtomicBoolean();
    private volatile @Nullable ScaleWatch scaleWatch;
    private final SystemdNotifier systemd = new SystemdNotifier(System.getenv());

    /**
     * Creates the node without starting it.
     *
     * @throws io.covey.config.ConfigurationException if the configuration is invalid
     */
    public ServerProcess(Configuration configuration) {
        this.logOutput = LogOutput.open(configuration, (LoggerContext) LoggerFactory.getILoggerFactory());
        LogOutput.includeJavaLogging();
        RecentLog.install((LoggerContext) LoggerFactory.getILoggerFactory());
        configuration.warnings().forEach(LOG::warn);
        MemoryLimits.warning(configuration).ifPresent(LOG::warn);
        NativeLibraries.chooseDirectory(Path.of(configuration.get(StorageKeys.DIRECTORY)));
        this.settings = ServerSettings.of(configuration);
        this.statefulSet = StatefulSet.of(configuration);
        this.server = new CoveyServer(settings, new ProcessEnvironment());
    }

    /**
     * Validates a configuration and the files it names, without starting a node.
     *
     * @param startPlugins whether to start and stop the plugins, which may have side effects
     * @return the warnings about sinks, plugins and limits
     * @throws io.covey.config.ConfigurationException for the first error
     */
    public static List<String> check(Configuration configuration, boolean startPlugins) {
        ServerSettings settings = ServerSettings.of(configuration);
        try (Plugins plugins = settings.plugins()) {
            settings.auth().check();
            settings.management().check(configuration);
            AccessRules.check(configuration);
            LogOutput.check(configuration);
            StatefulSet.of(configuration);
            if (startPlugins) {
                plugins.start(LOG::info);
            }
            List<String> warnings = new ArrayList<>(plugins.warnings());
            MemoryLimits.warning(configuration).ifPresent(warnings::add);
            settings.sinks().forEach(sink -> warnings.addAll(sink.warnings()));
            return warnings;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while the plugins started", e);
        }
    }

    /**
     * Enables hot reload and runtime overrides, and applies the configured log level. Call it before {@link #run}.
     *
     * @param file the configuration file, or null for none
     * @param loader loads the configuration from a file, with the given overrides on top
     * @return the handler for SIGHUP
     */
    public Runnable enableReload(
            Supplier<@Nullable Path> file, BiFunction<@Nullable Path, Map<String, String>, Configuration> loader) {
        Reload reload = new Reload(
                overrides -> loader.apply(file.get(), overrides), server.reloadable(), settings.configuration());
        Runnable update = followSource(file.get(), path -> check(loader.apply(path, Map.of()), false), reload);
        server.useRunningSettings(reload);
        server.useNextStartCheck(new NextStartCheck(
                () -> {
                    update.run();
                    reload.pollFiles();
                    return loader.apply(file.get(), Map.of());
                },
                configuration -> {
                    check(configuration, false);
                    server.checkRejoin(configuration);
                },
                settings.configuration()));
        return () -> {
            logOutput.reopen();
            reload.run();
        };
    }

    private Runnable followSource(@Nullable Path file, Consumer<Path> check, Reload reload) {
        String source = settings.configuration().text(NodeKeys.CONFIG_SOURCE);
        if (source.isEmpty()) {
            return () -> {};
        }
        if (file == null) {
            throw new ConfigurationException(NodeKeys.CONFIG_SOURCE + ": '" + source + "' (from "
                    + settings.configuration().source(NodeKeys.CONFIG_SOURCE)
                    + ") is not allowed without a configuration file to update; add --config FILE");
        }
        return new ConfigSource(Path.of(source), file, check, reload::reload)::update;
    }

    /** Returns whether the node has been ready for clients at least once. */
    public boolean hasStarted() {
        return server.health().hasStarted();
    }

    /** Stops the node and waits for it, without exiting the process. */
    public void stop() {
        server.stop();
    }

    /** Runs the node until {@link #shutDown}. Throws if the node fails to start or cannot continue. */
    public void run() {
        server.findings()
                .watchLog(TimeLimitedAppender.install((LoggerContext) LoggerFactory.getILoggerFactory())::isBlocked);
        Thread.setDefaultUncaughtExceptionHandler(server.findings()::threadDied);
        LOG.info(
                "starting; version={} commit={} node={} pid={} java={} cpus={} heapMaxMiB={}",
                BuildInfo.running().version(),
                BuildInfo.running().commit(),
                settings.nodeName(),
                ProcessHandle.current().pid(),
                Runtime.version(),
                Runtime.getRuntime().availableProcessors(),
                Runtime.getRuntime().maxMemory() >> 20);
        LOG.info("limits; {}", settings.limits());
        if (settings.configuration().get(NodeKeys.DRILL)) {
            LOG.warn("restore drill: sinks are paused, and sources, bridges and online backups are disabled");
        }
        MemoryLayout memory = MemoryLayout.of(settings);
        LOG.info("memory; {}", memory.describe());
        if (!memory.warning().isEmpty()) {
            LOG.warn("{}", memory.warning());
        }
        ScaleWatch watch = scaleWatch;
        if (watch != null) {
            watch.start();
        }
        server.run();
    }

    /**
     * Starts a graceful shutdown, after a drain if {@code cluster.drain-on-stop} is set. A second call aborts the
     * drain, and leaves the stop at most 30 s.
     */
    public void stopBecause(String cause) {
        LOG.info("received {}, shutting down", cause);
        int drainSeconds = settings.configuration().seconds(ClusterKeys.DRAIN_ON_STOP);
        Duration grace = systemd.gracePeriod(settings.configuration());
        server.signal(grace);
        if (!stopRequested.getAndSet(true)) {
            systemd.extendStopTimeout(drainSeconds, grace);
            try {
                prepareShutdown(drainSeconds);
            } catch (InterruptedException sooner) {
                Thread.currentThread().interrupt();
            }
        }
        System.exit(0); // runs the shutdown hook, which calls shutDown
    }

    private void prepareShutdown(int drainSeconds) throws InterruptedException {
        if (drainSeconds == 0) {
            return;
        }
        ScaleWatch watch = scaleWatch;
        boolean isPrepared =
                watch != null && watch.prepareShutdown(server.drain(), server.health()::isLeased, drainSeconds);
        if (!isPrepared && server.health().isLeased()) {
            new ShutdownDrain(server.drain()).run(drainSeconds);
        }
    }

    /** Stops the node and exits with status 0, or 1 on timeout or failure. Runs in the JVM's shutdown hook. */
    public void shutDown() {
        boolean inTime = server.stop();
        if (!server.hasFailed()) {
            // After a signal the JVM would exit with 128 plus the signal number, but a graceful stop should return 0.
            Runtime.getRuntime().halt(inTime || !server.health().hasListened() ? 0 : UNCLEAN_EXIT);
        } else if (stopRequested.get()) {
            Runtime.getRuntime().halt(UNCLEAN_EXIT); // the exit in progress has status 0
        }
    }

    /** Returns the garbage of the startup to the system. An idle node would keep it for five minutes. */
    private static void trimHeap() {
        HotSpotDiagnosticMXBean vm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        if (vm == null || Runtime.getRuntime().totalMemory() > TRIMMED_HEAP_BYTES_MAX) {
            return;
        }
        String min = vm.getVMOption(FREE_PERCENT_MIN).getValue();
        String max = vm.getVMOption(FREE_PERCENT_MAX).getValue();
        vm.setVMOption(FREE_PERCENT_MIN, "0");
        vm.setVMOption(FREE_PERCENT_MAX, "25");
        System.gc();
        vm.setVMOption(FREE_PERCENT_MAX, max);
        vm.setVMOption(FREE_PERCENT_MIN, min);
    }

    private final class ProcessEnvironment implements Environment {
        private boolean wasReady;

        @Override
        public Backend backend(ServerSettings settings, BucketMemoryTracker load, BrokerMetrics metrics) {
            metrics.logConnections(settings.configuration().get(NodeKeys.LOG_CONNECTIONS));
            return settings.cluster() == null
                    ? new LocalBackend(
                            settings, load, metrics, LocalBackend.emptyBuckets(settings), false, (reason, cause) -> {
                                LOG.error("fatal error, halting the node; reason={}", reason, cause);
                                Runtime.getRuntime().halt(HALTED);
                            })
                    : watched(new ClusterBackend(settings, settings.cluster(), load, metrics), metrics);
        }

        private Backend watched(ClusterBackend backend, BrokerMetrics metrics) {
            if (statefulSet != null) {
                ScaleWatch watch = new ScaleWatch(statefulSet, settings.nodeName(), backend::joined);
                metrics.addScaling(watch::agreedNodes, watch::wantedNodes);
                scaleWatch = watch;
            }
            return backend;
        }

        @Override
        public boolean hasManagementPort() {
            return true;
        }

        @Override
        public ConnectionAcceptor acceptor(Node incarnation, List<EventLoop> loops) {
            return incarnation::connect;
        }

        @Override
        public void waitingForCluster() {
            systemd.ready("waiting for other nodes");
        }

        @Override
        public void listening(ServerSettings settings, MqttListeners open) {
            for (ListenerSettings listener : settings.listeners()) {
                for (String host : openHosts(listener, open)) {
                    LOG.info(
                            "listener open; name={} type={} host={} port={}",
                            listener.name(),
                            settings.configuration().get(ListenerKeys.TYPE.named(listener.name())),
                            host,
                            open.port(listener.name()));
                }
            }
        }

        private static List<String> openHosts(ListenerSettings listener, MqttListeners open) {
            Set<String> missing = open.missingAddresses().keySet();
            return listener.hosts().stream()
                    .filter(host -> open.has(listener.name())) // a reload may be adding or removing it
                    .filter(host -> !missing.contains(listener.name() + "=" + host + ":" + open.port(listener.name())))
                    .toList();
        }

        @Override
        public void ready(ServerSettings settings, MqttListeners open, String management, long millis) {
            CompletableFuture.delayedExecutor(TRIM_DELAY_SECONDS, TimeUnit.SECONDS)
                    .execute(ServerProcess::trimHeap);
            List<String> addresses = new ArrayList<>();
            Set<String> missing = open.missingAddresses().keySet();
            for (ListenerSettings listener : settings.listeners()) {
                List<String> hosts = openHosts(listener, open);
                if (!hosts.isEmpty()) {
                    addresses.add(listener.name() + "=" + hosts.get(0) + ":" + open.port(listener.name()));
                }
            }
            if (!wasReady) {
                wasReady = true;
                // Scripts read this line. It has one address per port, so that it is the same with and without IPv6.
                System.out.println("covey ready node=" + settings.nodeName() + " " + String.join(" ", addresses)
                        + " management=" + management + " after " + millis + " ms");
            }
            LOG.info("ready; node={} afterMillis={}", settings.nodeName(), millis);
            systemd.ready(missing.isEmpty() ? "serving clients" : "started without the addresses " + missing);
        }

        @Override
        public PreparedChange prepareLog(Configuration now) {
            return logOutput.prepare(now);
        }

        @Override
        public void logProgress(String line) {
            LOG.info(line);
        }
    }
}
