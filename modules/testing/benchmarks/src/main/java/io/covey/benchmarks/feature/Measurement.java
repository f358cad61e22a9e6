package io.covey.benchmarks.feature;

import java.io.IOException;
import java.util.function.LongSupplier;

/** Times one feature at one size, and adds the {@link Timing} to the bench. */
final class Measurement {
    private final Bench bench;
    private final Broker broker;
    private final Timing.Via via;
    private final String feature;
    private final int size;
    private LongSupplier cpuNanos;
    private String baseline = "";
    private int items = 1;
    private double timeFactor = 1;
    private int runs;

    Measurement(Bench bench, Broker broker, Timing.Via via, String feature, int size) {
        this.bench = bench;
        this.broker = broker;
        this.via = via;
        this.feature = feature;
        this.size = size;
        cpuNanos =
                via == Timing.Via.CLI ? () -> broker.cpu.nanos() + CpuMeter.exitedChildrenNanos() : broker.cpu::nanos;
    }

    /** Sets the row to compare with, if Mosquitto has no timing. */
    Measurement against(String row) {
        baseline = row;
        return this;
    }

    /** Divides the times by the number of items, such as messages, that one run of the action handles. */
    Measurement per(int count) {
        items *= count;
        return this;
    }

    /** Measures another process instead of the broker. */
    Measurement of(CpuMeter process) {
        cpuNanos = process::nanos;
        return this;
    }

    /** Measures for a quarter of the usual time, because the scenario has many similar features. */
    Measurement briefly() {
        timeFactor = 0.25;
        return this;
    }

    /** Repeats an action to warm it up, and then measures it. */
    void repeat(Bench.Action action) throws IOException {
        if (bench.options.selects(via.of(feature))) {
            System.err.println("timing " + via.of(feature) + ": " + size + (broker.isCovey ? "" : ", on Mosquitto"));
            runFor(broker.isCovey ? timeFactor * bench.options.warmupSeconds : 0, action);
            measure(timeFactor * bench.options.seconds, action);
        }
    }

    /** Measures a single run of an action. It also runs if it is not selected, because later steps need its effect. */
    void once(Bench.Action action) throws IOException {
        measure(0, action);
    }

    private void measure(double duration, Bench.Action action) throws IOException {
        try (Witness witness = new Witness(broker)) {
            witness.takeLongestMillis();
            long cpuBefore = cpuNanos.getAsLong();
            long began = System.nanoTime();
            double count = (double) runFor(duration, action) * items;
            double wallMicros = (System.nanoTime() - began) / 1e3 / count;
            double cpuMicros = (cpuNanos.getAsLong() - cpuBefore) / 1e3 / count;
            bench.add(new Timing(
                    feature, via, !broker.isCovey, size, cpuMicros, wallMicros, witness.takeLongestMillis(), baseline));
        }
    }

    private int runFor(double duration, Bench.Action action) throws IOException {
        int first = runs;
        long end = System.nanoTime() + (long) (duration * 1e9);
        do {
            action.run(runs++);
        } while (System.nanoTime() - end < 0);
        return runs - first;
    }
}
