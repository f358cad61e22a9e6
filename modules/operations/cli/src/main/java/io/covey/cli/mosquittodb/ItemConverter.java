package io.covey.cli.mosquittodb;

import static io.covey.cli.mosquittodb.Chunks.NEVER_EXPIRES;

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
import java.util.Map;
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

    private static final int PACKET_IDS = 65_535;

    /** Receives the result of a conversion. */
    interface Target {
        /** @param bytes the item's estimated size before Base64 */
        void add(MigrationItem item, long bytes) throws InterruptedException;

        /** Counts things that need no import, such as "expired sessions". */
        void omit(String what, long count);

        /** Reports and counts data that cannot be imported. */
        void reject(String subject, String reason, Map<DataKind, Integer> lost);
    }

    private final MosquittoDatabase database;
    private final Predicate<String> excluded;
    private final Predicate<String> bridges;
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

    /**
     * @param excluded selects the client ids to leave out
     * @param bridges selects the local client ids of the bridges in Mosquitto's configuration
     */
    ItemConverter(
            MosquittoDatabase database,
            Predicate<String> excluded,
            Predicate<String> bridges,
            Owners owners,
            long nowEpochSeconds,
            Target target) {
        this.database = database;
        this.excluded = excluded;
        this.bridges = bridges;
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
                target.omit(
                        "messages of excluded sessions",
                        session.entries().stream()
                                .filter(entry -> !entry.isReceived())
                                .count());
            } else {
                convert(session);
                session.entries().stream()
                        .filter(entry -> entry.incoming() && entry.qos() > 0)
                        .forEach(unreleased::add);
            }
        }
        for (long id : database.retained()) {
            Chunks.StoredMessage message = database.message(id);
            if (message != null
                    && (message.topic().startsWith("$SYS/")
                            || !message.payload().hasRemaining())) {
                target.omit("retained messages that are empty or under $SYS", 1);
            } else {
                addSingle(DataKind.RETAINED, id, "");
            }
        }
        // Mosquitto forwards a QoS 2 message only at PUBREL. They come last, so that the imported sessions get them.
        for (Chunks.QueueEntry entry : unreleased) {
            addSingle(DataKind.UNRELEASED, entry.messageId(), " from " + Chunks.shown(entry.clientId()));
        }
    }

    private void addSingle(DataKind kind, long messageId, String client) throws InterruptedException {
        number++;
        Chunks.StoredMessage stored = importable(kind, messageId, client);
        if (stored != null) {
            boolean isRetained = kind == DataKind.RETAINED;
            MigratedMessage message = message(stored, isRetained ? stored.qos() : 2, stored.retain(), 0, 0);
            target.add(
                    new MigrationItem(number, isRetained ? "retained" : "publish", null, null, List.of(message)),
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
        int unsent = parts.stream().mapToInt(List::size).sum();
        // Nothing would ever consume the queue of Mosquitto's own end of a bridge.
        boolean isBridge =
                bridges.test(client.clientId()) || (client.clientId().startsWith("local.") && client.port() == 0);
        String problem = client.problem();
        if (isBridge && unsent > 0) {
            reject(
                    session,
                    unsent,
                    "it is one of Mosquitto's bridges, which has yet to send " + unsent
                            + " messages; stop Mosquitto only after it has sent them");
        } else if (isBridge) {
            target.omit("sessions of Mosquitto's bridges", 1);
        } else if (client.expirySeconds() == 0 && unsent > 0) {
            reject(
                    session,
                    unsent,
                    "it has " + unsent + " messages, but a Session Expiry Interval of 0. Mosquitto before 2.0.16 saves"
                            + " its bridges like that, and so does a conversion from format 4 or older; for the"
                            + " latter, import the original file");
        } else if (remainingSeconds(client) <= 0) {
            target.omit("expired sessions", 1);
            target.omit("messages of expired sessions", unsent);
        } else if (problem != null) {
            reject(session, unsent, problem);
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

    private void reject(MosquittoDatabase.Session session, int unsent, String reason) {
        target.reject(
                "the session " + Chunks.shown(session.client().clientId()),
                reason,
                Map.of(
                        DataKind.SESSIONS,
                        1,
                        DataKind.SUBSCRIPTIONS,
                        session.subscriptions().size(),
                        DataKind.QUEUED,
                        unsent));
    }

    /** Splits a queue into at least one part. */
    private List<List<Chunks.QueueEntry>> split(List<Chunks.QueueEntry> queue) {
        List<List<Chunks.QueueEntry>> parts = new ArrayList<>();
        int from = 0;
        long bytes = 0;
        for (int i = 0; i < queue.size(); i++) {
            Chunks.StoredMessage stored = database.message(queue.get(i).messageId());
            long added = stored == null ? 0 : bytesOf(stored);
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
        List<MigratedSubscription> subscriptions = new ArrayList<>();
        for (Chunks.ClientSubscription each : session.subscriptions()) {
            if (!each.hasValidFilter()) {
                target.reject(
                        "the subscription " + Chunks.shown(each.filter()) + " of " + each.clientId(),
                        "it is not a valid Topic Filter",
                        Map.of(DataKind.SUBSCRIPTIONS, 1));
            } else if (TopicFilters.isShared(TopicFilters.canonical(each.filter()))) {
                target.omit("Shared Subscriptions, whose members must subscribe again", 1);
            } else {
                subscriptions.add(new MigratedSubscription(
                        each.filter(), each.qos(), each.noLocal(), each.retainAsPublished(), nullIfZero(each.id())));
            }
        }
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
            Chunks.StoredMessage stored = importable(DataKind.QUEUED, entry.messageId(), " for " + clientId);
            if (stored != null) {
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

    /**
     * Returns a message, or null after it has reported why the message is left out.
     *
     * @param client follows the topic in the report
     */
    private Chunks.@Nullable StoredMessage importable(DataKind kind, long messageId, String client) {
        Chunks.StoredMessage stored = database.message(messageId);
        String noun = kind == DataKind.RETAINED ? "retained message" : "message";
        if (stored == null) {
            target.reject("a " + noun + client, "the file refers to it, but lacks it", Map.of(kind, 1));
            return null;
        }
        if (stored.expiresEpochSeconds() != 0 && stored.expiresEpochSeconds() <= nowEpochSeconds) {
            target.omit("expired messages", 1);
            return null;
        }
        String problem = bytesOf(stored) > MESSAGE_BYTES_MAX ? "it is larger than 12 MiB" : stored.problem();
        if (problem != null) {
            target.reject("the " + noun + " on " + Chunks.shown(stored.topic()) + client, problem, Map.of(kind, 1));
            return null;
        }
        return stored;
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
