package io.covey.testkit;

import io.covey.testkit.scenario.Scenario;
import io.covey.testkit.scenario.Tampering;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Properties;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * Finds a seed that catches a deliberate fault, starting with the one that caught it last. Each module lists those in
 * {@code src/test/resources/fault-seeds.properties}, which {@code -Dcovey.sim.record=true} updates. An outdated entry
 * only costs time.
 */
public final class DeliberateFaults {
    private static final String HEADER =
            "# The seed that last caught each deliberate fault. Update with -Dcovey.sim.record=true.";

    private final SeedSearch search;
    private final int seedsMax;
    private final Path file;
    private final boolean records;

    /** A seed, and the violation that a fault caused in its run. */
    public record Caught(long seed, AssertionError violation) {}

    /** Creates a search that falls back to the seeds from 1 to {@code seedsMax}. */
    public DeliberateFaults(SeedSearch search, int seedsMax) {
        this(
                search,
                seedsMax,
                Path.of("src/test/resources/fault-seeds.properties"),
                Boolean.getBoolean("covey.sim.record"));
    }

    DeliberateFaults(SeedSearch search, int seedsMax, Path file, boolean records) {
        this.search = search;
        this.seedsMax = seedsMax;
        this.file = file;
        this.records = records;
    }

    /** Asserts that the cluster simulation catches a fault with a violation whose message contains {@code check}. */
    public Caught assertCaught(Tampering tampering, String check) {
        return assertCaught(tampering.name(), check, seed -> {
            if (tampering.mayShowIn(Scenario.of(seed))) {
                new ClusterSimulation(seed, tampering).run();
            }
        });
    }

    /** Asserts that a simulation fails for some seed with a violation whose message contains {@code check}. */
    public Caught assertCaught(String fault, String check, LongConsumer simulation) {
        NavigableMap<Long, AssertionError> caught = new ConcurrentSkipListMap<>();
        NavigableMap<Long, AssertionError> others = new ConcurrentSkipListMap<>();
        LongPredicate misses = seed -> {
            try {
                simulation.accept(seed);
            } catch (AssertionError violation) {
                (String.valueOf(violation.getMessage()).contains(check) ? caught : others).put(seed, violation);
            }
            return caught.isEmpty();
        };
        String last = read().getProperty(fault);
        if (last == null || misses.test(Long.parseLong(last))) {
            search.runWhile(1, seedsMax, misses);
        }
        Map.Entry<Long, AssertionError> first = caught.firstEntry();
        if (first == null) {
            AssertionError missed =
                    new AssertionError("no seed from 1 to " + seedsMax + " catches " + fault + " " + check);
            others.values().forEach(missed::addSuppressed);
            throw missed;
        }
        if (!first.getKey().toString().equals(last)) {
            reportNewSeed(fault, first.getKey());
        }
        return new Caught(first.getKey(), first.getValue());
    }

    private Properties read() {
        try (Reader reader = Files.newBufferedReader(file)) {
            Properties seeds = new Properties();
            seeds.load(reader);
            return seeds;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void reportNewSeed(String fault, long seed) {
        System.out.println("a new seed catches the fault: " + fault + "=" + seed
                + (records ? "" : "; save it with -Dcovey.sim.record=true"));
        if (!records) {
            return;
        }
        Properties seeds = read();
        seeds.setProperty(fault, Long.toString(seed));
        List<String> lines = new ArrayList<>(List.of(HEADER));
        seeds.stringPropertyNames().stream().sorted().forEach(name -> lines.add(name + "=" + seeds.getProperty(name)));
        try {
            Files.write(file, lines);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
