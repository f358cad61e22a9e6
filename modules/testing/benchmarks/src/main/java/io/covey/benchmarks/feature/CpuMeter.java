package io.covey.benchmarks.feature;

import io.covey.benchmarks.report.ProcessMeter;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Reads the CPU time of a process and its children in nanoseconds, from /proc (Linux). It omits the JIT compiler's
 * threads, whose work ends once a feature is warm.
 */
final class CpuMeter {
    private final ProcessHandle process;
    /** The last reading of each thread, which still counts after the thread has exited. */
    private final Map<Path, Long> threads = new HashMap<>();

    CpuMeter(ProcessHandle process) {
        this.process = process;
    }

    long nanos() {
        Stream.concat(Stream.of(process), process.children()).forEach(each -> read(each.pid()));
        return threads.values().stream().mapToLong(Long::longValue).sum();
    }

    private void read(long pid) {
        File[] tasks = new File("/proc/" + pid + "/task").listFiles();
        for (File task : tasks == null ? new File[0] : tasks) {
            try {
                if (!Files.readString(task.toPath().resolve("comm")).contains("Compiler")) {
                    String statistics = Files.readString(task.toPath().resolve("schedstat"));
                    threads.put(task.toPath(), Long.parseLong(statistics.substring(0, statistics.indexOf(' '))));
                }
            } catch (IOException exiting) {
                threads.putIfAbsent(task.toPath(), 0L);
            }
        }
    }

    /** Returns the CPU time of this process's children that have exited. */
    static long exitedChildrenNanos() {
        return ProcessMeter.childrenCpuMicros(ProcessHandle.current().pid()) * 1_000;
    }
}
