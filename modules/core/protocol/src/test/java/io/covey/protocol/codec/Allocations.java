package io.covey.protocol.codec;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/** Measures how much memory the current thread has allocated. */
final class Allocations {
    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private final long thread = Thread.currentThread().threadId();

    /** The bytes that the thread has allocated since it began. */
    long bytes() {
        return threads.getThreadAllocatedBytes(thread);
    }
}
