package io.covey.bucket.batch;

import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/** A batch, and how the owner applied it. */
public record AppliedBatch(Batch batch, ReplicationStep step) {
    /** The estimated size of an entry without its commands. */
    private static final int ENTRY_BYTES = 256;

    /** Returns the estimated heap size. */
    public long sizeBytes() {
        long size = ENTRY_BYTES;
        for (Command command : batch.commands()) {
            size += command.sizeBytes();
        }
        return size;
    }

    /** Returns whether applying the batch can produce chunks, of which the log may hold the only durable copy. */
    public boolean mayWriteChunks() {
        return step.spill() != null
                || batch.commands().stream()
                        .anyMatch(command -> command instanceof MaintenanceCommand.LoadSpilled load
                                && load.parts().stream().anyMatch(QueuePart::rewrite));
    }

    public void write(ByteWriter out) {
        step.write(out);
        BatchCodec.write(batch, out);
    }

    public static AppliedBatch read(ByteReader in) {
        ReplicationStep step = ReplicationStep.read(in);
        return new AppliedBatch(BatchCodec.readBatch(in), step);
    }
}
