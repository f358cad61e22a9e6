package io.covey.bucket.command;

import io.covey.bucket.chunk.SpilledEntry;
import io.covey.bucket.model.FormatVersion;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import java.util.List;
import java.util.UUID;

/**
 * Stores an item from another broker, unless an earlier run of the import has. Existing sessions and retained messages
 * never change. Returns {@link Result.Imported}, {@link Result.QuotaExceeded}, or {@link Result.Fenced} if the previous
 * item was rejected.
 *
 * @param importId the same for all runs with the same items
 * @param previous the number of the unconfirmed item that the sender has sent to this bucket before, or 0
 * @param number the item's position in the import, from 1
 * @param dryRun whether to report the result without a change, and without checking quotas
 */
public record ImportStep(UUID importId, long previous, long number, boolean dryRun, ImportItem item)
        implements Command.ImportBase {
    public ImportStep {
        if (item instanceof ImportItem.Session session) {
            var _ = session.preparation(); // a bucket must not throw
        }
    }

    @Override
    public CommandType type() {
        return CommandType.IMPORT_ITEM;
    }

    @Override
    public int formatMin() {
        return dryRun ? ANY_FORMAT : FormatVersion.IMPORTS;
    }

    @Override
    public boolean isQuery() {
        return dryRun;
    }

    @Override
    public long sizeBytes() {
        long own = item instanceof ImportItem.Session session
                ? session.preparation().sizeBytes()
                : BYTES;
        return own + item.entries().stream().mapToLong(SpilledEntry::queueBytes).sum();
    }

    @Override
    public List<byte[]> addLargePayloads(List<byte[]> found) {
        List<byte[]> all = found;
        for (SpilledEntry entry : item.entries()) {
            all = entry.message().addIfLarge(all);
        }
        return all;
    }

    @Override
    public void write(ByteWriter out) {
        out.i64(importId.getMostSignificantBits()).i64(importId.getLeastSignificantBits());
        ImportItem.write(item, out.varLong(previous).varLong(number).bool(dryRun));
    }

    static ImportStep read(ByteReader in) {
        return new ImportStep(new UUID(in.i64(), in.i64()), in.varLong(), in.varLong(), in.bool(), ImportItem.read(in));
    }
}
