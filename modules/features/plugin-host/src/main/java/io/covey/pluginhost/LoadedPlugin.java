package io.covey.pluginhost;

import io.covey.auth.provider.AuthProvider;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import io.covey.config.PluginKeys;
import io.covey.config.TargetKeys;
import io.covey.observability.Meters;
import io.covey.observability.Metric;
import io.covey.plugin.Plugin;
import io.covey.plugin.SinkFactory;
import io.covey.targets.Reasons;
import io.covey.targets.TargetFactory;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The lifecycle of one plugin. Each step runs on a thread of the plugin, with a deadline. */
final class LoadedPlugin {
    private static final Logger LOG = LoggerFactory.getLogger(LoadedPlugin.class);
    private static final int THREADS = 4;
    private static final int WAITING_MAX = 1_024;
    private static final int CLOSE_SINKS_MILLIS = 1_000;
    private static final int STOP_MILLIS = 2_000;

    final HostContext context;

    private final Configuration configuration;
    private final PluginRuntime runtime;
    private final @Nullable PluginDirectory directory;
    private final CallPool lifecycle;
    private final Set<PluginTarget> targets = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Plugin plugin;
    private volatile String version = "";
    private volatile boolean startCalled;
    private volatile boolean running;

    /** @param supplied the instance from an embedding program, or null to load one from the configured directory */
    LoadedPlugin(Configuration configuration, String name, String nodeName, Meters meters, @Nullable Plugin supplied) {
        this.configuration = configuration;
        this.plugin = supplied;
        if (supplied == null) {
            this.directory = PluginDirectory.open(configuration, name);
            this.runtime = new PluginRuntime(name, directory.loader(), meters);
        } else {
            Key<String> key = PluginKeys.DIRECTORY.named(name);
            if (!configuration.get(key).isEmpty()) {
                throw configuration.notAllowed(
                        key, configuration.get(key), "no directory, because an instance is supplied");
            }
            this.directory = null;
            this.runtime = new PluginRuntime(name, supplied.getClass().getClassLoader(), meters);
        }
        this.lifecycle = new CallPool(runtime, "lifecycle", "", THREADS, WAITING_MAX);
        this.context = new HostContext(runtime, configuration, nodeName);
    }

    private Plugin plugin() {
        return Objects.requireNonNull(plugin, "the plugin is not configured");
    }

    void configure() {
        version = await(origin() + " cannot be loaded", () -> {
            if (directory != null) {
                plugin = directory.instantiate(configuration, runtime.name);
            }
            plugin().configure(context);
            context.seal();
            return Reasons.line(String.valueOf(plugin().version()));
        });
        runtime.meters.counter(Metric.PLUGIN_INFO, runtime.name, version).increment();
        if (!context.functions.isEmpty()) {
            var unused = runtime.timer.scheduleWithFixedDelay(
                    () -> context.functions
                            .values()
                            .forEach(function -> function.body().tick()),
                    GuardedFunction.TICK_MILLIS,
                    GuardedFunction.TICK_MILLIS,
                    TimeUnit.MILLISECONDS);
        }
    }

    void start() throws InterruptedException {
        startCalled = true;
        context.publisher.open();
        running = awaitInterruptibly(origin() + " cannot start", () -> {
            plugin().start();
            return true;
        });
    }

    private String origin() {
        return "plugins." + runtime.name + " (from " + configuration.source(PluginKeys.DIRECTORY.named(runtime.name))
                + ")";
    }

    /** Runs plugin code, and turns its failure into a configuration error that starts with the given text. */
    private <T> T awaitInterruptibly(String problem, Callable<T> code) throws InterruptedException {
        Callable<Supplier<T>> outcome = () -> {
            try {
                T value = code.call();
                return () -> value;
            } catch (ConfigurationException invalid) { // not a fault of the plugin, so neither counted nor logged
                return () -> {
                    throw invalid;
                };
            }
        };
        try {
            return lifecycle
                    .call(configuration.millis(PluginKeys.START_TIMEOUT.named(runtime.name)), outcome)
                    .get()
                    .get();
        } catch (ExecutionException failed) {
            Throwable failure = Objects.requireNonNull(failed.getCause());
            throw new ConfigurationException(problem + ": the plugin " + failure.getMessage()
                    + (CallFailure.thrown(failure, runtime.secrets).isMissingClass()
                            ? "; copy the jar with that class into the plugin's directory"
                            : ""));
        }
    }

    private <T> T await(String problem, Callable<T> code) {
        try {
            return awaitInterruptibly(problem, code);
        } catch (InterruptedException shutdown) {
            Thread.currentThread().interrupt();
            throw new ConfigurationException(problem + ": interrupted while waiting for the plugin");
        }
    }

    /** Validates a sink by creating an instance that is never opened. */
    TargetFactory readSink(SinkFactory factory, Configuration now, String sink) {
        String problem =
                "sinks." + sink + " (from " + now.source(TargetKeys.PLUGIN.named(sink)) + ") cannot be created";
        Callable<PluginTarget> create = () -> new PluginTarget(runtime, now, sink, factory);
        await(problem, create);
        return () -> {
            if (!running) {
                throw new ConfigurationException(problem + ": the plugin is not running; retry when the node is ready");
            }
            PluginTarget target = await(problem, create);
            targets.add(target);
            var unused = target.closed().thenRun(() -> targets.remove(target));
            return target;
        };
    }

    boolean haveJarsChanged() {
        return directory != null && directory.hasChanged();
    }

    Plugins.Description describe() {
        return new Plugins.Description(
                runtime.name,
                version,
                directory == null ? "" : directory.checksum(),
                context.authProvider() != null,
                List.copyOf(context.sinkTypes.keySet()),
                List.copyOf(context.functions.keySet()));
    }

    /** Closes the sinks, stops the plugin and releases its threads and jars. The future does not fail. */
    CompletableFuture<Boolean> stop() {
        running = false;
        context.publisher.close();
        AuthProvider authenticator = context.authProvider();
        if (authenticator != null) {
            authenticator.close();
        }
        return closeSinks()
                .thenCompose(closed -> startCalled
                        ? lifecycle.call(STOP_MILLIS, () -> {
                            plugin().stop();
                            return closed;
                        })
                        : CompletableFuture.completedFuture(closed))
                .handle((clean, failure) -> {
                    release();
                    return failure == null && clean;
                });
    }

    private CompletableFuture<Boolean> closeSinks() {
        targets.forEach(PluginTarget::close);
        CompletableFuture<Boolean> closed = CompletableFuture.allOf(
                        targets.stream().map(PluginTarget::closed).toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> true);
        Future<?> deadline =
                runtime.timer.schedule(() -> closed.complete(false), CLOSE_SINKS_MILLIS, TimeUnit.MILLISECONDS);
        return closed.whenComplete((inTime, never) -> deadline.cancel(false));
    }

    private void release() {
        lifecycle.close();
        runtime.timer.shutdown();
        try {
            if (directory != null) {
                directory.loader().close();
            }
        } catch (IOException failure) {
            LOG.warn("cannot close the jars of a plugin; plugin={}", runtime.name, failure);
        }
    }
}
