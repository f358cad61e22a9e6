package io.covey.storage.chunk;

import io.covey.storage.CorruptFileException;
import io.covey.storage.rocksdb.ChunkDatabase;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies one partition's queue files in slices. A damaged database is set aside as after a failed read, which starts
 * the copy from other replicas. Confined to one thread.
 */
public final class QueueScrub {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.storage.QueueScrub");

    private final ChunkStore store;
    private final int partition;
    private final ChunkDatabase.Cursor cursor = new ChunkDatabase.Cursor();
    private State state = State.READING;

    /** The progress or result of the scrub. */
    public enum State {
        READING,
        INTACT,
        SET_ASIDE,
        /** The open database is the only way left to read the messages, so it stays in use. */
        UNREPAIRABLE
    }

    public QueueScrub(ChunkStore store, int partition) {
        this.store = store;
        this.partition = partition;
    }

    public State state() {
        return state;
    }

    /** Verifies about this many bytes, and returns their number. Blocks on the disk. */
    public long next(long bytesMax) throws IOException {
        PartitionChunks chunks = store.of(partition);
        ChunkDatabase database = chunks.settledDatabase();
        if (database == null) {
            state = State.INTACT;
            return 0;
        }
        try {
            long bytes = verifyTwice(database, bytesMax);
            state = cursor.isAtEnd() ? State.INTACT : State.READING;
            return bytes;
        } catch (CorruptFileException corrupt) {
            handle(database, corrupt);
        } catch (IOException failure) {
            if (database
                    == chunks.settledDatabase()) { // otherwise it was closed, and the next slice uses its successor
                throw failure;
            }
        }
        return 0;
    }

    /** Confirms damage with a second read, since the first may have met a write of the database's manifest. */
    private long verifyTwice(ChunkDatabase database, long bytesMax) throws IOException {
        try {
            return database.verify(cursor, bytesMax);
        } catch (CorruptFileException suspected) {
            LOG.debug("verifying queue files again; partition={} cause={}", partition, suspected.getMessage());
            return database.verify(cursor, bytesMax);
        }
    }

    private void handle(ChunkDatabase database, CorruptFileException corrupt) throws IOException {
        if (store.isReplicated() || database.canReopen()) {
            store.of(partition).setAside(database, corrupt);
            state = State.SET_ASIDE;
        } else {
            LOG.error(
                    "queue files are damaged, and would not open after a restart; partition={} cause={}. Take an online"
                            + " backup or consume the queues before you stop the node",
                    partition,
                    corrupt.getMessage());
            state = State.UNREPAIRABLE;
        }
    }
}
