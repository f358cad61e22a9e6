package io.covey.grid;

import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.impl.AbstractMember;
import java.lang.reflect.Field;
import java.util.Map;

/** Changes an attribute of a running member, which Hazelcast's API treats as fixed. */
public final class AttributeUpdate {
    private AttributeUpdate() {}

    /**
     * Changes this process's view of the member only. A joining member gets the view of the oldest one, and a member that
     * merges after a split brain announces its own.
     */
    @SuppressWarnings("unchecked") // the field is a Map<String, String>
    public static void set(Member member, String name, String value) {
        try {
            Field field = AbstractMember.class.getDeclaredField("attributes");
            field.setAccessible(true);
            ((Map<String, String>) field.get(member)).put(name, value);
        } catch (ReflectiveOperationException changed) {
            throw new IllegalStateException("this release of Hazelcast stores member attributes elsewhere", changed);
        }
    }
}
