package io.covey.storage.format;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.storage.FileNames;
import io.covey.storage.LogFormat;
import io.covey.storage.disk.Disk;
import io.covey.storage.disk.DiskReserve;
import java.io.IOException;
import java.util.List;

/**
 * The log segments and snapshots that a directory must have, so that recovery notices deleted files. It lists a file
 * only after that is synced, and stops listing it before it is deleted. An invalid manifest is ignored, so its content
 * needs no fsync.
 *
 * @param oldestSegment the position of the oldest segment that is needed
 * @param newestSegment the position of the newest segment
 * @param synced a position up to which the log was on the device
 * @param lostBefore the position before which an earlier start found records missing, or 0
 * @param snapshots the partitions that have a snapshot
 */
public record FileManifest(
        long oldestSegment, long newestSegment, long synced, long lostBefore, List<Integer> snapshots) {
    public static final String FILE = "covey.files";
    public static final FileManifest NONE = new FileManifest(Long.MAX_VALUE, 0, 0, 0, List.of());

    private static final int FORMAT = 1;

    /** Reads the parts of the manifest that still apply. */
    public static FileManifest read(Disk disk) throws IOException {
        List<String> files = disk.list();
        byte[] bytes = files.contains(FILE) ? disk.read(FILE) : new byte[0];
        int length = bytes.length - Integer.BYTES;
        if (length < 1
                || bytes[0] != FORMAT
                || new ByteReader(bytes, length, Integer.BYTES).i32() != LogFormat.crc(bytes, 0, length)) {
            return NONE;
        }
        ByteReader in = new ByteReader(bytes, 1, length - 1);
        FileManifest found =
                new FileManifest(in.i64(), in.i64(), in.i64(), in.i64(), ListCodec.read(in, ByteReader::varInt));
        // A later segment may be from an earlier release, which deletes files without updating the manifest.
        boolean outdated = files.stream().anyMatch(name -> LogFormat.base(name) > found.newestSegment);
        return outdated ? new FileManifest(Long.MAX_VALUE, 0, 0, found.lostBefore, List.of()) : found;
    }

    public boolean listsSameFiles(FileManifest other) {
        return oldestSegment == other.oldestSegment
                && newestSegment == other.newestSegment
                && snapshots.equals(other.snapshots);
    }

    /** Replaces the file atomically. */
    public void write(Disk disk, DiskReserve reserve) throws IOException {
        ByteWriter bytes = new ByteWriter(128)
                .u8(FORMAT)
                .i64(oldestSegment)
                .i64(newestSegment)
                .i64(synced)
                .i64(lostBefore);
        ListCodec.write(snapshots, ByteWriter::varInt, bytes);
        bytes.i32(LogFormat.crc(bytes.array(), 0, bytes.size()));
        String unfinished = FILE + FileNames.UNFINISHED;
        reserve.writeWithFullReserve(bytes.size(), () -> {
            try (Disk.Output out = disk.create(unfinished)) {
                out.write(bytes.array(), 0, bytes.size());
            }
            disk.rename(unfinished, FILE);
        });
    }
}
