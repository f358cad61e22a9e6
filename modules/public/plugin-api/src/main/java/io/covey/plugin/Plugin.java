package io.covey.plugin;

import java.util.Objects;

/**
 * The entry point of a plugin.
 *
 * <pre>{@code
 * public class Greeter implements Plugin {
 *     public void configure(PluginContext context) {
 *         String greeting = context.options().string("greeting", "Hello");
 *         context.registerFunction("greet", 1, 1, arguments -> greeting + " " + arguments.string(0));
 *     }
 * }
 * }</pre>
 *
 * <p>The class must be public, have a public constructor without parameters, and be named in the resource
 * {@code META-INF/services/io.covey.plugin.Plugin}. Each node creates one instance. Its class loader sees the JDK, this
 * API and the plugin's directory, and is the context class loader whenever Covey calls the plugin.
 */
public interface Plugin {
    /**
     * Reads the options, and registers what the plugin provides.
     *
     * <p>{@code covey check} and {@code covey rule test} also call this method, possibly beside a running node. It may
     * read files, but must leave writing files, opening ports and starting threads to {@link #start}.
     *
     * @param context valid until the plugin has stopped
     * @throws Exception to keep the node from starting
     */
    void configure(PluginContext context) throws Exception;

    /**
     * Acquires the plugin's resources. Called after {@link #configure} and before the listeners open. Each of the two
     * methods may block for {@code plugins.NAME.start-timeout}.
     *
     * @throws Exception to keep the node from starting
     */
    default void start() throws Exception {}

    /**
     * Releases the plugin's resources, after the node has closed its listeners and sinks. Also called if {@link #start}
     * has failed, or is still running at a timeout or shutdown. The node waits for two seconds at most.
     *
     * @throws Exception which is logged
     */
    default void stop() throws Exception {}

    /**
     * Returns the version that {@code covey status} shows. The default is the {@code Implementation-Version} in the jar's
     * manifest, or else {@code unknown}.
     */
    default String version() {
        return Objects.requireNonNullElse(getClass().getPackage().getImplementationVersion(), "unknown");
    }
}
