package io.covey.bucket.batch;

import io.covey.bucket.command.CommandType;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.loan.LoanGrant;
import io.covey.bucket.model.UnknownFormatException;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.routing.ShardAddress;
import java.util.List;

/**
 * Serializes batches and their results for the network and the write-ahead log. The first byte is the format version;
 * reading a newer version throws {@link UnknownFormatException}.
 *
 * <p>Version 2 has {@code Command.CompleteTakeover}, and a list of predecessors in {@link Result.SessionOpened} where version 1 has one
 * connection. Version 3 also has {@code Command.OpenSession.ticket} and {@link Result.ConnectedElsewhere}.
 */
public final class BatchCodec {
    /** The version that this release writes. It also reads the earlier ones. */
    static final int FORMAT = 3;

    // The flags of a result.
    private static final int ROUTES_CHANGED = 1;
    private static final int WITH_LOANS = 2;

    private BatchCodec() {}

    public static void write(Batch batch, ByteWriter out) {
        out.u8(FORMAT);
        batch.sender().write(out);
        out.varLong(batch.sequence()).varLong(batch.timeMillis());
        ListCodec.write(batch.commands(), CommandType::write, out);
    }

    /**
     * Overwrites the timestamp of a serialized batch in place, which is cheaper than serializing the batch again.
     *
     * @return false if the new timestamp encodes to a different length, which happens only for times decades apart
     */
    public static boolean retime(byte[] batch, int length, long millis) {
        ByteReader in = new ByteReader(batch, 0, length);
        checkFormat("a batch", in.u8());
        ShardAddress.read(in);
        in.varLong();
        int from = length - in.remaining();
        in.varLong();
        int size = length - in.remaining() - from;
        ByteWriter time = new ByteWriter(Long.BYTES + 2).varLong(millis);
        if (time.size() != size) {
            return false;
        }
        System.arraycopy(time.array(), 0, batch, from, size);
        return true;
    }

    /** Reads what {@link #write(Batch, ByteWriter)} wrote. */
    public static Batch readBatch(ByteReader in) {
        int format = checkFormat("a batch", in.u8());
        return new Batch(
                ShardAddress.read(in),
                in.varLong(),
                in.varLong(),
                ListCodec.read(in, reader -> CommandType.read(reader, format)));
    }

    public static void write(BatchResult result, ByteWriter out) {
        out.u8(FORMAT);
        ListCodec.write(result.results(), ResultCodec::write, out);
        RouteDelta routes = result.routes();
        out.varLong(routes.version())
                .u8((routes.changed() ? ROUTES_CHANGED : 0) | (result.loans().isEmpty() ? 0 : WITH_LOANS));
        if (routes.changed()) {
            ListCodec.write(routes.added(), ByteWriter::string, out);
            ListCodec.write(routes.removed(), ByteWriter::string, out);
        }
        ListCodec.write(result.outbox(), (writer, entry) -> entry.write(writer), out);
        if (!result.loans().isEmpty()) {
            ListCodec.write(result.loans(), LoanGrant::write, out);
        }
    }

    /** Reads what {@link #write(BatchResult, ByteWriter)} wrote. */
    public static BatchResult readResult(ByteReader in) {
        int format = checkFormat("a batch's result", in.u8());
        List<Result> results = ListCodec.read(in, reader -> ResultCodec.read(reader, format));
        long version = in.varLong();
        int flags = in.u8();
        RouteDelta routes = (flags & ROUTES_CHANGED) != 0
                ? new RouteDelta(
                        version, true, ListCodec.read(in, ByteReader::string), ListCodec.read(in, ByteReader::string))
                : new RouteDelta(version, false, List.of(), List.of());
        return new BatchResult(
                results,
                routes,
                ListCodec.read(in, OutboxEntry::read),
                (flags & WITH_LOANS) != 0 ? ListCodec.read(in, LoanGrant::read) : List.of());
    }

    private static int checkFormat(String what, int format) {
        if (format < 1 || format > FORMAT) {
            throw new UnknownFormatException(what, format, FORMAT);
        }
        return format;
    }
}
