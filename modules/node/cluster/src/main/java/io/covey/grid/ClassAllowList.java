package io.covey.grid;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Restricts the classes that data from other members can name. Hazelcast's own filter covers only Serializable and
 * Externalizable, but DataSerializable, Compact, Class and enum values also load classes by name. All of them use the
 * class loader of the serialization service, so the check is a class loader. Thread-safe.
 *
 * <p>Covey's own types are sent by number and need no entry. Java serialization carries only exceptions and a few
 * collections.
 */
final class ClassAllowList extends ClassLoader {
    private static final String HAZELCAST = "com.hazelcast.";
    private static final String BUNDLED_LIBRARIES = "com.hazelcast.shaded.";
    private static final List<String> EXCEPTION_PREFIXES = List.of("java.", "io.covey.");

    private static final List<String> COLLECTION_PREFIXES =
            List.of("java.util.Collections$", "java.util.ImmutableCollections$", "java.util.AbstractMap$Simple");

    private static final Set<String> VALUES = Set.of(
            "java.lang.Boolean",
            "java.lang.Byte",
            "java.lang.Character",
            "java.lang.Double",
            "java.lang.Enum",
            "java.lang.Float",
            "java.lang.Integer",
            "java.lang.Long",
            "java.lang.Number",
            "java.lang.Object",
            "java.lang.Short",
            "java.lang.StackTraceElement",
            "java.lang.String",
            "java.util.ArrayList",
            "java.util.Arrays$ArrayList",
            "java.util.CollSer",
            "java.util.HashMap",
            "java.util.HashSet",
            "java.util.LinkedHashMap",
            "java.util.LinkedHashSet",
            "java.util.LinkedList",
            "java.util.UUID");

    static {
        registerAsParallelCapable();
    }

    private final Consumer<String> rejected;

    /** @param rejected receives the name of each rejected class, which is untrusted text */
    ClassAllowList(Consumer<String> rejected) {
        super("covey-allow-list", ClassAllowList.class.getClassLoader());
        this.rejected = rejected;
    }

    /**
     * Loads an allowed class. The JVM calls this for the element type of an array, too.
     *
     * @throws SecurityException for any other class. After a ClassNotFoundException Hazelcast would try other loaders
     */
    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!isAllowed(name)) {
            rejected.accept(name);
            throw new SecurityException("the class is not on the deserialization allow-list");
        }
        return super.loadClass(name, resolve);
    }

    private boolean isAllowed(String name) {
        if (name.startsWith(HAZELCAST)) {
            return !name.startsWith(BUNDLED_LIBRARIES);
        }
        return VALUES.contains(name)
                || COLLECTION_PREFIXES.stream().anyMatch(name::startsWith)
                || EXCEPTION_PREFIXES.stream().anyMatch(name::startsWith) && isException(name);
    }

    /** Loads the class without initializing it, so none of its code runs. */
    private boolean isException(String name) {
        try {
            return Throwable.class.isAssignableFrom(getParent().loadClass(name));
        } catch (ClassNotFoundException unknown) {
            return false;
        }
    }
}
