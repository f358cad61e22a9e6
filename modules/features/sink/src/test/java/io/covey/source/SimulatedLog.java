package io.covey.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.source.log.Checkpoint;
import io.covey.source.log.PartitionFeed;
import io.covey.source.log.RecordLog;
import io.covey.source.log.RecordLog.ContinueFrom;
import io.covey.source.log.SourceRecord;
import io.covey.source.log.SourceStore;
import io.covey.testkit.scenario.SimulationAddOn;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A topic and its consumer group in virtual time. While faults are injected, it moves partitions between readers, loses
 * commits, and lets a reader that has lost a partition continue as a zombie, whose commits it rejects.
 */
final class SimulatedLog implements RecordLog {

    static final String TOPIC = "commands";
    static final int PARTITIONS = 3;

    private static final int TICK_MICROS = 100_000;

    final List<Partition> partitions =
            IntStream.range(0, PARTITIONS).mapToObj(Partition::new).toList();

    private final SimulationAddOn.World world;
    private final RandomGenerator random;
    private final List<Listener> readers = new ArrayList<>();
    private final UnaryOperator<String> metadataBug;

    /** One reader's position in a partition. */
    private static final class Cursor {
        private final Listener reader;
        private final PartitionFeed feed;
        private long position;

        Cursor(Listener reader, PartitionFeed feed, long position) {
            this.reader = reader;
            this.feed = feed;
            this.position = position;
        }
    }

    /** A partition with its committed offset. */
    final class Partition {
        final List<SourceRecord> records = new ArrayList<>();
        final int index;

        private final List<Cursor> zombies = new ArrayList<>();
        /** The reader that has first committed each offset. */
        private final NavigableMap<Long, Listener> committers = new TreeMap<>();

        private @Nullable Cursor owner;
        private long end;
        private long committed;
        private String metadata = "";

        Partition(int index) {
            this.index = index;
        }

        /** Appends a record after a gap, such as the marker of a transaction leaves. */
        void append(String key, Function<Long, String> value) {
            long offset = end + random.nextInt(2);
            byte[] bytes = value.apply(offset).getBytes(UTF_8);
            records.add(new SourceRecord(
                    TOPIC, index, offset, world.nowMicros() / 1_000, key.getBytes(UTF_8), bytes, List.of()));
            end = offset + 1 + random.nextInt(2);
        }

        long end() {
            return end;
        }

        boolean isCommitted() {
            return committed == end;
        }

        /** Returns the reader that has reported a committed record as finished. */
        Listener finisherOf(SourceRecord record) {
            return committers.higherEntry(record.offset()).getValue();
        }

        /** Resets the offset like Kafka's tools, which require an empty group. */
        void rewind(long offset) {
            if (owner != null) {
                var unused = owner.feed.stop();
            }
            owner = null;
            committed = offset;
            metadata = "";
        }

        private void tick() {
            boolean hasOwner = owner != null && readers.contains(owner.reader);
            if (!readers.isEmpty() && world.isCalm()) {
                Listener newest = readers.get(readers.size() - 1); // alive, once all nodes serve
                if (owner == null || !owner.reader.equals(newest)) {
                    assign(newest);
                }
            } else if (!readers.isEmpty() && (!hasOwner || random.nextInt(20) == 0)) {
                assign(readers.get(readers.size() - 1 - random.nextInt(Math.min(4, readers.size()))));
            }
            zombies.forEach(this::fetch);
            if (!zombies.isEmpty() && random.nextInt(15) == 0) {
                var unused = zombies.remove(0).feed.stop();
            }
            if (owner != null) {
                fetch(owner);
                if (world.isCalm() || random.nextInt(8) == 0) {
                    commit(owner.feed.finished());
                }
            }
        }

        private void assign(Listener reader) {
            if (owner != null && random.nextBoolean()) {
                zombies.add(owner);
            } else if (owner != null) {
                var unused = owner.feed.stop();
                commit(owner.feed.finished());
            }
            Checkpoint start =
                    reader.claim(Checkpoint.resume(committed, metadataBug.apply(metadata), "id", random::nextLong));
            commit(start);
            owner = new Cursor(reader, reader.assigned(TOPIC, index, start), start.offset());
        }

        private void commit(Checkpoint checkpoint) {
            if (owner != null) {
                committers.putIfAbsent(checkpoint.offset(), owner.reader);
            }
            committed = checkpoint.offset();
            metadata = checkpoint.metadata("");
        }

        private void fetch(Cursor cursor) {
            if (cursor.position < end && !cursor.feed.isFull()) {
                int max = 1 + random.nextInt(30);
                List<SourceRecord> next = records.stream()
                        .filter(record -> record.offset() >= cursor.position)
                        .limit(max)
                        .toList();
                cursor.position = next.size() < max ? end : next.get(max - 1).offset() + 1;
                cursor.feed.offer(next, cursor.position);
            }
        }
    }

    /** @param metadataBug changes the metadata that a new owner reads */
    SimulatedLog(SimulationAddOn.World world, UnaryOperator<String> metadataBug) {
        this.world = world;
        this.random = world.random();
        this.metadataBug = metadataBug;
        world.after(TICK_MICROS, this::tick);
    }

    private void tick() {
        partitions.forEach(Partition::tick);
        world.after(random.nextLong(1_000, 2 * TICK_MICROS), this::tick);
    }

    boolean hasZombies() {
        return partitions.stream().anyMatch(partition -> !partition.zombies.isEmpty());
    }

    @Override
    public Reader open(Listener listener, SourceStore store, boolean paused) {
        readers.add(listener);
        return () -> {
            readers.remove(listener);
            return CompletableFuture.completedFuture(null);
        };
    }

    @Override
    public List<String> continueFrom(ContinueFrom choice, SourceStore store) {
        throw new IllegalArgumentException("the simulated offsets are never ambiguous");
    }

    @Override
    public String test() {
        return "";
    }
}
