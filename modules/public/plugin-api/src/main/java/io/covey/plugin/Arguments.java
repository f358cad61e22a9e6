package io.covey.plugin;

import org.jspecify.annotations.Nullable;

/**
 * The arguments of one call of a {@link RuleFunction}, indexed from 0. If an argument has another type than requested,
 * the method throws an unchecked exception that fails the rule; let it propagate. A rule passes MQTT 5 properties with
 * the column {@code pub_props}. Implemented by Covey, and valid only on the calling thread during the call.
 */
public interface Arguments {
    /** Returns the number of arguments. */
    int size();

    /** Returns a string, or a payload that is UTF-8. */
    String string(int index);

    /** Returns a copy of a payload or other binary data, or a string in UTF-8. */
    byte[] bytes(int index);

    /** Returns a 64-bit integer. */
    long integer(int index);

    /** Returns any number as a double. */
    double number(int index);

    /**
     * Returns a copy of an argument of any type.
     *
     * @return null for a null or missing value; a {@code String}, {@code Number} or {@code Boolean}; a {@code byte[]} for
     *     data that is not UTF-8; or a {@code List} or {@code Map} of such values
     */
    @Nullable
    Object get(int index);
}
