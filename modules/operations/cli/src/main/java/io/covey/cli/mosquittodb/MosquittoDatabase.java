package io.covey.cli.mosquittodb;

import io.covey.protocol.ProtocolViolation;
import java.lang.foreign.MemorySegment;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * An index of a mosquitto.db. Creating it validates every chunk and every reference, so that a damaged file is rejected
 * before anything is imported. It keeps only offsets, because the file may be larger than the heap.
 */
final class MosquittoDatabase {
    private static final byte[] MAGIC = "\0\u00B5\0mosquitto db".getBytes(StandardCharsets.ISO_8859_1);
    static final int MAGIC_BYTES = MAGIC.length;

    /** The magic bytes, an unused checksum and the version. */
    private static final int FILE_HEADER_BYTES = MAGIC_BYTES + 2 * Integer.BYTES;
    /** The type and the length. */
    private static final int CHUNK_HEADER_BYTES = 2 * Integer.BYTES;

    private static final int OLDEST_VERSION = 5;
    private static final int NEWEST_VERSION = 6;
    /** The largest MQTT packet, with its publisher's client id and user. */
    private static final int CHUNK_BYTES_MAX = (1 << 28) + (1 << 18);

    /** A client with its subscriptions, and its messages in both directions in Mosquitto's order. */
    record Session(
            Chunks.Client client, List<Chunks.ClientSubscription> subscriptions, List<Chunks.QueueEntry> entries) {}

    /** The offsets of some chunks. */
    private static final class Offsets {
        private long[] values = new long[2];
        private int size;

        void add(long offset) {
            values = size < values.length ? values : Arrays.copyOf(values, 2 * size);
            values[size++] = offset;
        }

        LongStream stream() {
            return Arrays.stream(values, 0, size);
        }
    }

    private final MemorySegment file;
    private final int version;
    private final Map<Long, Long> messages = new HashMap<>();
    /** The chunks of each client, starting with its own. */
    private final Map<String, Offsets> clients = new LinkedHashMap<>();

    private final Offsets retained = new Offsets();
    private long orphans;

    /** @throws DamagedDatabaseException if the file is invalid, or has an unsupported version */
    MosquittoDatabase(MemorySegment file) {
        this.file = file;
        Chunks.require(
                file.byteSize() > FILE_HEADER_BYTES && hasMagic(Chunks.bytes(buffer(0, MAGIC_BYTES))),
                "it does not start like a mosquitto.db");
        version = buffer(FILE_HEADER_BYTES - Integer.BYTES, Integer.BYTES).getInt();
        Chunks.require(
                version >= OLDEST_VERSION && version <= NEWEST_VERSION,
                "it has the format version " + version
                        + ", but only 5 and 6 are supported; start and stop Mosquitto 2.0 once to convert an older file");
        for (long offset = FILE_HEADER_BYTES; offset < file.byteSize(); ) {
            try {
                offset += CHUNK_HEADER_BYTES + index(offset);
            } catch (DamagedDatabaseException | ProtocolViolation | BufferUnderflowException invalid) {
                throw new DamagedDatabaseException("it is damaged at byte " + offset + ": "
                        + Objects.requireNonNullElse(invalid.getMessage(), "the chunk is too short"));
            }
        }
    }

    static boolean hasMagic(byte[] start) {
        return Arrays.equals(start, MAGIC);
    }

    private ByteBuffer buffer(long offset, long length) {
        Chunks.require(length <= file.byteSize() - offset, "the file is truncated");
        Chunks.require(length <= CHUNK_BYTES_MAX, "the chunk is too long");
        return file.asSlice(offset, length).asByteBuffer();
    }

    private int typeAt(long offset) {
        return buffer(offset, CHUNK_HEADER_BYTES).getInt();
    }

    private ByteBuffer bodyAt(long offset) {
        return buffer(
                offset + CHUNK_HEADER_BYTES,
                Integer.toUnsignedLong(buffer(offset, CHUNK_HEADER_BYTES).getInt(Integer.BYTES)));
    }

    /** Validates and records a chunk, and returns its length. Mosquitto writes a chunk after those that it refers to. */
    private long index(long offset) {
        ByteBuffer body = bodyAt(offset);
        int length = body.remaining();
        int type = typeAt(offset);
        Chunks.require(
                (type == Chunks.CONFIGURATION) == (offset == FILE_HEADER_BYTES),
                "the configuration is not the first chunk");
        switch (type) {
            case Chunks.CONFIGURATION -> Chunks.configuration(body);
            case Chunks.MESSAGE ->
                Chunks.require(
                        messages.put(Chunks.message(body).id(), offset) == null, "two messages have the same id");
            case Chunks.CLIENT -> {
                Offsets own = new Offsets();
                own.add(offset);
                Chunks.require(
                        clients.put(Chunks.client(body, version).clientId(), own) == null,
                        "two clients have the same id");
            }
            case Chunks.QUEUE_ENTRY -> {
                Chunks.QueueEntry entry = Chunks.queueEntry(body);
                Chunks.require(messages.containsKey(entry.messageId()), "a queued message is missing");
                Chunks.require(addTo(entry.clientId(), offset), "the client of a queued message is missing");
            }
            // Mosquitto also saves the subscriptions of some connected clients whose sessions it does not save.
            case Chunks.SUBSCRIPTION ->
                orphans += addTo(Chunks.subscription(body).clientId(), offset) ? 0 : 1;
            case Chunks.RETAINED -> {
                Chunks.require(messages.containsKey(Chunks.retained(body)), "a retained message is missing");
                retained.add(offset);
            }
            default -> throw new DamagedDatabaseException("the type of the chunk is unknown");
        }
        return length;
    }

    private boolean addTo(String clientId, long offset) {
        Offsets own = clients.get(clientId);
        if (own != null) {
            own.add(offset);
        }
        return own != null;
    }

    /** Returns the number of subscriptions whose client is not in the file. */
    long orphanedSubscriptions() {
        return orphans;
    }

    /** Decodes the sessions one at a time. */
    Iterable<Session> sessions() {
        return () -> clients.values().stream().map(this::session).iterator();
    }

    private Session session(Offsets own) {
        return new Session(
                Chunks.client(bodyAt(own.values[0]), version),
                bodies(own, Chunks.SUBSCRIPTION).map(Chunks::subscription).toList(),
                bodies(own, Chunks.QUEUE_ENTRY).map(Chunks::queueEntry).toList());
    }

    private Stream<ByteBuffer> bodies(Offsets offsets, int type) {
        return offsets.stream().filter(offset -> typeAt(offset) == type).mapToObj(this::bodyAt);
    }

    /** Decodes the retained messages one at a time. */
    Iterable<Chunks.StoredMessage> retained() {
        return () -> bodies(retained, Chunks.RETAINED)
                .map(body -> message(Chunks.retained(body)))
                .iterator();
    }

    /** Decodes a message to which a chunk refers. */
    Chunks.StoredMessage message(long id) {
        return Chunks.message(bodyAt(Objects.requireNonNull(messages.get(id))));
    }
}
