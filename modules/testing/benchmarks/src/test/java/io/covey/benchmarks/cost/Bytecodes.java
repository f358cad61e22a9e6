package io.covey.benchmarks.cost;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The number of executed bytecodes of each instrumented method. The counters are not atomic: {@link MeasuredNode} lets
 * its threads take turns.
 */
public final class Bytecodes {
    private static final long[] EXECUTED = new long[1 << 16];
    private static final List<String> METHODS = new ArrayList<>();

    private Bytecodes() {}

    /** Counts a run of instructions. Instrumented code calls it. */
    public static void add(int method, int instructions) {
        EXECUTED[method] += instructions;
    }

    /** Allocates the counter of a method, whose name has the form {@code class#method}. */
    static synchronized int register(String method) {
        METHODS.add(method);
        return METHODS.size() - 1;
    }

    /** Runs the task, and returns the executed bytecodes by method name. */
    public static Map<String, Long> count(Runnable task) {
        Arrays.fill(EXECUTED, 0);
        task.run();
        return executed();
    }

    private static synchronized Map<String, Long> executed() {
        Map<String, Long> byMethod = new TreeMap<>();
        for (int method = 0; method < METHODS.size(); method++) {
            if (EXECUTED[method] > 0) {
                byMethod.merge(METHODS.get(method), EXECUTED[method], Long::sum);
            }
        }
        return byMethod;
    }
}
