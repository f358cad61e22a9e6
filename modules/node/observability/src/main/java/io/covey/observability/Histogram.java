package io.covey.observability;

import java.util.concurrent.atomic.AtomicLongArray;

/** A histogram with fixed bucket bounds and a sum. Durations are recorded in microseconds and exported in seconds. */
abstract class Histogram {
    /** Upper bounds of latencies in microseconds, from 50 us to 10 s. */
    static final long[] LATENCY_MICROS = {
        50,
        100,
        250,
        500,
        1_000,
        2_500,
        5_000,
        10_000,
        25_000,
        50_000,
        100_000,
        250_000,
        500_000,
        1_000_000,
        2_500_000,
        5_000_000,
        10_000_000
    };

    private final long[] bounds;
    private final AtomicLongArray cells;

    private Histogram(long[] bounds) {
        this.bounds = bounds;
        this.cells = new AtomicLongArray(bounds.length + 2);
    }

    /** Returns the upper bounds of all buckets except the last, which is unbounded. Do not modify the array. */
    long[] bounds() {
        return bounds;
    }

    /** Adds the bucket counts, followed by the sum of the values, to the given array. Thread-safe. */
    void addTo(long[] buckets) {
        for (int i = 0; i < cells.length(); i++) {
            buckets[i] += cells.getOpaque(i);
        }
    }

    /** Records a value. */
    final void record(long value) {
        record(value, 1);
    }

    /** Records a value several times. */
    final void record(long value, int times) {
        count(bucketOf(value), times, value * times);
    }

    private int bucketOf(long value) {
        int bucket = 0;
        while (bucket < bounds.length && value > bounds[bucket]) {
            bucket++;
        }
        return bucket;
    }

    private void count(int bucket, int values, long sum) {
        add(cells, bucket, values);
        add(cells, bounds.length + 1, sum);
    }

    /** Sums consecutive values of one bucket in plain fields, until {@link #flush}. Not thread-safe. */
    static final class Run {
        private final Histogram histogram;

        // The bucket of the latest value, and its range.
        private int bucket;
        private long min = Long.MAX_VALUE;
        private long max = Long.MIN_VALUE;

        private int values;
        private long sum;

        Run(Histogram histogram) {
            this.histogram = histogram;
        }

        void record(long value) {
            if (value < min || value > max) {
                flush();
                long[] bounds = histogram.bounds;
                bucket = histogram.bucketOf(value);
                min = bucket == 0 ? Long.MIN_VALUE : bounds[bucket - 1] + 1;
                max = bucket == bounds.length ? Long.MAX_VALUE : bounds[bucket];
            }
            values++;
            sum += value;
        }

        /** Adds the recorded values to the histogram. */
        void flush() {
            if (values > 0) {
                histogram.count(bucket, values, sum);
                values = 0;
                sum = 0;
            }
        }
    }

    /** Adds to a cell, with the synchronization that the recording threads need. */
    abstract void add(AtomicLongArray to, int cell, long by);

    /** A single-writer histogram, which needs no atomic read-modify-write instructions. */
    static final class SingleWriter extends Histogram {
        SingleWriter(long[] bounds) {
            super(bounds);
        }

        @Override
        void add(AtomicLongArray to, int cell, long by) {
            to.setOpaque(cell, to.getPlain(cell) + by);
        }
    }

    /** A histogram in which any thread may record values. */
    static final class Shared extends Histogram {
        Shared(long[] bounds) {
            super(bounds);
        }

        @Override
        void add(AtomicLongArray to, int cell, long by) {
            to.getAndAdd(cell, by);
        }
    }
}
