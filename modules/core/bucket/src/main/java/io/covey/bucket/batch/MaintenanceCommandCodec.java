package io.covey.bucket.batch;

import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.command.SessionSelection;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;

/** Serializes the fields of {@link MaintenanceCommand}s for {@link CommandCodec}, which handles the tags. */
final class MaintenanceCommandCodec {
    private MaintenanceCommandCodec() {}

    static ByteWriter writeEvictMessages(ByteWriter out, MaintenanceCommand.EvictMessages make) {
        return out.varLong(make.bytes());
    }

    static Command readEvictMessages(ByteReader in) {
        return new MaintenanceCommand.EvictMessages(in.varLong());
    }

    static ByteWriter writeEnforceLimits(ByteWriter out, MaintenanceCommand.EnforceLimits keep) {
        return out.varLong(keep.expirySecondsMax());
    }

    static Command readEnforceLimits(ByteReader in) {
        return new MaintenanceCommand.EnforceLimits(in.varLong());
    }

    static ByteWriter writeListSessions(ByteWriter out, MaintenanceCommand.ListSessions list) {
        list.selection().write(out);
        out.u8(list.order().ordinal()).varInt(list.max());
        return out;
    }

    static Command readListSessions(ByteReader in) {
        return new MaintenanceCommand.ListSessions(
                SessionSelection.read(in), MaintenanceCommand.SortOrder.of(in.u8()), in.varInt());
    }

    static ByteWriter writeDeleteSessions(ByteWriter out, MaintenanceCommand.DeleteSessions delete) {
        delete.selection().write(out);
        return out;
    }

    static Command readDeleteSessions(ByteReader in) {
        return new MaintenanceCommand.DeleteSessions(SessionSelection.read(in));
    }

    static ByteWriter writeFindSubscriptions(ByteWriter out, MaintenanceCommand.FindSubscriptions find) {
        return out.string(find.topic()).varInt(find.max());
    }

    static Command readFindSubscriptions(ByteReader in) {
        return new MaintenanceCommand.FindSubscriptions(in.string(), in.varInt());
    }

    static ByteWriter writeFindSessions(ByteWriter out, MaintenanceCommand.FindSessions find) {
        find.filter().write(out);
        out.string(find.after()).varInt(find.max());
        return out;
    }

    static Command readFindSessions(ByteReader in) {
        return new MaintenanceCommand.FindSessions(SessionFilter.read(in), in.string(), in.varInt());
    }

    static ByteWriter writeReadQueue(ByteWriter out, MaintenanceCommand.ReadQueue read) {
        return out.string(read.clientId()).bool(read.onlyWaiting()).varInt(read.max());
    }

    static Command readReadQueue(ByteReader in) {
        return new MaintenanceCommand.ReadQueue(in.string(), in.bool(), in.varInt());
    }

    static ByteWriter writePurgeQueue(ByteWriter out, MaintenanceCommand.PurgeQueue remove) {
        ListCodec.write(remove.fingerprints(), ByteWriter::i64, out.string(remove.clientId()));
        return out;
    }

    static Command readPurgeQueue(ByteReader in) {
        return new MaintenanceCommand.PurgeQueue(in.string(), ListCodec.read(in, ByteReader::i64));
    }

    static ByteWriter writeReadWills(ByteWriter out, MaintenanceCommand.ReadWills read) {
        return out.varLong(read.after()).i64(read.createdBeforeMillis());
    }

    static ByteWriter writeTrim(ByteWriter out, MaintenanceCommand.TrimTenant trim) {
        return out.string(trim.tenant()).varLong(trim.keptBytes()).varLong(trim.quota());
    }

    static ByteWriter writeListPending(ByteWriter out, MaintenanceCommand.ListPendingSessions list) {
        list.shard().write(out);
        return out;
    }

    static ByteWriter writeFindRetained(ByteWriter out, MaintenanceCommand.FindRetained find) {
        ListCodec.write(find.reads(), (to, read) -> to.string(read.filter()).string(read.after()), out);
        return out;
    }

    static Command readFindRetained(ByteReader in) {
        return new MaintenanceCommand.FindRetained(
                ListCodec.read(in, from -> new Command.ReadRetained(from.string(), from.string())));
    }

    static ByteWriter writeLoadSpilled(ByteWriter out, MaintenanceCommand.LoadSpilled load) {
        ListCodec.write(load.parts(), QueuePart::write, out);
        return out;
    }
}
