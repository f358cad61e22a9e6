package io.covey.bucket.batch;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.model.SharedPolicy;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import java.util.Objects;

/** Serializes the fields of {@link SharedCommand}s for {@link CommandCodec}, which handles the tags. */
final class SharedCommandCodec {
    private SharedCommandCodec() {}

    private static ByteWriter writeHead(String filter, String clientId, ByteWriter out) {
        return out.string(filter).string(clientId);
    }

    static ByteWriter writeJoin(ByteWriter out, SharedCommand.Join join) {
        writeHead(join.filter(), join.clientId(), out)
                .varLong(join.incarnation())
                .varLong(join.epoch());
        join.shard().write(out);
        out.u8(join.qos().value() | (join.durable() ? 4 : 0))
                .varInt(join.window())
                .i64(join.completed());
        if (join.hasPolicy()) {
            join.policy().write(out);
            out.varInt(join.packetBytesMax());
        }
        return out;
    }

    static ByteWriter writeLeave(ByteWriter out, SharedCommand.Leave leave) {
        return writeHead(leave.filter(), leave.clientId(), out)
                .varLong(leave.incarnation())
                .varLong(leave.epoch());
    }

    static Command readLeave(ByteReader in) {
        return new SharedCommand.Leave(in.string(), in.string(), in.varLong(), in.varLong());
    }

    static ByteWriter writeMemberOffline(ByteWriter out, SharedCommand.MemberOffline away) {
        return writeHead(away.filter(), away.clientId(), out).varLong(away.epoch());
    }

    static Command readMemberOffline(ByteReader in) {
        return new SharedCommand.MemberOffline(in.string(), in.string(), in.varLong());
    }

    static ByteWriter writeReportProgress(ByteWriter out, SharedCommand.ReportProgress progress) {
        writeHead(progress.filter(), progress.clientId(), out)
                .varLong(progress.incarnation())
                .varLong(progress.completed());
        return progress.hasEpoch() ? out.varLong(progress.epoch()) : out;
    }

    static Command readReportProgress(ByteReader in, boolean withEpoch) {
        return new SharedCommand.ReportProgress(
                in.string(),
                in.string(),
                in.varLong(),
                in.varLong(),
                withEpoch ? in.varLong() : SharedCommand.ReportProgress.ANY_EPOCH);
    }

    static ByteWriter writeSettleOffers(ByteWriter out, SharedCommand.SettleOffers settle) {
        writeHead(settle.filter(), settle.clientId(), out).varLong(settle.epoch());
        ListCodec.writeLongs(settle.completed(), out);
        ListCodec.writeLongs(settle.returned(), out);
        return out;
    }

    static Command readSettleOffers(ByteReader in) {
        return new SharedCommand.SettleOffers(
                in.string(), in.string(), in.varLong(), ListCodec.readLongs(in), ListCodec.readLongs(in));
    }

    static ByteWriter writeTransferToSession(ByteWriter out, SharedCommand.TransferToSession over) {
        writeHead(over.filter(), over.clientId(), out).varLong(over.incarnation());
        over.message().write(out);
        DeduplicationId.write(over.origin(), out);
        return over.isOrdered() ? out.varLong(over.orderedEpoch()) : out;
    }

    static Command readTransferToSession(ByteReader in, boolean ordered) {
        return new SharedCommand.TransferToSession(
                in.string(),
                in.string(),
                in.varLong(),
                Message.read(in),
                requiredOrigin(in),
                ordered ? in.varLong() : OutboxEffect.TransferToSession.UNORDERED);
    }

    static ByteWriter writeDeclineTransfer(ByteWriter out, SharedCommand.DeclineTransfer decline) {
        return out.varLong(decline.number()).bool(decline.gone()).i64(decline.offlineEpoch());
    }

    static Command readDeclineTransfer(ByteReader in) {
        return new SharedCommand.DeclineTransfer(in.varLong(), in.bool(), in.i64());
    }

    static ByteWriter writeReturnToGroup(ByteWriter out, SharedCommand.ReturnToGroup back) {
        writeHead(back.filter(), back.clientId(), out).varLong(back.incarnation());
        ListCodec.write(back.messages(), (writer, message) -> message.write(writer), out);
        out.bool(back.left());
        DeduplicationId.write(back.origin(), out);
        return out;
    }

    static Command readReturnToGroup(ByteReader in) {
        return new SharedCommand.ReturnToGroup(
                in.string(),
                in.string(),
                in.varLong(),
                ListCodec.read(in, Message::read),
                in.bool(),
                DeduplicationId.read(in));
    }

    static Command readJoin(ByteReader in, boolean hasPolicy) {
        String filter = in.string();
        String clientId = in.string();
        long incarnation = in.varLong();
        long epoch = in.varLong();
        ShardAddress shard = ShardAddress.read(in);
        int flags = in.u8();
        return new SharedCommand.Join(
                filter,
                clientId,
                incarnation,
                epoch,
                shard,
                (flags & 4) != 0,
                QoS.of(flags & 3),
                in.varInt(),
                in.i64(),
                hasPolicy ? SharedPolicy.read(in) : SharedPolicy.ROUND_ROBIN,
                hasPolicy ? in.varInt() : SharedCommand.Join.ANY_SIZE);
    }

    private static DeduplicationId requiredOrigin(ByteReader in) {
        return Objects.requireNonNull(DeduplicationId.read(in));
    }
}
