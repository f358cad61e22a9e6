package io.covey.grid;

import java.lang.reflect.Field;

/** Reads a field that Hazelcast does not expose. */
final class PrivateField {
    private final Field field;

    PrivateField(Class<?> type, String name) {
        try {
            field = type.getDeclaredField(name);
            field.setAccessible(true);
        } catch (NoSuchFieldException otherRelease) {
            throw new IllegalStateException("Covey was tested with Hazelcast " + GridMember.TESTED, otherRelease);
        }
    }

    Object of(Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
