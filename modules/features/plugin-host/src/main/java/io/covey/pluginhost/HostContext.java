package io.covey.pluginhost;

import io.covey.auth.provider.AuthProvider;
import io.covey.config.Configuration;
import io.covey.config.OptionSection;
import io.covey.config.PluginKeys;
import io.covey.observability.Metric;
import io.covey.plugin.Authenticator;
import io.covey.plugin.Counter;
import io.covey.plugin.Message;
import io.covey.plugin.Options;
import io.covey.plugin.PluginContext;
import io.covey.plugin.RuleFunction;
import io.covey.plugin.SinkFactory;
import io.covey.rules.Rule;
import io.covey.rules.RuleSyntaxException;
import io.covey.rules.expression.FunctionTable;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The context of one plugin, which collects its registrations. They do not change after {@link #seal}. */
final class HostContext implements PluginContext {
    static final int COUNTERS_MAX = 1_000;
    private static final Pattern IDENTIFIER = Pattern.compile("[a-z][a-z0-9_]{0,63}");
    private static final Pattern TYPE = Pattern.compile("[a-z][a-z0-9-]{0,63}");

    final Map<String, SinkFactory> sinkTypes = new TreeMap<>();
    final Map<String, Signature> functions = new TreeMap<>();
    final PluginPublisher publisher;

    private final PluginRuntime runtime;
    private final Configuration configuration;
    private final String nodeName;
    private final OptionSection options;
    private final System.Logger logger;
    private final Map<String, Counter> counters = new HashMap<>();
    private volatile @Nullable AuthProvider authProvider;
    private volatile boolean sealed;

    record Signature(int argumentsMin, int argumentsMax, GuardedFunction body) {}

    HostContext(PluginRuntime runtime, Configuration configuration, String nodeName) {
        this.runtime = runtime;
        this.configuration = configuration;
        this.nodeName = nodeName;
        this.options = new OptionSection(configuration, PluginKeys.DIRECTORY.named(runtime.name));
        this.logger = new PluginLogger(LoggerFactory.getLogger("io.covey.plugin." + runtime.name), runtime.secrets);
        this.publisher = new PluginPublisher(runtime);
    }

    /** Ends the registrations, and rejects options that the plugin has not read. */
    synchronized void seal() {
        sealed = true;
        options.rejectUnread();
    }

    @Nullable
    AuthProvider authProvider() {
        return authProvider;
    }

    @Override
    public String name() {
        return runtime.name;
    }

    @Override
    public String nodeName() {
        return nodeName;
    }

    @Override
    public Options options() {
        return new PluginOptions(options, runtime.secrets);
    }

    @Override
    public System.Logger logger() {
        return logger;
    }

    @Override
    public synchronized Counter counter(String name) {
        return counters.computeIfAbsent(name, this::newCounter);
    }

    private Counter newCounter(String name) {
        requireName(name, IDENTIFIER);
        require(counters.size() < COUNTERS_MAX, "a plugin may have at most " + COUNTERS_MAX + " counters");
        LongAdder value = runtime.meters.counter(Metric.PLUGIN_EVENTS, runtime.name, name);
        return amount -> {
            require(amount >= 0, "a counter cannot decrease");
            value.add(amount);
        };
    }

    @Override
    public CompletableFuture<Void> publish(Message message) {
        return publisher.publish(message);
    }

    @Override
    public synchronized void registerAuthenticator(Authenticator authenticator) {
        requireConfiguring();
        require(authProvider == null, "a plugin may have only one authenticator");
        authProvider =
                new PluginAuthProvider(runtime, configuration, Objects.requireNonNull(authenticator, "authenticator"));
    }

    @Override
    public synchronized void registerSink(String type, SinkFactory factory) {
        requireConfiguring();
        requireName(type, TYPE);
        require(!sinkTypes.containsKey(type), "the sink type " + type + " is already registered");
        sinkTypes.put(type, Objects.requireNonNull(factory, "factory"));
    }

    @Override
    public synchronized void registerFunction(String name, int minArguments, int maxArguments, RuleFunction function) {
        requireConfiguring();
        requireName(name, IDENTIFIER);
        require(!functions.containsKey(name), "the function " + name + " is already registered");
        require(
                minArguments >= 0 && minArguments <= maxArguments,
                "a function cannot take " + minArguments + " to " + maxArguments + " arguments");
        try {
            Rule.parse("SELECT " + name + "() AS x FROM \"t\"", FunctionTable.BUILT_IN.with(name, 0, 0, call -> {}));
        } catch (RuleSyntaxException keyword) {
            throw new IllegalArgumentException("the function name " + name + " is a SQL keyword", keyword);
        }
        Duration slow = configuration.get(PluginKeys.SLOW_FUNCTION.named(runtime.name));
        functions.put(
                name,
                new Signature(
                        minArguments,
                        maxArguments,
                        new GuardedFunction(runtime, name, slow, Objects.requireNonNull(function, "function"))));
    }

    private void requireConfiguring() {
        if (sealed) {
            throw new IllegalStateException("registering is possible only in Plugin.configure");
        }
    }

    private static void requireName(String name, Pattern pattern) {
        require(pattern.matcher(name).matches(), "the name '" + name + "' is not allowed; expected " + pattern);
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
