package io.covey.pluginhost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.covey.observability.Metric;
import io.covey.plugin.Message;
import io.covey.plugin.Plugin;
import io.covey.plugin.PluginContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.spi.ToolProvider;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class PluginsTest extends PluginFixture {
    private static final String SERVICES = "META-INF/services/io.covey.plugin.Plugin";
    private static final String ISOLATED = """
    public class Isolated implements io.covey.plugin.Plugin {
        public void configure(io.covey.plugin.PluginContext context) {
            ClassLoader own = getClass().getClassLoader();
            boolean configuring = Thread.currentThread().getContextClassLoader() == own;
            context.registerFunction("probe", 0, 0, arguments -> java.util.List.of(
                    tools.jackson.core.json.JsonFactory.origin(),
                    configuring && Thread.currentThread().getContextClassLoader() == own,
                    own.getResource("org/slf4j/Logger.class") == null,
                    java.util.random.RandomGenerator.getDefault().nextInt(1)));
            context.registerFunction("load", 1, 1, arguments -> Class.forName(arguments.string(0)).getName());
        }
    }
    """;

    @TempDir
    Path directory;

    private void load(Path from) {
        plugins = Plugins.load(
                ConfigurationLoader.load(Map.of("plugins.p.directory", from.toString()), "the test"), "node", Map.of());
    }

    private String write(String name, String text) throws IOException {
        Files.createDirectories(directory.resolve(name).getParent());
        return Files.writeString(directory.resolve(name), text).toString();
    }

    private static void run(String tool, String... arguments) {
        assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments))
                .isZero();
    }

    @Test
    void aPluginHasItsOwnJacksonAndMayBundleTheApi() throws Exception {
        String classes = directory.resolve("classes").toString();
        String api = Path.of(Plugin.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI())
                .toString();
        run(
                "javac",
                "-cp",
                api,
                "-d",
                classes,
                write("Isolated.java", "package io.covey.plugin.sample;" + ISOLATED),
                write(
                        "JsonFactory.java",
                        "package tools.jackson.core.json;"
                                + " public class JsonFactory { public static String origin() { return \"own\"; } }"));
        write("classes/" + SERVICES, "io.covey.plugin.sample.Isolated");
        try (var bundled = Plugin.class.getResourceAsStream("Plugin.class")) {
            Files.copy(bundled, Path.of(classes, "io/covey/plugin/Plugin.class"));
        }
        run(
                "jar",
                "cfm",
                directory.resolve("p.jar").toString(),
                write("manifest", "Implementation-Version: 1.2\n"),
                "-C",
                classes,
                ".");
        ClassLoader before = Thread.currentThread().getContextClassLoader();

        load(directory);

        assertThat(plugins.describe().get(0).version()).isEqualTo("1.2");
        assertThat(GuardedFunctionTest.select(plugins.functions(), "probe() AS x, load('java.sql.Date') AS y"))
                .isEqualTo("{\"x\":[\"own\",true,true,0],\"y\":\"java.sql.Date\"}");
        for (Class<?> hidden : List.of(Plugins.class, ch.qos.logback.classic.Logger.class)) {
            assertThatThrownBy(() ->
                            GuardedFunctionTest.select(plugins.functions(), "load('" + hidden.getName() + "') AS x"))
                    .hasMessageContaining("ClassNotFoundException");
        }
        assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(before);
    }

    /** Builds a plugin that needs its own JDBC driver. */
    private void buildDriverPlugin(String jar) throws Exception {
        String classes = directory.resolve("classes").toString();
        String source = """
                import java.sql.*;
                public class Lookup implements io.covey.plugin.Plugin {
                    public void configure(io.covey.plugin.PluginContext context) {
                        context.registerFunction("driver", 0, 0, none -> DriverManager.getDriver("jdbc:plant:").getMajorVersion());
                    }
                    public static class Plant implements Driver {
                        static { try { DriverManager.registerDriver(new Plant()); } catch (SQLException e) { throw new Error(e); } }
                        public boolean acceptsURL(String url) { return url.startsWith("jdbc:plant:"); }
                        public Connection connect(String url, java.util.Properties info) { return null; }
                        public DriverPropertyInfo[] getPropertyInfo(String url, java.util.Properties info) { return null; }
                        public int getMajorVersion() { return 7; }
                        public int getMinorVersion() { return 0; }
                        public boolean jdbcCompliant() { return false; }
                        public java.util.logging.Logger getParentLogger() { return null; }
                    }
                }
                """;
        Path api = Path.of(
                Plugin.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        run("javac", "-cp", api.toString(), "-d", classes, write("Lookup.java", source));
        write("classes/" + SERVICES, "Lookup");
        write("classes/META-INF/services/java.sql.Driver", "Lookup$Plant");
        run("jar", "cf", directory.resolve(jar).toString(), "-C", classes, ".");
    }

    @Test
    void aPluginFindsItsJdbcDriverAfterCoveyHasUsedItsOwn() throws Exception {
        buildDriverPlugin("lookup.jar");
        DriverManager.getDrivers();

        load(directory);

        assertThat(GuardedFunctionTest.select(plugins.functions(), "driver() AS x"))
                .isEqualTo("{\"x\":7}");
    }

    @Test
    void twoVersionsOfAPluginAreAConfigurationError() throws Exception {
        buildDriverPlugin("lookup-1.0.jar");
        Files.copy(directory.resolve("lookup-1.0.jar"), directory.resolve("lookup-1.1.jar"));

        assertThatThrownBy(() -> load(directory))
                .hasMessageContainingAll("plugins.p.directory", "Lookup is in lookup-1.0.jar and lookup-1.1.jar");
    }

    @Test
    void aMissingOrDamagedPluginIsAConfigurationError() throws IOException {
        assertThatThrownBy(() -> load(directory.resolve("none")))
                .hasMessageContainingAll("plugins.p.directory", "(from the test)", "an existing directory");
        assertThatThrownBy(() -> load(directory)).hasMessageContaining(SERVICES + "; found none");
        write(SERVICES, "com.example.Missing");
        assertThatThrownBy(() -> load(directory))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("plugins.p (from the test) cannot be loaded", "com.example.Missing");
        write("damaged.jar", "text");
        assertThatThrownBy(() -> load(directory)).hasMessageContaining("damaged.jar cannot be read");
    }

    @Test
    void aMissingDependencyHasARemedy() {
        Plugin incomplete = context -> {
            throw (Error) new NoClassDefFoundError("a/B").initCause(new ClassNotFoundException("a.B"));
        };
        assertThatThrownBy(() -> Plugins.load(
                        ConfigurationLoader.load(Map.of("plugins.p.start-timeout", "30s"), "the test"),
                        "node",
                        Map.of("p", incomplete)))
                .hasMessageContainingAll("a.B", "copy the jar");
    }

    @Test
    void hangingLifecycleMethodsAreBounded() {
        Plugin hanging = new Plugin() {
            @Override
            public void configure(PluginContext context) {}

            @Override
            public void start() {
                release.join();
            }

            @Override
            public void stop() {
                release.join();
            }
        };
        assertThatThrownBy(() -> start(hanging, "plugins.p.start-timeout=500ms"))
                .hasMessageContaining("cannot start: the plugin did not return within 500 ms");
        plugins.close();
        assertThat(metric(Metric.PLUGIN_FAILURES, "lifecycle", "timeout")).isEqualTo(2);
        release.complete(true);
        await().until(() -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().startsWith("covey-plugin-")));
    }

    @Test
    void rejectsInvalidRegistrationsAndUnreadOptions() {
        assertThatThrownBy(() -> start(context -> context.registerFunction("select", 0, 0, arguments -> 1)))
                .hasMessageContaining("SQL keyword");
        assertThatThrownBy(() -> start(context -> context.counter("a b"))).hasMessageContaining("'a b' is not allowed");
        assertThatThrownBy(() -> start(context ->
                        IntStream.rangeClosed(0, HostContext.COUNTERS_MAX).forEach(i -> context.counter("c" + i))))
                .hasMessageContaining("at most 1000 counters");
        assertThatThrownBy(() -> start(context -> {}, "plugins.p.options.typo=1"))
                .hasMessageStartingWith("unknown key 'plugins.p.options.typo'");
        Plugin same = context -> context.registerFunction("f", 0, 0, arguments -> 1);
        Configuration two =
                ConfigurationLoader.load(Map.of("plugins.a.directory", "", "plugins.b.directory", ""), "the test");
        assertThatThrownBy(() -> Plugins.load(two, "node", Map.of("a", same, "b", same)))
                .hasMessageContaining("both register the function f()");
        assertThatThrownBy(() -> started().registerFunction("late", 0, 0, arguments -> 1))
                .hasMessageContaining("only in Plugin.configure");
    }

    private PluginContext started() {
        AtomicReference<PluginContext> context = new AtomicReference<>();
        start(context::set);
        return context.get();
    }

    @ParameterizedTest
    @CsvSource({"0, 10000", "1048576, 15"})
    void publishesWaitForTheNodeWithinBoundsAndFailAtShutdown(int bytes, int accepted) {
        PluginContext context = started();
        Message message = Message.builder("t", new byte[bytes]).build();
        List<CompletableFuture<Void>> pending =
                Stream.generate(() -> context.publish(message)).limit(accepted).toList();
        assertThatThrownBy(context.publish(message)::join).hasMessageContaining("may be pending");
        assertThat(metric(Metric.PLUGIN_FAILURES, "publish", "busy")).isOne();
        assertThat(pending).noneMatch(CompletableFuture::isDone);
        plugins.close();
        await().until(() -> pending.stream().allMatch(CompletableFuture::isCompletedExceptionally));
        assertThatThrownBy(context.publish(message)::join).hasMessageContaining("the node has stopped");
    }
}
