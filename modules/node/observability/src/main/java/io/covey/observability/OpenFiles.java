package io.covey.observability;

import com.sun.management.UnixOperatingSystemMXBean;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.BaseUnits;
import java.io.File;
import java.lang.management.ManagementFactory;

/** Counts the file descriptors of this process. Java and Micrometer list all descriptors to count them, which takes about a second for a million connections. */
public final class OpenFiles {
    /** From Linux 6.2 on the size of this directory is the number of descriptors. Elsewhere the size is 0. */
    private static final File DESCRIPTORS = new File("/proc/self/fd");

    private OpenFiles() {}

    /** Returns the number of open file descriptors. */
    public static long count(UnixOperatingSystemMXBean unix) {
        long size = "Linux".equals(unix.getName()) ? DESCRIPTORS.length() : 0;
        try {
            return size > 0 ? size : unix.getOpenFileDescriptorCount();
        } catch (InternalError noneLeft) { // the JVM needs a descriptor to count the open ones
            return unix.getMaxFileDescriptorCount();
        }
    }

    /** Registers the file descriptor gauges under Micrometer's names. */
    static void bindTo(MeterRegistry registry) {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
            Gauge.builder("process.files.open", () -> count(unix))
                    .description("File descriptors that are open")
                    .baseUnit(BaseUnits.FILES)
                    .register(registry);
            Gauge.builder("process.files.max", unix::getMaxFileDescriptorCount)
                    .description("The file descriptor limit")
                    .baseUnit(BaseUnits.FILES)
                    .register(registry);
        }
    }
}
