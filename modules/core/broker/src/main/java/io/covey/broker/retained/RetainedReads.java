package io.covey.broker.retained;

import io.covey.broker.lane.Lanes;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.control.EventLoop;
import io.covey.protocol.topic.TopicFilters;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Reads retained messages from buckets for all of a shard's SUBSCRIBEs. A wildcard filter may be read in every partition,
 * so the reads queued for one partition share a command. Each queue has one command in flight, whose response is about
 * one page, which bounds the memory of all SUBSCRIBEs together.
 *
 * <p>Narrow filters have separate queues, so that a device subscribing to its own topics does not wait behind
 * dashboards that read everything. Confined to the shard's event loop.
 */
public final class RetainedReads {
    private final EventLoop loop;
    private final Lanes lanes;
    private final RetainedLocator locator;
    private final ReadQueue[] ofTopics;
    private final ReadQueue[] ofSubtrees;
    private final ReadQueue[] ofManyTopics;

    /** Receives the result of a read. */
    public interface Reader {
        /** Receives a page of messages. */
        void page(Result.RetainedPage page);

        /** Like {@link #page(Result.RetainedPage)}, with the {@linkplain Result.RetainedPages#version version}. */
        default void page(Result.RetainedPage page, long version) {
            page(page);
        }

        /** Called before the read starts. Returning false cancels it, and {@link #page} is not called. */
        default boolean begins() {
            return true;
        }
    }

    private record Read(Command.ReadRetained question, Reader reader) {}

    /** The reads queued for one partition. */
    private static final class ReadQueue {
        private final int partition;
        private final ArrayDeque<Read> waiting = new ArrayDeque<>();
        /** Whether {@link #ask} is in flight or scheduled. */
        private boolean moves;

        ReadQueue(int partition) {
            this.partition = partition;
        }
    }

    public RetainedReads(EventLoop loop, Lanes lanes, RetainedLocator locator) {
        this.locator = locator;
        this.loop = loop;
        this.lanes = lanes;
        ofTopics = lines(lanes.count());
        ofSubtrees = lines(lanes.count());
        ofManyTopics = lines(lanes.count());
    }

    private static ReadQueue[] lines(int partitions) {
        return IntStream.range(0, partitions).mapToObj(ReadQueue::new).toArray(ReadQueue[]::new);
    }

    /** Returns the partitions to read for a subscription whose routes all nodes know. The caller may modify the set. */
    public BitSet partitions(String filter) {
        return locator.partitions(filter);
    }

    /** Reads a page of one partition's retained messages that match the filter and sort after the given topic. */
    public void read(int partition, String filter, String after, Reader reader) {
        ReadQueue line = linesFor(filter)[partition];
        line.waiting.add(new Read(new Command.ReadRetained(filter, after), reader));
        if (!line.moves) {
            line.moves = true;
            askAtEndOfTurn(line);
        }
    }

    /** Returns how many reads a new one with this filter would wait for. */
    public int waiting(int partition, String filter) {
        return linesFor(filter)[partition].waiting.size();
    }

    private ReadQueue[] linesFor(String filter) {
        if (!TopicFilters.hasWildcard(filter)) {
            return ofTopics;
        }
        return isOfSubtree(filter) ? ofSubtrees : ofManyTopics;
    }

    /**
     * Returns whether two levels precede the first wildcard, as in {@code devices/7/#}. Fewer usually match the topics
     * of many devices.
     */
    private static boolean isOfSubtree(String filter) {
        int namedEnd = filter.indexOf('/', filter.indexOf('/') + 1);
        return namedEnd >= 0 && !TopicFilters.hasWildcard(filter.substring(0, namedEnd));
    }

    private void askAtEndOfTurn(ReadQueue line) {
        loop.atEndOfTurn(() -> ask(line));
    }

    private void ask(ReadQueue line) {
        List<Read> reads = new ArrayList<>();
        while (!line.waiting.isEmpty() && reads.size() < MaintenanceCommand.FindRetained.MAX) {
            Read next = line.waiting.remove();
            if (next.reader.begins()) {
                reads.add(next);
            }
        }
        if (reads.isEmpty()) {
            line.moves = false;
        } else {
            lanes.ask(
                    line.partition,
                    new MaintenanceCommand.FindRetained(
                            reads.stream().map(Read::question).toList()),
                    result -> answered(line, reads, (Result.RetainedPages) result));
        }
    }

    private void answered(ReadQueue line, List<Read> reads, Result.RetainedPages result) {
        List<Result.RetainedPage> pages = result.pages();
        for (int i = reads.size() - 1; i >= pages.size(); i--) {
            line.waiting.addFirst(reads.get(i));
        }
        askAtEndOfTurn(line);
        for (int i = 0; i < pages.size(); i++) {
            reads.get(i).reader.page(pages.get(i), result.version());
        }
    }
}
