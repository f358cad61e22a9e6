package io.covey.plugin;

import java.util.concurrent.CompletableFuture;

/**
 * A plugin's access to its node. The {@code register} methods throw {@link IllegalStateException} after
 * {@link Plugin#configure} has returned. Implemented by Covey, and thread-safe.
 */
public interface PluginContext {
    /** Returns the plugin's name in the configuration: the {@code NAME} of {@code plugins.NAME}. */
    String name();

    /** Returns the name of this node. */
    String nodeName();

    /** Returns the section {@code plugins.NAME.options}. A change takes effect when the node restarts. */
    Options options();

    /** Returns the logger {@code io.covey.plugin.NAME}, which writes to the node's log. */
    System.Logger logger();

    /**
     * Returns the counter {@code covey_plugin_events_total{plugin="NAME",name="..."}}, and creates it on first use.
     *
     * @param name up to 64 lower-case letters, digits and underscores, starting with a letter
     * @throws IllegalArgumentException if the name is invalid, or the plugin has 1,000 other counters
     */
    Counter counter(String name);

    /**
     * Publishes a message without blocking. ACLs do not apply, but limits and validations do. Messages are published in
     * the order of the calls. They also reach this plugin's sinks, so a sink must not publish to a topic that it selects.
     * Rules see the client id {@code $operator}, as for the REST API.
     *
     * <p>Publishing is possible from {@link Plugin#start} on. While the node is not ready, messages wait in memory, so
     * {@code start} must not wait for the result. At most 10,000 messages or 16 MiB may be pending; further ones fail, as
     * do those that are pending when the node stops.
     *
     * @return a future that completes when a client would get its acknowledgement: at QoS 1 and 2, when the message is
     *     replicated. At QoS 0, it completes when the node has forwarded the message. A rejection fails it with a
     *     {@link PublishException}. Cancelling it does not withdraw the message. One thread of the plugin completes all
     *     these futures, so a callback must not wait for another of them
     */
    CompletableFuture<Void> publish(Message message);

    /**
     * Registers the plugin's authenticator. It is used where {@code auth.plugins} or
     * {@code listeners.LISTENER.auth-plugins} names the plugin.
     *
     * @throws IllegalArgumentException if the plugin already has one
     */
    void registerAuthenticator(Authenticator authenticator);

    /**
     * Registers a sink type. A sink selects it with {@code type: plugin} and {@code plugin: NAME/TYPE}.
     *
     * @param type up to 64 lower-case letters, digits and dashes, starting with a letter
     * @throws IllegalArgumentException if the type is invalid or already registered
     */
    void registerSink(String type, SinkFactory factory);

    /**
     * Registers a function for SQL rules and conditions. It takes precedence over a built-in function of the same name, so
     * that a later release cannot change a rule's meaning. Two plugins cannot register the same name.
     *
     * @param name up to 64 lower-case letters, digits and underscores, starting with a letter; not a SQL keyword
     * @param minArguments the fewest arguments that a rule may pass
     * @param maxArguments the most arguments, or {@link Integer#MAX_VALUE} for any number
     * @throws IllegalArgumentException if the name or the range is invalid, or the name is already registered
     */
    void registerFunction(String name, int minArguments, int maxArguments, RuleFunction function);
}
