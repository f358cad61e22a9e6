package io.covey.bucket;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QueueLimits;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Fills and drains the queues of a {@link TestBucket}. Messages go to the topic "t", and are named m0, m1 and so on. */
public final class SpilledQueues {
    public static final int CHUNK_BYTES = 100;

    private final TestBucket bucket;
    private int published;

    public SpilledQueues(TestBucket bucket) {
        this.bucket = bucket;
    }

    public static List<String> names(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "m" + i).toList();
    }

    /** Creates an offline session that is subscribed to "t". */
    public void offline(String clientId) {
        offline(clientId, QueueLimits.BUCKET_DEFAULTS);
    }

    public void offline(String clientId, QueueLimits limits) {
        Result.SessionOpened opened = bucket.runQuietly(new Command.OpenSession(
                clientId,
                bucket.sender,
                false,
                TestBucket.NEVER_EXPIRES,
                10,
                null,
                Command.OpenSession.IMMEDIATE,
                limits,
                null));
        bucket.runQuietly(new Command.Subscribe(
                clientId, opened.epoch(), List.of(TestBucket.subscription("t", QoS.AT_LEAST_ONCE))));
        bucket.closeQuietly(clientId, opened.epoch());
    }

    /** Publishes one message that expires at the given time. */
    public Result.Appended publishUntil(long expiresAtMillis) {
        Message message = bucket.message("t", "m" + published++, QoS.AT_LEAST_ONCE, false, expiresAtMillis);
        return bucket.runQuietly(new Command.Append(message, "publisher", null));
    }

    public void publish(int count) {
        for (int i = 0; i < count; i++) {
            publishUntil(Message.NEVER);
        }
    }

    public void publishAndSpill(int count) {
        publish(count);
        bucket.spillAll(CHUNK_BYTES);
    }

    /** Connects a client, and returns all that it receives. */
    public List<String> drain(String clientId) {
        return drain(clientId, bucket.connect(clientId).epoch());
    }

    public List<String> drain(String clientId, long epoch) {
        List<String> received = new ArrayList<>();
        while (true) {
            bucket.loadAll();
            List<QueueEntry> entries = bucket.fetch(clientId, epoch, 0).entries();
            if (entries.isEmpty()) {
                return received;
            }
            received.addAll(TestBucket.texts(entries));
            bucket.acknowledge(
                    clientId,
                    epoch,
                    entries.stream().mapToLong(QueueEntry::sequence).toArray());
        }
    }
}
