package io.covey.grid;

import com.hazelcast.internal.util.Clock;
import java.util.function.LongSupplier;

/** The clock that Hazelcast uses in this process. */
public final class HazelcastClock extends Clock.ClockImpl {
    /** The system property with the class name of Hazelcast's clock. Hazelcast reads it once per JVM. */
    private static final String PROPERTY = "com.hazelcast.clock.impl";

    private static volatile LongSupplier millis = System::currentTimeMillis;

    /** Called by Hazelcast through reflection. */
    public HazelcastClock() {}

    /** Installs this clock. Must be called before Hazelcast first reads the time. */
    public static void install(LongSupplier clockMillis) {
        millis = clockMillis;
        System.setProperty(PROPERTY, HazelcastClock.class.getName());
    }

    @Override
    protected long currentTimeMillis() {
        return millis.getAsLong();
    }
}
