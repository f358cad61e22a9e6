package io.covey.ci;

import static java.nio.file.StandardOpenOption.APPEND;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Appends the CPU time of each test class to the file that the property {@code ci.cpu.log} names. It includes the
 * processes that the JVM has started, and the first class of a JVM includes its start. Needs Linux.
 */
public final class ClassCpuTime implements TestExecutionListener {
    private static final double TICKS_PER_SECOND = 100;

    private long reportedTicks;

    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (!(test.getSource().orElse(null) instanceof ClassSource source)) {
            return;
        }
        ProcessHandle jvm = ProcessHandle.current();
        long ticks = Stream.concat(Stream.of(jvm), jvm.descendants())
                .mapToLong(ClassCpuTime::ticks)
                .sum();
        String line = String.format(
                Locale.ROOT, "%7.1f s %s%n", (ticks - reportedTicks) / TICKS_PER_SECOND, source.getClassName());
        reportedTicks = ticks;
        try {
            Files.writeString(Path.of(System.getProperty("ci.cpu.log")), line, APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the user and system time of a process, and of its children that have exited. */
    private static long ticks(ProcessHandle process) {
        try {
            String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
            String[] afterName = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
            return Arrays.stream(afterName, 11, 15).mapToLong(Long::parseLong).sum();
        } catch (IOException exited) {
            return 0; // its time has passed to its parent
        }
    }
}
