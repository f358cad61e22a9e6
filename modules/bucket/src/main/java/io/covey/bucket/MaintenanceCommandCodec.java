package io.covey.bucket;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Lists;

/** Serializes {@link MaintenanceCommand}s. Their tags do not overlap with those in {@link CommandCodec}. */
final class MaintenanceCommandCodec {
    /** The lowest tag of these commands; lower ones belong to the other codecs. */
    static final int TAGS_FROM = 96;

    private static final int MAKE_ROOM = 96;
    private static final int KEEP_TO_LIMITS = 97;
    private static final int LIST_SESSIONS = 98;
    private static final int END_SESSIONS = 99;
    private static final int FIND_RECEIVERS = 100;

    private static final int FIND_SESSIONS = 101;
    private static final int READ_QUEUE = 102;
    private static final int REMOVE_WAITING = 103;
    private static final int FIND_RETAINED = 104;

    private MaintenanceCommandCodec() {}

    static void write(ByteWriter out, MaintenanceCommand command) {
        if (command instanceof MaintenanceCommand.MakeRoom make) {
            out.u8(MAKE_ROOM).varLong(make.bytes());
        } else if (command instanceof MaintenanceCommand.KeepToLimits keep) {
            out.u8(KEEP_TO_LIMITS).varLong(keep.expirySecondsMax());
        } else if (command instanceof MaintenanceCommand.ListSessions list) {
            list.selection().write(out.u8(LIST_SESSIONS));
            out.u8(list.order().ordinal()).varInt(list.max());
        } else if (command instanceof MaintenanceCommand.FindReceivers find) {
            out.u8(FIND_RECEIVERS).string(find.topic()).varInt(find.max());
        } else if (command instanceof MaintenanceCommand.FindSessions find) {
            find.filter().write(out.u8(FIND_SESSIONS));
            out.string(find.after()).varInt(find.max());
        } else if (command instanceof MaintenanceCommand.ReadQueue read) {
            out.u8(READ_QUEUE).string(read.clientId()).bool(read.onlyWaiting()).varInt(read.max());
        } else if (command instanceof MaintenanceCommand.FindRetained find) {
            Lists.write(
                    find.reads(), (to, read) -> to.string(read.filter()).string(read.after()), out.u8(FIND_RETAINED));
        } else if (command instanceof MaintenanceCommand.RemoveWaiting remove) {
            Lists.write(
                    remove.fingerprints(),
                    ByteWriter::i64,
                    out.u8(REMOVE_WAITING).string(remove.clientId()));
        } else {
            ((MaintenanceCommand.EndSessions) command).selection().write(out.u8(END_SESSIONS));
        }
    }

    static Command read(int tag, ByteReader in) {
        return switch (tag) {
            case MAKE_ROOM -> new MaintenanceCommand.MakeRoom(in.varLong());
            case KEEP_TO_LIMITS -> new MaintenanceCommand.KeepToLimits(in.varLong());
            case LIST_SESSIONS ->
                new MaintenanceCommand.ListSessions(
                        SessionSelection.read(in), MaintenanceCommand.Order.of(in.u8()), in.varInt());
            case END_SESSIONS -> new MaintenanceCommand.EndSessions(SessionSelection.read(in));
            case FIND_RECEIVERS -> new MaintenanceCommand.FindReceivers(in.string(), in.varInt());
            case FIND_SESSIONS -> new MaintenanceCommand.FindSessions(SessionFilter.read(in), in.string(), in.varInt());
            case READ_QUEUE -> new MaintenanceCommand.ReadQueue(in.string(), in.bool(), in.varInt());
            case REMOVE_WAITING -> new MaintenanceCommand.RemoveWaiting(in.string(), Lists.read(in, ByteReader::i64));
            case FIND_RETAINED ->
                new MaintenanceCommand.FindRetained(
                        Lists.read(in, from -> new Command.ReadRetained(from.string(), from.string())));
            default -> throw new UnknownFormatException("a command", tag, FIND_RETAINED);
        };
    }
}
