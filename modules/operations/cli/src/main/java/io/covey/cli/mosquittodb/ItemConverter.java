package io.covey.cli.mosquittodb;

import io.covey.api.migration.MigrationApi.MigratedMessage;
import io.covey.api.migration.MigrationApi.MigratedSession;
import io.covey.api.migration.MigrationApi.MigratedSubscription;
import io.covey.api.migration.MigrationApi.MigrationItem;
import io.covey.protocol.topic.TopicFilters;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Converts a mosquitto.db to the items of an import. The cluster recognizes a repeated item by its number, so the numbers
 * must depend only on the file, and not on the time.
 */
final class ItemConverter {
    /** Changes whenever the same file would be numbered differently. */
    static final int NUMBERING = 1;

    /** An item with more messages is split. */
    private static final int ITEM_BYTES_MAX = 256 << 10;

    private static final int MESSAGE_BYTES = 256;
    /** In Base64, a larger message does not fit into a request. */
    private static final int MESSAGE_BYTES_MAX = 12 << 20;

    private static final long NEVER_EXPIRES = 0xFFFF_FFFFL;
    private static final int PACKET_IDS = 65_535;

    /** Receives the result of a conversion. */
    interface Target {
        /** @param bytes the item's estimated size before Base64 */
        void add(MigrationItem item, long bytes) throws InterruptedException;

        /** Counts things that need no import, such as "expired sessions". */
        void omit(String what, long count);

        /** Reports data that cannot be imported. */
        void reject(String subject, String reason);
    }

    private final MosquittoDatabase database;
    private final Predicate<String> excluded;
    private final Owners owners;
    private final long nowEpochSeconds;
    private final Target target;
    private long number;

    /** Who gets the sessions. */
    enum Owners {
        LAST_USER,
        /** A session without a user goes to the first one who connects. */
        LAST_OR_FIRST_USER,
        FIRST_USER
    }

    /** @param excluded selects the client ids to leave out */
    ItemConverter(
            MosquittoDatabase database,
            Predicate<String> excluded,
            Owners owners,
            long nowEpochSeconds,
            Target target) {
        this.database = database;
        this.excluded = excluded;
        this.owners = owners;
        this.nowEpochSeconds = nowEpochSeconds;
        this.target = target;
    }

    void convert() throws InterruptedException {
        target.omit("subscriptions without a session", database.orphanedSubscriptions());
        List<Chunks.QueueEntry> unreleased = new ArrayList<>();
        for (MosquittoDatabase.Session session : database.sessions()) {
            if (excluded.test(session.client().clientId())) {
                target.omit("excluded sessions", 1);
            } else {
                convert(session);
                session.entries().stream()
                        .filter(entry -> entry.incoming() && entry.qos() > 0)
                        .forEach(unreleased::add);
            }
        }
        for (Chunks.StoredMessage message : database.retained()) {
            if (message.topic().startsWith("$SYS/") || !message.payload().hasRemaining()) {
                target.omit("retained messages that are empty or under $SYS", 1);
            } else {
                addSingle("retained", message);
            }
        }
        // Mosquitto forwards a QoS 2 message only at PUBREL. They come last, so that the imported sessions get them.
        for (Chunks.QueueEntry entry : unreleased) {
            addSingle("publish", database.message(entry.messageId()));
        }
    }

    private void addSingle(String kind, Chunks.StoredMessage stored) throws InterruptedException {
        number++;
        if (isImportable(stored, "the message on " + stored.topic())) {
            int qos = kind.equals("publish") ? 2 : stored.qos();
            target.add(
                    new MigrationItem(number, kind, null, null, List.of(message(stored, qos, stored.retain(), 0, 0))),
                    bytesOf(stored));
        }
    }

    private void convert(MosquittoDatabase.Session session) throws InterruptedException {
        Chunks.Client client = session.client();
        // A stable sort, because the client must get what is in flight first [MQTT-4.4.0-1].
        List<Chunks.QueueEntry> outgoing = session.entries().stream()
                .filter(entry -> !entry.incoming())
                .sorted(Comparator.comparing(entry -> !entry.isInFlight()))
                .toList();
        List<List<Chunks.QueueEntry>> parts =
                split(outgoing.stream().filter(entry -> !entry.isReceived()).toList());
        long first = number + 1;
        number += parts.size();
        if (remainingSeconds(client) <= 0) {
            target.omit("expired sessions", 1);
        } else if (client.clientId().startsWith("local.") && client.port() == 0) {
            // Nothing would ever consume the queue of Mosquitto's own end of a bridge.
            if (outgoing.isEmpty()) {
                target.omit("sessions of Mosquitto's bridges", 1);
            } else {
                target.reject(
                        "the session " + client.clientId(),
                        "it is one of Mosquitto's bridges, which has yet to send " + outgoing.size() + " messages");
            }
        } else {
            List<Chunks.QueueEntry> resumed = resumed(outgoing);
            for (int i = 0; i < parts.size(); i++) {
                addPart(
                        first + i,
                        client.clientId(),
                        i == 0 ? describe(session, resumed) : null,
                        parts.get(i),
                        !resumed.isEmpty());
            }
        }
    }

