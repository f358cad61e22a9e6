package io.covey.broker.delayed;

import io.covey.broker.lane.Lanes;
import io.covey.broker.query.BucketQueries;
import io.covey.broker.query.CountingQuery;
import io.covey.broker.query.MergedListing;
import io.covey.broker.query.PagedQuery;
import io.covey.broker.query.QueryPage;
import io.covey.bucket.command.DelayedCommand;
import io.covey.bucket.command.DelayedQuery;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.DelayedKey;
import io.covey.bucket.model.QueueEntry;
import io.covey.protocol.Message;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Lists and cancels delayed messages for the management API. Callbacks run once, within seconds, on an event loop. Thread-safe. */
public final class DelayedPort {
    /** After this timeout, a cancellation reports its progress. */
    private static final int MILLIS_MAX = 2_000;

    /** The bounds of the number of messages that are read from a bucket at a time. */
    private static final int SLICE_MIN = 64;

    private static final int SLICE_MAX = 1_000;

    private final BucketQueries queries;
    private final Lanes lanes;

    /**
     * The outcome of a cancellation.
     *
     * @param missing the partitions that did not confirm; they may still apply the cancellation later
     */
    public record Cancelled(int messages, List<Integer> missing) {}

    public DelayedPort(BucketQueries queries, Lanes lanes) {
        this.queries = queries;
        this.lanes = lanes;
    }

    /** Returns the partition that stores the delayed messages of a publisher. */
    public int partitionOf(String clientId) {
        return lanes.partitionOfClient(clientId);
    }

    /** Identifies a delayed message in the cluster, and orders the messages by their due time. */
    public record Id(int partition, DelayedKey key) {
        private static final Pattern TEXT = Pattern.compile("([0-9]{1,9})-([0-9]{1,18})-(-?[0-9]{1,9})");
        private static final Id FIRST = new Id(0, new DelayedKey(Long.MIN_VALUE, 0));
        private static final Comparator<String> ORDER = Comparator.comparing(
                text -> Objects.requireNonNullElse(parse(text), FIRST),
                Comparator.comparing(Id::key).thenComparingInt(Id::partition));

        /** Parses the result of {@link #text}. Returns null for any other text. */
        public static @Nullable Id parse(String text) {
            Matcher parts = TEXT.matcher(text);
            return parts.matches()
                    ? new Id(
                            Integer.parseInt(parts.group(1)),
                            new DelayedKey(Long.parseLong(parts.group(2)), Integer.parseInt(parts.group(3))))
                    : null;
        }

        /** Returns the partition, the due time and the number. */
        public String text() {
            return partition + "-" + key.dueMillis() + "-" + key.number();
        }

        /** Returns the cursor of a page that starts with this message. */
        public Id predecessor() {
            return partition > 0
                    ? new Id(partition - 1, key)
                    : new Id(999_999_999, new DelayedKey(key.dueMillis(), key.number() - 1));
        }

        /** Returns the cursor after which a partition has the messages that follow this one. */
        private String cursorIn(int other) {
            return (other <= partition ? key : new DelayedKey(key.dueMillis(), key.number() - 1)).toCursor();
        }
    }

    public Id idOf(DelayedQuery.Item item) {
        return new Id(partitionOf(item.clientId()), item.key());
    }

    /**
     * Lists one page of the wanted messages, the earliest due first.
     *
     * @param after the text of an {@link Id}, or the empty string
     */
    public void list(
            DelayedQuery query,
            Predicate<DelayedQuery.Item> wanted,
            String after,
            int max,
            Consumer<QueryPage<DelayedQuery.Item>> done) {
        int[] partitions = partitionsOf(query);
        PagedQuery.Reader<DelayedQuery.Item> pages =
                pages(query, wanted, Math.min(SLICE_MAX, SLICE_MIN + 4 * max / partitions.length));
        PagedQuery.Reader<DelayedQuery.Item> byId = (partition, from, found) -> {
            Id last = Id.parse(from);
            String start = last == null ? "" : last.cursorIn(partition);
            pages.read(
                    partition,
                    start,
                    slice -> found.accept(PagedQuery.Slice.upTo(
                            slice.after().equals(start)
                                    ? from
                                    : new Id(partition, DelayedKey.ofCursor(slice.after())).text(),
                            slice.items(),
                            slice.more())));
        };
        queries.submit(
                new MergedListing<>(byId, Id.ORDER, item -> idOf(item).text(), after, max),
                partitions,
                BucketQueries.MILLIS_MAX,
                done);
    }

    /** Counts the wanted messages, as the total of a page without items. */
    public void count(
            DelayedQuery query, Predicate<DelayedQuery.Item> wanted, Consumer<QueryPage<DelayedQuery.Item>> done) {
        queries.submit(
                new CountingQuery<>(pages(query, wanted, SLICE_MAX), all -> List.of()),
                partitionsOf(query),
                BucketQueries.MILLIS_MAX,
                done);
    }

    private PagedQuery.Reader<DelayedQuery.Item> pages(
            DelayedQuery query, Predicate<DelayedQuery.Item> wanted, int max) {
        PagedQuery.Reader<DelayedQuery.Item> pages = queries.unlessFull(queries.pages(query, max));
        return (partition, after, found) -> pages.read(
                partition,
                after,
                slice -> found.accept(PagedQuery.Slice.upTo(
                        slice.after(), slice.items().stream().filter(wanted).toList(), slice.more())));
    }

    /** Reads one message, as the only item of a page. */
    public void read(Id id, Consumer<QueryPage<Message>> done) {
        PagedQuery.Reader<Message> reader = queries.reader(new MaintenanceCommand.ReadDelayed(id.key()), result -> {
            List<Message> found = ((Result.QueueContents) result)
                    .first().stream().map(QueueEntry::message).toList();
            return PagedQuery.Slice.only(found, found.size());
        });
        queries.submit(new CountingQuery<>(reader, all -> all), only(id.partition()), MILLIS_MAX, done);
    }

    private int[] only(int partition) {
        return Arrays.stream(queries.allPartitions())
                .filter(each -> each == partition)
                .toArray();
    }

    private int[] partitionsOf(DelayedQuery query) {
        return query.clientId().isEmpty() ? queries.allPartitions() : new int[] {partitionOf(query.clientId())};
    }

    /** Cancels one message. A partition that does not exist has no messages. */
    public void cancel(int partition, DelayedKey key, Consumer<Cancelled> done) {
        run(only(partition), sending(new DelayedCommand.Cancel(key)), done);
    }

    private PagedQuery.Reader<DelayedQuery.Item> sending(DelayedCommand command) {
        return (partition, after, found) ->
                send(partition, command, messages -> found.accept(PagedQuery.Slice.only(List.of(), messages)));
    }

    private void send(int partition, DelayedCommand command, IntConsumer done) {
        lanes.lane(partition)
                .submit(command, true, result -> done.accept(((Result.DelayedCancelled) result).messages()));
    }

    private void run(int[] partitions, PagedQuery.Reader<DelayedQuery.Item> reader, Consumer<Cancelled> done) {
        queries.submit(
                CountingQuery.ofChanges(queries.unlessFull(reader)),
                partitions,
                MILLIS_MAX,
                page -> done.accept(new Cancelled(page.total(), page.missing())));
    }
}
