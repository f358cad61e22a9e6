package io.covey.storage.log;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.storage.LogFormat;
import io.covey.storage.disk.Disk;
import java.io.IOException;

/**
 * The state of the {@link Scrubber} that outlasts a restart. Losing it only repeats a pass, so it is never synced.
 *
 * @param completedMillis the wall-clock time at which the last complete pass ended, or 0
 * @param nextPartition the partition with whose queue files an interrupted pass resumes, or 0 if none was interrupted
 */
record ScrubProgress(long completedMillis, int nextPartition) {
    static final String FILE = "covey.scrub";
    static final ScrubProgress NONE = new ScrubProgress(0, 0);

    private static final int BODY_BYTES = Long.BYTES + Integer.BYTES;

    /** Returns {@link #NONE} if the file is missing or invalid. */
    static ScrubProgress read(Disk disk) throws IOException {
        byte[] bytes = disk.list().contains(FILE) ? disk.read(FILE) : new byte[0];
        if (bytes.length != BODY_BYTES + Integer.BYTES) {
            return NONE;
        }
        ByteReader in = new ByteReader(bytes);
        ScrubProgress found = new ScrubProgress(in.i64(), in.i32());
        return in.i32() == LogFormat.crc(bytes, 0, BODY_BYTES) ? found : NONE;
    }

    void write(Disk disk) throws IOException {
        ByteWriter bytes =
                new ByteWriter(BODY_BYTES + Integer.BYTES).i64(completedMillis).i32(nextPartition);
        bytes.i32(LogFormat.crc(bytes.array(), 0, BODY_BYTES));
        try (Disk.Output out = disk.create(FILE)) {
            out.write(bytes.array(), 0, bytes.size());
        }
    }
}
