package io.covey.bucket.event;

import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.memory.OutcomeRecorder;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.model.event.ClientEvent;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.model.event.TrackedMessage;
import io.covey.bucket.queue.FragmentSection;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The outcomes of tracked broadcasts that have yet to become events. Sessions that have lost the same messages share
 * their list, so the memory grows with the sum of sessions and messages instead of their product.
 */
final class DroppedBroadcasts {
    /** Longer lists are split, because one session's part of a list becomes events in one step. */
    private static final int MESSAGES_MAX = 128;

    private static final int ENTRY_BYTES = 48;

    private record Loss(List<TrackedMessage> messages, String reason) {
        long bytes() {
            return ENTRY_BYTES
                    + messages.stream().mapToLong(TrackedMessage::bytes).sum();
        }
    }

    private final MemoryAccount memoryAccount;
    private final Map<Loss, ArrayDeque<String>> sessions = new LinkedHashMap<>();
    private long bytes;

    DroppedBroadcasts(MemoryAccount memoryAccount) {
        this.memoryAccount = memoryAccount;
    }

    boolean isEmpty() {
        return sessions.isEmpty();
    }

    long bytes() {
        return bytes;
    }

    void add(OutcomeRecorder.Broadcasts dropped) {
        List<TrackedMessage> all = dropped.messages();
        for (int from = 0; from < all.size(); from += MESSAGES_MAX) {
            List<TrackedMessage> some = List.copyOf(all.subList(from, Math.min(all.size(), from + MESSAGES_MAX)));
            add(new Loss(some, dropped.reason()), List.of(dropped.clientId()));
        }
    }

    private void add(Loss loss, List<String> clientIds) {
        ArrayDeque<String> waiting = sessions.computeIfAbsent(loss, first -> new ArrayDeque<>(1));
        count(waiting.isEmpty() ? loss.bytes() : 0);
        waiting.addAll(clientIds);
        clientIds.forEach(clientId -> count(bytesOf(clientId)));
    }

    /** Turns the oldest loss of one session into events. There must be one. */
    void expandNext(long nowMillis, Consumer<ClientEvent> events) {
        Map.Entry<Loss, ArrayDeque<String>> oldest =
                sessions.entrySet().iterator().next();
        Loss loss = oldest.getKey();
        String clientId = oldest.getValue().remove();
        count(-bytesOf(clientId));
        if (oldest.getValue().isEmpty()) {
            sessions.remove(loss);
            count(-loss.bytes());
        }
        for (TrackedMessage message : loss.messages) {
            events.accept(
                    new ClientEvent(nowMillis, clientId, 0, "", null, new DeliveryOutcome(message, "", loss.reason)));
        }
    }

    private static long bytesOf(String clientId) {
        return ENTRY_BYTES + 2L * clientId.length();
    }

    private void count(long added) {
        bytes += added;
        memoryAccount.add(added);
    }

    void write(ByteWriter out) {
        ListCodec.write(List.copyOf(sessions.entrySet()), DroppedBroadcasts::write, out);
    }

    private static void write(ByteWriter out, Map.Entry<Loss, ArrayDeque<String>> entry) {
        ListCodec.write(entry.getKey().messages, TrackedMessage::write, out);
        ListCodec.write(List.copyOf(entry.getValue()), ByteWriter::string, out.string(entry.getKey().reason));
    }

    void read(ByteReader in) {
        for (int i = ListCodec.count(in); i > 0; i--) {
            add(
                    new Loss(ListCodec.read(in, TrackedMessage::read), in.string()),
                    ListCodec.read(in, ByteReader::string));
        }
    }

    /** Spreads the losses over new partitions, for {@link #read}. Any partition can publish them. */
    FragmentSection<?> split(int count) {
        FragmentSection<Map.Entry<Loss, ArrayDeque<String>>> section =
                new FragmentSection<>((entry, to) -> write(to.out(), entry));
        sessions.entrySet()
                .forEach(entry ->
                        section.add(Partitions.ofClient(entry.getValue().element(), count), entry));
        return section;
    }
}
