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
import org.jspecify.annotations.Nullable;

/**
 * An index of a mosquitto.db. Creating it validates every chunk, so that a damaged file is rejected
 * before anything is imported. It keeps only offsets, because the file may be larger than the heap.
 */
final class MosquittoDatabase {
    private static final byte[] MAGIC = "\0\u00B5\0mosquitto db".getBytes(StandardCharsets.ISO_8859_1);
    static final int MAGIC_BYTES = MAGIC.length;

    /** The magic bytes, an unused checksum and the version. */
    private static final int FILE_HEADER_BYTES = MAGIC_BYTES + 2 * Integer.BYTES;

    private static final int OLDEST_VERSION = 2;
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
    /** The size of a chunk's type and length. */
    private final int headerBytes;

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
                "it has the format version " + version + ", but only 2 to 6 are supported");
        headerBytes = (isOld() ? Short.BYTES : Integer.BYTES) + Integer.BYTES;
        for (long offset = FILE_HEADER_BYTES; offset < file.byteSize(); ) {
            try {
                offset += headerBytes + index(offset);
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

    /** Returns whether the file is from a Mosquitto without MQTT 5. */
    boolean isOld() {
        return version <= OldChunks.NEWEST_VERSION;
    }

    private int typeAt(long offset) {
        ByteBuffer header = buffer(offset, headerBytes);
        return isOld() ? header.getChar() : header.getInt();
    }

    private ByteBuffer bodyAt(long offset) {
        long start = offset + headerBytes;
        if (isOld() && typeAt(offset) == Chunks.MESSAGE) {
            // Mosquitto ignores the length of such a chunk when it reads the file, so only the fields are reliable.
            ByteBuffer rest = buffer(start, Math.min(file.byteSize() - start, CHUNK_BYTES_MAX));
            OldChunks.message(rest, version);
            return rest.flip();
        }
        return buffer(start, Integer.toUnsignedLong(buffer(offset, headerBytes).getInt(headerBytes - Integer.BYTES)));
    }

    private Chunks.Client client(ByteBuffer body) {
        return isOld() ? OldChunks.client(body, version) : Chunks.client(body, version);
    }

    private Chunks.StoredMessage storedMessage(ByteBuffer body) {
        return isOld() ? OldChunks.message(body, version) : Chunks.message(body);
    }

    private Chunks.QueueEntry queueEntry(ByteBuffer body) {
        return isOld() ? OldChunks.queueEntry(body) : Chunks.queueEntry(body);
    }

    private Chunks.ClientSubscription subscription(ByteBuffer body) {
        return isOld() ? OldChunks.subscription(body) : Chunks.subscription(body);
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
            case Chunks.CONFIGURATION -> {
                if (isOld()) {
                    OldChunks.configuration(body);
                } else {
                    Chunks.configuration(body);
                }
            }
            case Chunks.MESSAGE ->
                Chunks.require(messages.put(storedMessage(body).id(), offset) == null, "two messages have the same id");
            case Chunks.CLIENT -> {
                Offsets own = new Offsets();
                own.add(offset);
                Chunks.require(clients.put(client(body).clientId(), own) == null, "two clients have the same id");
            }
            case Chunks.QUEUE_ENTRY ->
                Chunks.require(addTo(queueEntry(body).clientId(), offset), "the client of a queued message is missing");
            // Mosquitto also saves the subscriptions of some connected clients whose sessions it does not save.
            case Chunks.SUBSCRIPTION -> orphans += addTo(subscription(body).clientId(), offset) ? 0 : 1;
            case Chunks.RETAINED -> {
                Chunks.retained(body);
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
                client(bodyAt(own.values[0])),
                bodies(own, Chunks.SUBSCRIPTION).map(this::subscription).toList(),
                bodies(own, Chunks.QUEUE_ENTRY).map(this::queueEntry).toList());
    }

    private Stream<ByteBuffer> bodies(Offsets offsets, int type) {
        return offsets.stream().filter(offset -> typeAt(offset) == type).mapToObj(this::bodyAt);
    }

    /** Returns the ids of the retained messages. */
    Iterable<Long> retained() {
        return () -> bodies(retained, Chunks.RETAINED).map(Chunks::retained).iterator();
    }

    /** Decodes a message to which a chunk refers. Returns null if the file lacks it, which Mosquitto tolerates. */
    Chunks.@Nullable StoredMessage message(long id) {
        Long offset = messages.get(id);
        return offset == null ? null : storedMessage(bodyAt(offset));
    }
}
