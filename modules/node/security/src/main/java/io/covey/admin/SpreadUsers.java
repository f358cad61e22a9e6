package io.covey.admin;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.AdminRecords;
import io.covey.bucket.model.Partitions;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the users that are spread over all partitions (ADR 0038). Methods that return no future block, and
 * throw a {@link StoreUnavailableException} if a partition does not respond. Thread-safe.
 */
final class SpreadUsers {
    /** A user with a longer name is never spread, which bounds the reads that unauthenticated clients can cause. */
    static final int NAME_CHARS_MAX = 512;

    /** The number of users that are read or written concurrently. */
    private static final int SLICE_USERS = 2_000;

    /** The special characters of topics, each after its predecessor, so that escaping keeps the order of names. */
    private static final String ESCAPED = "\"#*+./";

    /** The prefix of topics that no user has, because a digit follows each escape character in a name. */
    private static final String FENCE_PREFIX = AdminRecords.SPREAD_PREFIX + "\"fence";

    private final RecordTransport transport;
    private final long timeoutMillis;

    SpreadUsers(RecordTransport transport, long timeoutMillis) {
        this.transport = transport;
        this.timeoutMillis = timeoutMillis;
    }

    static String topicOf(String name) {
        StringBuilder topic = new StringBuilder(AdminRecords.SPREAD_PREFIX);
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (ESCAPED.indexOf(c) < 0) {
                topic.append(c);
            } else {
                topic.append((char) (c & ~1)).append(c & 1);
            }
        }
        return topic.toString();
    }

    private static String nameOf(String topic) {
        StringBuilder name = new StringBuilder();
        int at = AdminRecords.SPREAD_PREFIX.length();
        while (at < topic.length()) {
            char c = topic.charAt(at++);
            name.append(ESCAPED.indexOf(c) < 0 ? c : (char) (c + topic.charAt(at++) - '0'));
        }
        return name.toString();
    }

    /** Reads one user. The result may never complete. */
    CompletableFuture<Optional<Message>> read(String name) {
        int count = transport.partitionCount();
        if (count == 0) {
            return CompletableFuture.failedFuture(notReady());
        }
        String topic = topicOf(name);
        return page(Partitions.ofTopic(topic, count), topic, "")
                .thenApply(page -> page.messages().stream().findFirst());
    }

    /** Reads many users, and passes each name with its record to the consumer. */
    void readAll(List<String> names, BiConsumer<String, Optional<Message>> each) {
        for (int from = 0; from < names.size(); from += SLICE_USERS) {
            List<String> slice = names.subList(from, Math.min(names.size(), from + SLICE_USERS));
            List<CompletableFuture<Optional<Message>>> reads =
                    slice.stream().map(this::read).toList();
            for (int i = 0; i < slice.size(); i++) {
                each.accept(slice.get(i), await(reads.get(i), ""));
            }
        }
    }

    /** Returns the record for a change. A deletion needs no tombstone, because no node reads the changes. */
    static Message recordOf(Change change, long nowMillis) {
        JsonObject value = change.value();
        return new Message(
                topicOf(change.key()),
                value == null ? new byte[0] : value.toBuffer().getBytes(),
                QoS.AT_LEAST_ONCE,
                true,
                Properties.EMPTY,
                nowMillis,
                Message.NEVER);
    }

    /** Stores records until one is rejected, and returns how many are stored. */
    int write(List<Message> records, long token, Runnable beforeSlice) {
        int stored = 0;
        for (int from = 0; from < records.size() && stored == from; from += SLICE_USERS) {
            beforeSlice.run();
            List<Message> slice = records.subList(from, Math.min(records.size(), from + SLICE_USERS));
            CompletableFuture<List<Result.RetainedStored>> response =
                    request(done -> transport.write(slice, token, done));
            for (Result.RetainedStored result :
                    await(response, "; the change may still take effect, and is safe to retry")) {
                stored += result.refused() == null ? 1 : 0;
            }
        }
        return stored;
    }

    /** Makes the partitions of these users reject the late writes of earlier lock holders. Token 0 has no effect. */
    void fence(Collection<String> names, long token) {
        if (token != 0 && !names.isEmpty()) {
            int count = partitionCount();
            fence(
                    names.stream()
                            .mapToInt(name -> Partitions.ofTopic(topicOf(name), count))
                            .distinct(),
                    count,
                    token);
        }
    }

    /** Like {@link #fence(Collection, long)}, for all users. */
    void fenceAll(long token) {
        if (token != 0) {
            int count = partitionCount();
            fence(IntStream.range(0, count), count, token);
        }
    }

    /** Deletes a record that does not exist in each partition, which stores only the token. */
    private void fence(IntStream partitions, int count, long token) {
        List<Message> deletions = partitions
                .mapToObj(partition -> new Message(
                        unusedTopic(partition, count),
                        new byte[0],
                        QoS.AT_LEAST_ONCE,
                        true,
                        Properties.EMPTY,
                        0,
                        Message.NEVER))
                .toList();
        CompletableFuture<List<Result.RetainedStored>> response =
                request(done -> transport.write(deletions, token, done));
        await(response, "");
    }

    private static String unusedTopic(int partition, int count) {
        return IntStream.range(0, Integer.MAX_VALUE)
                .mapToObj(i -> FENCE_PREFIX + i)
                .filter(topic -> Partitions.ofTopic(topic, count) == partition)
                .findFirst()
                .orElseThrow();
    }

    long count() {
        List<CompletableFuture<Result.AdminChanges>> counts = new ArrayList<>();
        partitions()
                .forEach(partition ->
                        counts.add(request(done -> transport.read(partition, AdminRecords.COUNT_SPREAD, done))));
        return counts.stream().mapToLong(count -> await(count, "").permanent()).sum();
    }

    /** Returns each partition's users after a name, sorted. An iterator reads one page ahead. */
    List<Iterator<Map.Entry<String, Message>>> scan(String after) {
        return partitions()
                .<Iterator<Map.Entry<String, Message>>>mapToObj(partition -> new Scan(partition, after))
                .toList();
    }

    private final class Scan implements Iterator<Map.Entry<String, Message>> {
        private static final String ALL = AdminRecords.SPREAD_PREFIX + "#";

        private final int partition;
        private Iterator<Message> records = Collections.emptyIterator();
        private @Nullable CompletableFuture<Result.RetainedPage> nextPage;

        Scan(int partition, String after) {
            this.partition = partition;
            nextPage = page(partition, ALL, topicOf(after.substring(0, Math.min(after.length(), NAME_CHARS_MAX + 2))));
        }

        @Override
        public boolean hasNext() {
            while (!records.hasNext() && nextPage != null) {
                Result.RetainedPage page = await(nextPage, "");
                records = page.messages().iterator();
                nextPage = page.more() ? page(partition, ALL, page.after()) : null;
            }
            return records.hasNext();
        }

        @Override
        public Map.Entry<String, Message> next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            Message record = records.next();
            return Map.entry(nameOf(record.topic()), record);
        }
    }

    private IntStream partitions() {
        return IntStream.range(0, partitionCount());
    }

    private int partitionCount() {
        int count = transport.partitionCount();
        if (count == 0) {
            throw notReady();
        }
        return count;
    }

    private CompletableFuture<Result.RetainedPage> page(int partition, String filter, String after) {
        return request(done -> transport.find(partition, new Command.ReadRetained(filter, after), done));
    }

    private static <T> CompletableFuture<T> request(Consumer<Consumer<Optional<T>>> send) {
        CompletableFuture<T> response = new CompletableFuture<>();
        send.accept(
                result -> result.ifPresentOrElse(response::complete, () -> response.completeExceptionally(notReady())));
        return response;
    }

    private static StoreUnavailableException notReady() {
        return new StoreUnavailableException("this node is not ready; use another node");
    }

    private <T> T await(CompletableFuture<T> response, String consequence) {
        try {
            return response.get(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException silent) {
            throw new StoreUnavailableException("a partition that stores users is not responding" + consequence);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new StoreUnavailableException("this node is shutting down" + consequence);
        }
    }
}
