package io.covey.plugin;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An MQTT 5 User Property. A packet can have several with the same name. Immutable. */
public final class UserProperty {
    private final String name;
    private final String value;

    private UserProperty(String name, String value) {
        this.name = Objects.requireNonNull(name, "name");
        this.value = Objects.requireNonNull(value, "value");
    }

    /** Returns the property with this name and value. */
    public static UserProperty of(String name, String value) {
        return new UserProperty(name, value);
    }

    /** Returns the property's name. */
    public String name() {
        return name;
    }

    /** Returns the property's value. */
    public String value() {
        return value;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof UserProperty that && name.equals(that.name) && value.equals(that.value);
    }

    @Override
    public int hashCode() {
        return Objects.hash(name, value);
    }

    @Override
    public String toString() {
        return name + "=" + value;
    }
}
