package io.covey.plugin;

import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The {@code options} section of a plugin or a sink. Nested keys are joined by dots, as in {@code pool.size}. Use
 * lower-case letters, digits and dashes, so that environment variables can set the keys. An empty value counts as not
 * set. Implemented by Covey, and thread-safe.
 *
 * <p>For a missing or invalid value, the methods throw an unchecked exception that names the file, line and key. Let
 * it propagate. A key that is set, but has not been read when {@link Plugin#configure} or {@link SinkFactory#create}
 * returns, is reported as unknown.
 */
public interface Options {
    /** Returns the keys that are set, in alphabetical order. This does not count as reading them. */
    Set<String> keys();

    /** Returns a required string. */
    String string(String key);

    /** Returns a string, or the default if the key is not set. */
    String string(String key, String defaultValue);

    /** Returns an integer from {@code min} to {@code max}, or the default if the key is not set. */
    int integer(String key, int defaultValue, int min, int max);

    /** Returns a boolean, or the default if the key is not set. */
    boolean bool(String key, boolean defaultValue);

    /** Returns a duration with a unit, such as {@code 250ms} or {@code 5m}, or the default if the key is not set. */
    Duration duration(String key, Duration defaultValue);

    /** Returns the items of a list, or none if the key is not set. Commas separate items, also within a YAML item. */
    List<String> list(String key);

    /**
     * Returns a required secret: the value of {@code KEY}, or the single line in the file that {@code KEY-file} names.
     * Each call reads the file again, so a plugin can pick up a rotated secret.
     */
    String secret(String key);

    /**
     * Creates the exception to throw for a value that fails the plugin's own check. Its message names the file, line and
     * key, and the value unless that was read as a secret.
     *
     * @param expected what is allowed, such as {@code "an absolute path"}
     */
    RuntimeException invalid(String key, String expected);
}