    /** Splits a queue into at least one part. */
    private List<List<Chunks.QueueEntry>> split(List<Chunks.QueueEntry> queue) {
        List<List<Chunks.QueueEntry>> parts = new ArrayList<>();
        int from = 0;
        long bytes = 0;
        for (int i = 0; i < queue.size(); i++) {
            long added = bytesOf(database.message(queue.get(i).messageId()));
            if (i > from && bytes + added > ITEM_BYTES_MAX) {
                parts.add(queue.subList(from, i));
                from = i;
                bytes = 0;
            }
            bytes += added;
        }
        parts.add(queue.subList(from, queue.size()));
        return parts;
    }

    /**
     * Returns the entries that keep their Packet Identifiers. Each gap between them costs a PUBREL, which only QoS 2
     * justifies, so a queue at QoS 1 with gaps is sent with new ones.
     */
    private static List<Chunks.QueueEntry> resumed(List<Chunks.QueueEntry> outgoing) {
        List<Chunks.QueueEntry> inFlight =
                outgoing.stream().filter(Chunks.QueueEntry::isInFlight).toList();
        boolean keeps = !inFlight.isEmpty()
                && (inFlight.stream().anyMatch(entry -> entry.qos() == 2)
                        || Math.floorMod(
                                        inFlight.getLast().packetId()
                                                - inFlight.getFirst().packetId(),
                                        PACKET_IDS)
                                == inFlight.size() - 1);
        return keeps ? inFlight : List.of();
    }

    private long remainingSeconds(Chunks.Client client) {
        if (client.expiresEpochSeconds() == 0) {
            return client.expirySeconds();
        }
        long remaining = client.expiresEpochSeconds() - nowEpochSeconds;
        // Mosquitto adds even the interval that means "never" to the time of the disconnect.
        return client.expirySeconds() == NEVER_EXPIRES && remaining > NEVER_EXPIRES / 2
                ? NEVER_EXPIRES
                : Math.min(remaining, NEVER_EXPIRES);
    }

    private MigratedSession describe(MosquittoDatabase.Session session, List<Chunks.QueueEntry> resumed) {
        List<MigratedSubscription> subscriptions = session.subscriptions().stream()
                .filter(each -> !TopicFilters.isShared(TopicFilters.canonical(each.filter())))
                .map(each -> new MigratedSubscription(
                        each.filter(), each.qos(), each.noLocal(), each.retainAsPublished(), nullIfZero(each.id())))
                .toList();
        target.omit(
                "Shared Subscriptions, whose members must subscribe again",
                session.subscriptions().size() - (long) subscriptions.size());
        List<Integer> unreleased = session.entries().stream()
                .filter(entry -> entry.incoming() && entry.qos() == 2 && entry.packetId() != 0)
                .map(Chunks.QueueEntry::packetId)
                .toList();
        String user = session.client().user();
        return new MigratedSession(
                remainingSeconds(session.client()),
                owners != Owners.FIRST_USER && !user.isEmpty() ? user : null,
                subscriptions,
                resumed.isEmpty() ? null : resumed.getFirst().packetId(),
                resumed.isEmpty() ? null : resumed.getLast().packetId(),
                unreleased.isEmpty() ? null : unreleased,
                owners == Owners.LAST_USER ? null : true);
    }

    private void addPart(
            long itemNumber,
            String clientId,
            @Nullable MigratedSession head,
            List<Chunks.QueueEntry> part,
            boolean keepsIds)
            throws InterruptedException {
        List<MigratedMessage> messages = new ArrayList<>();
        long bytes = head == null
                ? 0
                : head.subscriptions().stream()
                        .mapToLong(each -> MESSAGE_BYTES + each.filter().length())
                        .sum();
        for (Chunks.QueueEntry entry : part) {
            Chunks.StoredMessage stored = database.message(entry.messageId());
            if (isImportable(stored, "a message for " + clientId)) {
                messages.add(message(
                        stored,
                        entry.qos(),
                        entry.retain(),
                        keepsIds && entry.isInFlight() ? entry.packetId() : 0,
                        entry.subscriptionId()));
                bytes += bytesOf(stored);
            }
        }
        target.add(
                new MigrationItem(itemNumber, head == null ? "queue" : "session", clientId, head, messages),
                bytes + clientId.length());
    }

    private boolean isImportable(Chunks.StoredMessage stored, String subject) {
        if (stored.expiresEpochSeconds() != 0 && stored.expiresEpochSeconds() <= nowEpochSeconds) {
            target.omit("expired messages", 1);
            return false;
        }
        if (bytesOf(stored) > MESSAGE_BYTES_MAX) {
            target.reject(subject, "it is larger than 12 MiB");
            return false;
        }
        return true;
    }

    private static long bytesOf(Chunks.StoredMessage stored) {
        return (long) MESSAGE_BYTES
                + stored.topic().length()
                + stored.payload().remaining()
                + stored.properties().remaining();
    }

    private MigratedMessage message(
            Chunks.StoredMessage stored, int qos, boolean retain, int packetId, int subscriptionId) {
        Long expirySeconds = stored.expiresEpochSeconds() == 0
                ? null
                : Math.min(NEVER_EXPIRES, stored.expiresEpochSeconds() - nowEpochSeconds);
        return new MigratedMessage(
                stored.topic(),
                base64(stored.payload()),
                qos,
                retain,
                base64(stored.properties()),
                expirySeconds,
                nullIfZero(packetId),
                nullIfZero(subscriptionId));
    }

    private static @Nullable String base64(ByteBuffer bytes) {
        return bytes.hasRemaining() ? Base64.getEncoder().encodeToString(Chunks.bytes(bytes)) : null;
    }

    private static @Nullable Integer nullIfZero(int value) {
        return value == 0 ? null : value;
    }
}
