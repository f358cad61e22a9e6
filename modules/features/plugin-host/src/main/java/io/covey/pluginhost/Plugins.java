package io.covey.pluginhost;

import io.covey.auth.provider.AuthProvider;
import io.covey.broker.Node;
import io.covey.config.AuthKeys;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.ListenerKeys;
import io.covey.config.PluginKeys;
import io.covey.control.EventLoop;
import io.covey.observability.Meters;
import io.covey.plugin.Plugin;
import io.covey.rules.expression.FunctionTable;
import io.covey.targets.SinkExtensions;
import io.covey.targets.TargetFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The plugins of one node, in the order of their names. Without plugins it has no thread. Thread-safe. */
public final class Plugins implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Plugins.class);

    private final Meters meters = new Meters();
    private final List<LoadedPlugin> plugins = new ArrayList<>();
    private final Map<String, AuthProvider> authenticators = new HashMap<>();
    private final Map<String, BiFunction<Configuration, String, TargetFactory>> sinkTypes = new HashMap<>();
    private final Map<String, String> pluginOfFunction = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final List<UnaryOperator<FunctionTable>> pluginFunctions = new ArrayList<>();
    private volatile FunctionTable functions = FunctionTable.BUILT_IN;

    /** The latest result of {@link #functionsOf}, and the settings and files that it was read from. */
    private FunctionTable latest = FunctionTable.BUILT_IN;

    private Map<String, String> latestInputs = Map.of();

    /**
     * A plugin and what it provides.
     *
     * @param checksum of its jars; empty for an instance from an embedding program
     */
    public record Description(
            String name,
            String version,
            String checksum,
            boolean authenticator,
            List<String> sinkTypes,
            List<String> functions) {}

    private Plugins() {}

    /**
     * Loads and configures the plugins without starting them. Blocks.
     *
     * @param supplied instances from an embedding program, by name; each needs a section in the configuration
     * @throws ConfigurationException if a plugin is missing, fails or times out, or its options are invalid
     */
    public static Plugins load(Configuration configuration, String nodeName, Map<String, Plugin> supplied) {
        Plugins all = new Plugins();
        all.latestInputs = SchemaReader.inputs(configuration);
        all.functions = FunctionTable.builtIn(SchemaReader.all(configuration));
        try {
            for (String name : configuration.names(PluginKeys.SECTION)) {
                LoadedPlugin plugin = new LoadedPlugin(configuration, name, nodeName, all.meters, supplied.get(name));
                all.plugins.add(plugin);
                plugin.configure();
                all.register(name, plugin, configuration);
            }
            all.latest = all.functions;
            return all;
        } catch (RuntimeException failure) {
            all.close();
            throw failure;
        }
    }

    private void register(String name, LoadedPlugin plugin, Configuration configuration) {
        AuthProvider authenticator = plugin.context.authProvider();
        if (authenticator != null) {
            authenticators.put(name, authenticator);
            if (!configuration.get(AuthKeys.PLUGINS).contains(name)
                    && configuration.listeners().stream()
                            .noneMatch(listener -> configuration
                                    .get(ListenerKeys.AUTH_PLUGINS.named(listener.name()))
                                    .contains(name))) {
                warnings.add("plugins." + name + ": its authenticator is not used; to use it, add " + name
                        + " to auth.plugins");
            }
        }
        plugin.context.sinkTypes.forEach((type, factory) ->
                sinkTypes.put(name + "/" + type, (now, sink) -> plugin.readSink(factory, now, sink)));
        plugin.context.functions.forEach((function, signature) -> {
            String other = pluginOfFunction.put(function, name);
            if (other != null) {
                throw new ConfigurationException("plugins." + name + " and plugins." + other
                        + " both register the function " + function + "(); remove one of them");
            }
            if (functions.contains(function)) {
                warnings.add("plugins." + name + ": its function " + function + "() replaces the built-in one");
            }
            UnaryOperator<FunctionTable> add =
                    table -> table.with(function, signature.argumentsMin(), signature.argumentsMax(), signature.body());
            pluginFunctions.add(add);
            functions = add.apply(functions);
        });
    }

    /** Returns the built-in functions and those of the plugins. */
    public FunctionTable functions() {
        return functions;
    }

    /**
     * Returns the functions with the schemas of a reloaded configuration. Blocks on disk I/O.
     *
     * @throws ConfigurationException if a schema is invalid
     */
    public synchronized FunctionTable functionsOf(Configuration now) {
        Map<String, String> inputs = SchemaReader.inputs(now);
        if (!inputs.equals(latestInputs)) {
            FunctionTable table = FunctionTable.builtIn(SchemaReader.all(now));
            for (UnaryOperator<FunctionTable> add : pluginFunctions) {
                table = add.apply(table);
            }
            latest = table;
            latestInputs = inputs;
        }
        return latest;
    }

    /** Makes a result of {@link #functionsOf} the active functions. */
    public void use(FunctionTable reloaded) {
        if (!reloaded.equals(functions)) {
            functions = reloaded;
            LOG.info("schemas reloaded; count={}", reloaded.schemas().size());
        }
    }

    public SinkExtensions sinkExtensions() {
        return sinkExtensions(functions);
    }

    public SinkExtensions sinkExtensions(FunctionTable withFunctions) {
        return new SinkExtensions(withFunctions, Map.copyOf(sinkTypes));
    }

    /** Returns the keys of the plugins whose jars have changed since they were loaded. Blocks on disk I/O. */
    public List<String> changedDirectories() {
        return plugins.stream()
                .filter(LoadedPlugin::haveJarsChanged)
                .map(plugin -> PluginKeys.DIRECTORY.named(plugin.context.name()).name())
                .toList();
    }

    /** Returns the authenticators by the name of their plugin. */
    public Map<String, AuthProvider> authenticators() {
        return Map.copyOf(authenticators);
    }

    public Meters meters() {
        return meters;
    }

    /** Returns one-line warnings about likely errors that do not prevent startup. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    public List<Description> describe() {
        return plugins.stream().map(LoadedPlugin::describe).toList();
    }

    /**
     * Starts the plugins. Blocks.
     *
     * @param progress receives a log line for each plugin
     * @throws ConfigurationException if one fails or times out; {@link #close} then stops those that have started
     */
    public void start(Consumer<String> progress) throws InterruptedException {
        for (LoadedPlugin plugin : plugins) {
            plugin.start();
            Description started = plugin.describe();
            progress.accept("plugin started; plugin=" + started.name() + " version=" + started.version() + " checksum="
                    + started.checksum());
        }
    }

    /** Lets the plugins publish through an incarnation that is ready, on the loop of {@link Node#operatorShard}. */
    public void serve(Node node, EventLoop loop) {
        plugins.forEach(plugin -> plugin.context.publisher.serve(node, loop));
    }

    /** Makes the plugins' messages wait for the next {@link #serve}. */
    public void suspend() {
        plugins.forEach(plugin -> plugin.context.publisher.suspend());
    }

    /** Stops all plugins concurrently, and waits for a few seconds at most. Idempotent. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            Map<String, CompletableFuture<Boolean>> stopping = new LinkedHashMap<>();
            plugins.forEach(plugin -> stopping.put(plugin.context.name(), plugin.stop()));
            stopping.forEach((name, clean) -> {
                if (!clean.join()) {
                    LOG.warn("a plugin or one of its sinks did not stop cleanly; plugin={}", name);
                }
            });
        }
    }
}
