package io.covey.server.settings;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;

/**
 * The memory budget of a node.
 *
 * @param allMib the memory of the machine or container, or 0 if unknown
 * @param heapMib the maximum heap size
 * @param buffersMib the maximum direct memory, which holds the network buffers
 * @param storedMib the limit for sessions and messages, which are part of the heap
 */
public record MemoryLayout(long allMib, long heapMib, long buffersMib, long storedMib) {
    /** The memory needed outside the heap and buffers with 1,000 clients: code, threads and frequently read files. */
    private static final long REST_MIB = 80;

    /** The minimum memory in which a node serves 1,000 clients that use their full limits. */
    private static final long ENOUGH_MIB = 256;

    /** Below this, a few more clients or one large message can run the node out of memory. */
    private static final long TOO_LITTLE_MIB = 192;

    public static MemoryLayout of(ServerSettings settings) {
        return new MemoryLayout(
                Long.getLong("covey.memory", 0), // bin/covey reads the value from the cgroup limits
                Runtime.getRuntime().maxMemory() >> 20,
                buffersBytesMax() >> 20,
                settings.bucketMemoryBytes() >> 20);
    }

    /** Returns the JVM's direct memory limit, which bounds the network buffers. */
    static long buffersBytesMax() {
        HotSpotDiagnosticMXBean options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        long given = Long.parseLong(options.getVMOption("MaxDirectMemorySize").getValue());
        return given > 0 ? given : Runtime.getRuntime().maxMemory(); // the JVM's default without the option
    }

    /** Describes the budget for the log, with the setting that controls each part. */
    public String describe() {
        String heap = heapMib + " MiB heap (COVEY_JAVA_OPTS=-Xmx), including up to " + storedMib
                + " MiB of sessions and messages (mqtt.memory-limit); " + buffersMib
                + " MiB network buffers (COVEY_JAVA_OPTS=-XX:MaxDirectMemorySize)";
        return allMib == 0
                ? heap
                : "of " + allMib + " MiB: " + heap + "; " + Math.max(0, rest())
                        + " MiB left for the JVM and the operating system";
    }

    private long rest() {
        return allMib - heapMib - buffersMib;
    }

    /** Returns a warning if the budget is unsafe, or else the empty string. */
    public String warning() {
        if (allMib > 0 && allMib < TOO_LITTLE_MIB) {
            return allMib + " MiB of memory is too little: the node may be OOM-killed under load; " + ENOUGH_MIB
                    + " MiB is enough for 1,000 clients";
        }
        if (allMib > 0 && rest() < REST_MIB) {
            return "heap and network buffers leave " + Math.max(0, rest()) + " of " + allMib
                    + " MiB, but the JVM needs at least "
                    + REST_MIB + " MiB more and may be OOM-killed; lower -Xmx or"
                    + " -XX:MaxDirectMemorySize in COVEY_JAVA_OPTS, or add memory";
        }
        if (storedMib > heapMib * 3 / 4) {
            return "mqtt.memory-limit lets sessions and messages take " + storedMib + " of " + heapMib
                    + " MiB heap: the node may run out of memory before it reaches the limit; set it to at"
                    + " most half of the heap";
        }
        return "";
    }
}
