package io.covey.validation;

import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The latest invalid message of each publisher and topic, for one validation. Bounded and thread-safe. */
public final class RecentFailures {
    /** With their payloads, about 2 MB. The pair that has not failed for the longest time is evicted. */
    static final int ENTRIES_MAX = 1_000;

    static final int PAYLOAD_BYTES_MAX = 1_024;
    private static final int NAME_CHARS_MAX = 512;

    /** The oldest first. */
    private final Map<Source, Failure> latest = new LinkedHashMap<>();

    private record Source(String clientId, String topic) {}

    /**
     * The latest invalid message of a publisher on a topic.
     *
     * @param count the number of its invalid messages since it entered the list
     * @param atMillis the cluster time
     * @param rejected false if the validation has only reported it
     * @param payload the start of the payload
     * @param bytes the size of the whole payload
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Failure(
            String clientId,
            String topic,
            long count,
            long atMillis,
            boolean rejected,
            String reason,
            String detail,
            byte[] payload,
            int bytes) {}

    synchronized void add(String clientId, Message message, ValidationFailure failure, boolean rejected) {
        Source source = new Source(shortened(clientId), shortened(message.topic()));
        Failure earlier = latest.remove(source);
        if (latest.size() == ENTRIES_MAX) {
            latest.remove(latest.keySet().iterator().next());
        }
        byte[] payload = message.payload();
        latest.put(
                source,
                new Failure(
                        source.clientId(),
                        source.topic(),
                        earlier == null ? 1 : earlier.count() + 1,
                        message.publishedAtMillis(),
                        rejected,
                        failure.reason().label(),
                        failure.getMessage(),
                        payload.length <= PAYLOAD_BYTES_MAX ? payload : Arrays.copyOf(payload, PAYLOAD_BYTES_MAX),
                        payload.length));
    }

    private static String shortened(String name) {
        return name.length() <= NAME_CHARS_MAX ? name : name.substring(0, NAME_CHARS_MAX) + "...";
    }

    synchronized List<Failure> newestFirst() {
        List<Failure> all = new ArrayList<>(latest.values());
        Collections.reverse(all);
        return all;
    }
}
