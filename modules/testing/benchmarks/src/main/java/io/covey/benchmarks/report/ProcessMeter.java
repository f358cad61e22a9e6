package io.covey.benchmarks.report;

/** Reads a process's CPU time and memory from /proc (Linux). */
public final class ProcessMeter {

    /** USER_HZ, the unit of /proc/PID/stat, is 100 on every Linux that Java runs on. */
    private static final long MICROS_PER_TICK = 10_000;

    /** Fields of /proc/PID/stat counted from the state, which follows the name in parentheses. */
    private static final int USER_TICKS_FIELD = 11;

    private static final int CHILDREN_USER_TICKS_FIELD = 13;

    private ProcessMeter() {}

    /** Returns the user and system CPU time of all threads since the process started, with 10 ms resolution. */
    public static long cpuMicros(long pid) {
        return cpuMicros(read(pid, "stat"));
    }

    public static long cpuMicros(String stat) {
        return micros(stat, USER_TICKS_FIELD);
    }

    /** Like {@link #cpuMicros(long)}, for the children that the process has waited for. */
    public static long childrenCpuMicros(long pid) {
        return micros(read(pid, "stat"), CHILDREN_USER_TICKS_FIELD);
    }

    /** Adds a field with user time and the next one, which has the system time. */
    private static long micros(String stat, int userField) {
        // The process name may contain spaces and parentheses, so count the fields from the last parenthesis.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        return (Long.parseLong(fields[userField]) + Long.parseLong(fields[userField + 1])) * MICROS_PER_TICK;
    }

    /** Returns the busy time of all the host's CPUs since boot. */
    public static long hostBusyMicros() {
        return hostBusyMicros(ProcFile.read("/proc/stat"));
    }

    public static long hostBusyMicros(String stat) {
        // cpu user nice system idle iowait irq softirq steal ...
        String[] fields = stat.substring(0, stat.indexOf('\n')).split(" +");
        long ticks = 0;
        for (int field : new int[] {1, 2, 3, 6, 7, 8}) {
            ticks += Long.parseLong(fields[field]);
        }
        return ticks * MICROS_PER_TICK;
    }

    /** Returns the resident set size. */
    public static long residentBytes(long pid) {
        return statusKibibytes(read(pid, "status"), "VmRSS:") * 1024;
    }

    public static long statusKibibytes(String status, String key) {
        return status.lines()
                .filter(line -> line.startsWith(key))
                .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")))
                .findFirst()
                .orElseThrow(() -> new DriverFailure("no " + key + " in /proc/PID/status"));
    }

    private static String read(long pid, String file) {
        return ProcFile.read("/proc/" + pid + "/" + file);
    }
}
