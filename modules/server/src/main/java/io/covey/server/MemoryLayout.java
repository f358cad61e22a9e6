package io.covey.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;

/**
 * How a node divides its memory.
 *
 * @param allMib the memory of the machine or of the node's container; 0: unknown
 * @param heapMib the heap at most
 * @param buffersMib the buffers of the network at most
 * @param storedMib sessions and messages at most, which are in the heap
 */
record MemoryLayout(long allMib, long heapMib, long buffersMib, long storedMib) {
    /** What a node needs beside heap and buffers with 1,000 clients: the program itself, threads, and files that it reads again and again. */
    private static final long REST_MIB = 80;

    /** The least in which a node serves 1,000 clients that use what they may. */
    private static final long ENOUGH_MIB = 256;

    /** Below this, some clients more or a larger message end the node. */
    private static final long TOO_LITTLE_MIB = 192;

    static MemoryLayout of(ServerSettings settings) {
        return new MemoryLayout(
                Long.getLong("covey.memory", 0), // bin/covey reads it from the control groups
                Runtime.getRuntime().maxMemory() >> 20,
                buffersBytesMax() >> 20,
                settings.bucketMemoryBytes() >> 20);
    }

    /** How much memory this JVM gives for buffers of the network. */
    static long buffersBytesMax() {
        HotSpotDiagnosticMXBean options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        long given = Long.parseLong(options.getVMOption("MaxDirectMemorySize").getValue());
        return given > 0 ? given : Runtime.getRuntime().maxMemory(); // what the JVM does without the option
    }

    /** For operators, with what changes each part. */
    String sentence() {
        String heap = heapMib + " MiB heap (COVEY_JAVA_OPTS=-Xmx), in it up to " + storedMib
                + " MiB of sessions and messages (mqtt.memory-limit); " + buffersMib
                + " MiB network buffers (COVEY_JAVA_OPTS=-XX:MaxDirectMemorySize)";
        return allMib == 0
                ? heap
                : "of " + allMib + " MiB: " + heap + "; " + Math.max(0, rest())
                        + " MiB left for the program itself and the system";
    }

    private long rest() {
        return allMib - heapMib - buffersMib;
    }

    /** What is wrong with the division; empty where nothing is. */
    String warning() {
        if (allMib > 0 && allMib < TOO_LITTLE_MIB) {
            return allMib + " MiB of memory are too little: under load the system may end this node at any time. "
                    + ENOUGH_MIB + " MiB serve 1,000 clients";
        }
        if (allMib > 0 && rest() < REST_MIB) {
            return "heap and network buffers leave " + Math.max(0, rest()) + " of " + allMib + " MiB, and a node takes "
                    + REST_MIB + " MiB and more beside them: the system may end it. Lower -Xmx or"
                    + " -XX:MaxDirectMemorySize in COVEY_JAVA_OPTS, or give it more memory";
        }
        if (storedMib > heapMib * 3 / 4) {
            return "mqtt.memory-limit lets sessions and messages take " + storedMib + " of " + heapMib
                    + " MiB heap: the node may run out of memory before it refuses any. Half of the heap is safe";
        }
        return "";
    }
}
