package io.covey.plugin;

/** Creates the sinks of one type. */
@FunctionalInterface
public interface SinkFactory {
    /**
     * Reads a sink's options and creates it, without side effects: acquire resources in {@link Sink#open}. Covey also
     * calls this method to validate a configuration, even before {@link Plugin#start}, and then discards the result. Calls
     * can be concurrent.
     *
     * @param name the {@code NAME} of {@code sinks.NAME}
     * @param options the section {@code sinks.NAME.options}. Operators can set it through the REST API, so keep what they
     *     must not control, such as a base directory, in the plugin's options
     * @throws Exception to reject the configuration
     */
    Sink create(String name, Options options) throws Exception;
}
