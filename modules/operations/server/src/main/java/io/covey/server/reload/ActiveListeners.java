package io.covey.server.reload;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.ListenerKeys;
import io.covey.observability.BrokerMetrics;
import io.covey.reload.PreparedChange;
import io.covey.server.settings.ListenerCertificates;
import io.covey.server.settings.ServerSettings;
import io.covey.wire.ListenerFailure;
import io.covey.wire.MqttListeners;
import io.covey.wire.settings.ListenerSettings;
import io.vertx.core.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the listeners that a reload adds, and closes those that it removes. Thread-safe. */
public final class ActiveListeners {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.Reload");
    private static final int TIMEOUT_SECONDS = 30;

    private final BrokerMetrics metrics;
    private volatile ServerSettings settings;
    private volatile String openError = "";
    private @Nullable Serving serving;

    /** The listeners of the current incarnation, and the function that adds one to them. */
    private record Serving(MqttListeners open, Function<ListenerSettings, Future<Void>> add) {}

    public ActiveListeners(ServerSettings started, BrokerMetrics metrics) {
        this.settings = started;
        this.metrics = metrics;
        ListenerCertificates.registerMetrics(started.listeners(), metrics);
    }

    /** Returns the settings of the startup, with the active listeners and the configuration that they were read from. */
    public ServerSettings settings() {
        return settings;
    }

    /**
     * Takes over the listeners of a new incarnation, and catches up with a reload since it read their settings. Blocks.
     *
     * @param opened the listeners that it has opened
     */
    public synchronized void serve(
            List<ListenerSettings> opened, MqttListeners open, Function<ListenerSettings, Future<Void>> add) {
        serving = new Serving(open, add);
        without(opened, settings.listeners()).forEach(this::close);
        without(settings.listeners(), opened).forEach(this::open);
    }

    /** Lets a reload only record its listeners, until the next {@link #serve}. */
    public synchronized void suspend() {
        serving = null;
    }

    /**
     * Validates the listeners, or throws a {@link ConfigurationException}. Blocks.
     *
     * @param authentication applies after the removed listeners have closed and before the new ones open, so that no
     *     client meets the policy of another listener
     */
    public PreparedChange prepare(Configuration now, PreparedChange authentication) {
        ServerSettings before = settings;
        if (openError.isEmpty()
                && now.section("listeners.").equals(before.configuration().section("listeners."))
                && now.section("auth.").equals(before.configuration().section("auth."))) {
            return () -> {
                authentication.apply();
                use(before.withListeners(now, before.listeners()));
            };
        }
        ServerSettings next = before.withListenersOf(now);
        List<ListenerSettings> removed = without(before.listeners(), next.listeners());
        List<ListenerSettings> added = without(next.listeners(), before.listeners());
        added.stream()
                .filter(each -> removed.stream().noneMatch(gone -> gone.port() == each.port()))
                .forEach(each -> requireFreePort(each, now));
        Runnable adjust = next.prepareOpenListeners();
        return () -> {
            adjust.run();
            change(next, removed, added, authentication);
        };
    }

    private synchronized void use(ServerSettings next) {
        settings = next;
    }

    private static List<ListenerSettings> without(List<ListenerSettings> all, List<ListenerSettings> others) {
        return all.stream().filter(each -> !others.contains(each)).toList();
    }

    /** Binds the port for a moment, because the listener itself must not open before its authentication applies. */
    private static void requireFreePort(ListenerSettings listener, Configuration now) {
        for (String host : listener.socket() == null ? listener.hosts() : List.<String>of()) {
            try (ServerSocket probe = new ServerSocket()) {
                probe.bind(new InetSocketAddress(host, listener.port()));
            } catch (IOException failure) {
                if (!ListenerFailure.isAddressMissing(failure)) { // the listener waits for such an address
                    throw now.notAllowed(
                            ListenerKeys.PORT.named(listener.name()),
                            Integer.toString(listener.port()),
                            "a port that can be opened on " + host + ": " + ListenerFailure.reason(failure));
                }
            }
        }
    }

    private synchronized void change(
            ServerSettings next,
            List<ListenerSettings> removed,
            List<ListenerSettings> added,
            PreparedChange authentication) {
        openError = "";
        removed.forEach(this::close);
        removed.forEach(each -> metrics.removeCertificate(each.name()));
        authentication.apply();
        settings = next;
        ListenerCertificates.registerMetrics(added, metrics);
        added.forEach(this::open);
    }

    private void close(ListenerSettings listener) {
        if (serving != null) {
            try {
                await(serving.open.remove(listener.name()));
                LOG.info("listener closed; name={}", listener.name());
            } catch (CompletionException failure) {
                LOG.warn("a removed listener did not close cleanly; name={}", listener.name(), failure.getCause());
            }
        }
    }

    private void open(ListenerSettings listener) {
        if (serving == null) {
            return;
        }
        try {
            await(serving.add.apply(listener));
            if (serving.open.has(listener.name())) { // otherwise the node is stopping
                LOG.info("listener open; name={} port={}", listener.name(), serving.open.port(listener.name()));
            }
        } catch (CompletionException failure) {
            openError = failure.getCause() instanceof ListenerFailure known
                    ? String.valueOf(known.getMessage())
                    : "listeners." + listener.name() + ": cannot be opened: " + failure.getCause();
            LOG.error("{}; the next reload retries", openError);
            metrics.removeCertificate(listener.name());
            use(settings.withListeners(settings.configuration(), without(settings.listeners(), List.of(listener))));
        }
    }

    private static void await(Future<Void> future) {
        future.toCompletionStage()
                .toCompletableFuture()
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    /** Throws a {@link ConfigurationException} if a new listener did not open. */
    public void requireOpen() {
        String error = openError;
        if (!error.isEmpty()) {
            throw new ConfigurationException(error);
        }
    }

    /** Returns the names of the configured listeners that did not open. */
    public List<String> failed() {
        ServerSettings now = settings;
        return now.configuration().listeners().stream()
                .map(Configuration.Listener::name)
                .filter(name -> !openError.isEmpty()
                        && now.listeners().stream()
                                .noneMatch(open -> open.name().equals(name)))
                .toList();
    }
}
