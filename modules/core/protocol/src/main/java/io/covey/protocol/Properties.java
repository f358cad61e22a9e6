package io.covey.protocol;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable property list of an MQTT 5.0 packet, in wire order.
 *
 * <p>Values are {@code Long} for the numeric types, {@code String}, {@code byte[]} (not to be modified) or
 * {@link UserProperty}. Lookups scan the list, since it is short. The decoder checks which properties a packet may
 * have, and how often.
 */
public final class Properties {
    public static final Properties EMPTY = new Properties(List.of());

    public record Entry(Property property, Object value) {}

    private final List<Entry> entries;

    private Properties(List<Entry> entries) {
        this.entries = entries;
    }

    /**
     * Creates a property list that can be encoded. An oversized field therefore fails in the request that supplies it, and
     * not in a batch that other clients share.
     *
     * @throws IllegalArgumentException if a string or binary value exceeds 65,535 bytes
     */
    public static Properties of(List<Entry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            if (!fits(entry.value())) {
                throw new IllegalArgumentException(entry.property() + " exceeds 65535 bytes");
            }
        }
        return entries.isEmpty() ? EMPTY : new Properties(List.copyOf(entries));
    }

    private static boolean fits(Object value) {
        if (value instanceof UserProperty pair) {
            return Utf8.fits(pair.name()) && Utf8.fits(pair.value());
        }
        if (value instanceof String text) {
            return Utf8.fits(text);
        }
        return !(value instanceof byte[] bytes) || bytes.length <= Utf8.BYTES_MAX;
    }

    public List<Entry> entries() {
        return entries;
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    /** Returns the first value of this property, or null. */
    public @Nullable Object value(Property property) {
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            if (entry.property() == property) {
                return entry.value();
            }
        }
        return null;
    }

    public boolean contains(Property property) {
        return value(property) != null;
    }

    /** Returns the numeric value of this property, or {@code absent}. */
    public long number(Property property, long absent) {
        Object value = value(property);
        return value == null ? absent : (Long) value;
    }

    /** Returns the string value of this property, or null. */
    public @Nullable String string(Property property) {
        return (String) value(property);
    }

    /** Returns the binary value of this property, or null; not to be modified. */
    public byte @Nullable [] binary(Property property) {
        return (byte[]) value(property);
    }

    /** Returns the User Properties in order. */
    public List<UserProperty> userProperties() {
        List<UserProperty> result = new ArrayList<>();
        for (Entry entry : entries) {
            if (entry.property() == Property.USER_PROPERTY) {
                result.add((UserProperty) entry.value());
            }
        }
        return result;
    }

    /** Returns the estimated heap size of the properties in bytes, for quotas; 0 if there are none. */
    public int sizeBytes() {
        return entries.isEmpty() ? 0 : 64 * entries.size() + PropertyCodec.size(this);
    }

    /** Returns a builder that keeps the order in which values are added. */
    public static Builder builder() {
        return new Builder();
    }

    /** Collects properties. Not thread-safe. */
    public static final class Builder {
        private final List<Entry> entries = new ArrayList<>();

        private Builder() {}

        public Builder add(Property property, long value) {
            entries.add(new Entry(property, value));
            return this;
        }

        public Builder add(Property property, String value) {
            entries.add(new Entry(property, value));
            return this;
        }

        /** Adds a binary property; the array is not copied. */
        public Builder add(Property property, byte[] value) {
            entries.add(new Entry(property, value));
            return this;
        }

        public Builder addUserProperty(String name, String value) {
            entries.add(new Entry(Property.USER_PROPERTY, new UserProperty(name, value)));
            return this;
        }

        public Properties build() {
            return of(entries);
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        if (!(other instanceof Properties that) || that.entries.size() != entries.size()) {
            return false;
        }
        for (int i = 0; i < entries.size(); i++) {
            Entry left = entries.get(i);
            Entry right = that.entries.get(i);
            boolean same = left.value() instanceof byte[] bytes && right.value() instanceof byte[] others
                    ? Arrays.equals(bytes, others)
                    : left.value().equals(right.value());
            if (left.property() != right.property() || !same) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int hashCode() {
        int hash = 1;
        for (Entry entry : entries) {
            int value = entry.value() instanceof byte[] bytes
                    ? Arrays.hashCode(bytes)
                    : entry.value().hashCode();
            hash = 31 * (31 * hash + entry.property().hashCode()) + value;
        }
        return hash;
    }

    @Override
    public String toString() {
        return entries.toString();
    }
}
