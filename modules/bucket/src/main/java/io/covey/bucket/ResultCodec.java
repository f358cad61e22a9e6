package io.covey.bucket;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Delivery;
import io.covey.protocol.Lists;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import io.covey.routing.Subscription;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Serializes results as a tag followed by the fields in order. A tag is never reused for another result. */
final class ResultCodec {
    private ResultCodec() {}

    /** Writes the tag and fields of a result, and returns {@code out}. */
    static ByteWriter write(ByteWriter out, Result result) {
        // Fast path: the most frequent result skips the virtual call and the switch.
        return result instanceof Result.Appended appended
                ? writeAppended(out.u8(ResultType.APPENDED.tag()), appended)
                : writeByType(out, result);
    }

    private static ByteWriter writeByType(ByteWriter out, Result result) {
        ResultType type = result.type();
        out.u8(type.tag());
        return switch (type) {
            case DONE -> out;
            case FENCED -> out;
            case QUOTA_EXCEEDED -> writeQuotaExceeded(out, (Result.Refused) result);
            case SESSION_OPENED -> writeOpened(out, (Result.Opened) result);
            case SESSION_CLOSED -> writeSessionClosed(out, (Result.Closed) result);
            case SUBSCRIPTIONS_CHANGED -> writeSubscriptionsChanged(out, (Result.SubscriptionsChanged) result);
            case APPENDED -> writeAppended(out, (Result.Appended) result);
            case DISPATCHED -> writeDispatched(out, (Result.Handed) result);
            case QOS2_RECEIVED -> writeQos2Received(out, (Result.Numbered) result);
            case QOS2_RELEASED -> writeQos2Released(out, (Result.Released) result);
            case RETAINED_STORED -> writeRetainedStored(out, (Result.RetainedStored) result);
            case RETAINED_PAGE -> writePage(out, (Result.RetainedPage) result);
            case ROUTE_LIST -> writeRouteList(out, (Result.Routes) result);
            case RECONCILED -> writeReconciled(out, (Result.Reconciled) result);
            case TICK_RESULT -> writeTickResult(out, (Result.Ticked) result);
            case SESSION_DESCRIBED -> writeDescribed(out, (Result.Described) result);
            case CONNECTED_ELSEWHERE -> writeConnectedElsewhere(out, (Result.Occupied) result);
            case NODE_LIST -> writeNodeList(out, (Result.Nodes) result);
            case BOUND_TO_OTHER_USER -> out;
            case TRANSFER_RESULT -> writeTransferResult(out, (Result.HandedOver) result);
            case MESSAGES_DROPPED -> writeMessagesDropped(out, (Result.RoomMade) result);
            case SESSION_LIST -> writeSessionList(out, (Result.Sessions) result);
            case SESSIONS_DELETED -> writeSessionsDeleted(out, (Result.SessionsEnded) result);
            case SUBSCRIPTION_LIST -> writeSubscriptionList(out, (Result.Receivers) result);
            case QUEUE_CONTENTS -> writeQueueContents(out, (Result.Queue) result);
            case RETAINED_PAGES -> writeRetainedPages(out, (Result.RetainedPages) result);
        };
    }

    static Result read(ByteReader in, int format) {
        int tag = in.u8();
        return tag == ResultType.APPENDED.tag() ? readAppended(in) : readByType(in, tag, format);
    }

    private static Result readByType(ByteReader in, int tag, int format) {
        return switch (ResultType.ofTag(tag)) {
            case DONE -> EmptyResults.DONE;
            case FENCED -> EmptyResults.FENCED;
            case QUOTA_EXCEEDED -> new Result.Refused(Objects.requireNonNull(QuotaReason.read(in)));
            case SESSION_OPENED -> readOpened(in, format);
            case SESSION_CLOSED -> new Result.Closed(in.bool());
            case SUBSCRIPTIONS_CHANGED -> new Result.SubscriptionsChanged(Lists.read(in, ByteReader::bool));
            case APPENDED -> readAppended(in);
            case DISPATCHED -> readDispatched(in);
            case QOS2_RECEIVED -> new Result.Numbered(in.varLong(), in.varLong(), in.bool());
            case QOS2_RELEASED -> new Result.Released(in.bool(), in.varLong(), in.varLong());
            case RETAINED_STORED -> new Result.RetainedStored(in.varLong(), QuotaReason.read(in));
            case RETAINED_PAGE -> readPage(in);
            case ROUTE_LIST -> new Result.Routes(in.varLong(), Lists.read(in, ByteReader::string));
            case RECONCILED -> readReconciled(in);
            case TICK_RESULT -> new Result.Ticked(Lists.read(in, OutboxEntry::read));
            case SESSION_DESCRIBED -> readDescribed(in);
            case CONNECTED_ELSEWHERE -> new Result.Occupied(ShardAddress.read(in), in.varLong(), in.varLong());
            case NODE_LIST -> new Result.Nodes(Lists.read(in, ByteReader::i64));
            case BOUND_TO_OTHER_USER -> new Result.BoundToOtherUser();
            case TRANSFER_RESULT -> readTransferResult(in);
            case MESSAGES_DROPPED -> new Result.RoomMade(in.varInt());
            case SESSION_LIST -> new Result.Sessions(in.varInt(), Lists.read(in, ResultCodec::readLine));
            case SESSIONS_DELETED -> new Result.SessionsEnded(in.varInt(), in.bool());
            case SUBSCRIPTION_LIST -> readSubscriptionList(in);
            case QUEUE_CONTENTS -> readQueueContents(in);
            case RETAINED_PAGES -> new Result.RetainedPages(Lists.read(in, ResultCodec::readPage));
        };
    }

    private static ByteWriter writeQuotaExceeded(ByteWriter out, Result.Refused refused) {
        QuotaReason.write(refused.shortage(), out);
        return out;
    }

    private static ByteWriter writeSessionClosed(ByteWriter out, Result.Closed closed) {
        return out.bool(closed.ended());
    }

    private static ByteWriter writeSubscriptionsChanged(ByteWriter out, Result.SubscriptionsChanged changed) {
        Lists.write(changed.existed(), ByteWriter::bool, out);
        return out;
    }

    private static ByteWriter writeAppended(ByteWriter out, Result.Appended appended) {
        Lists.write(appended.recipients(), ResultCodec::writeRecipient, out);
        out.varInt(appended.matched()).varInt(appended.dropped());
        QuotaReason.write(appended.refused(), out);
        return out;
    }

    private static Result readAppended(ByteReader in) {
        return new Result.Appended(
                Lists.read(in, ResultCodec::readRecipient), in.varInt(), in.varInt(), QuotaReason.read(in));
    }

    private static ByteWriter writeDispatched(ByteWriter out, Result.Handed handed) {
        Lists.write(handed.entries(), ResultCodec::writeEntry, out);
        out.varLong(handed.nextSequence()).varInt(handed.waiting());
        Lists.write(handed.shares(), ResultCodec::writeProgress, out);
        return out;
    }

    private static Result readDispatched(ByteReader in) {
        return new Result.Handed(
                Lists.read(in, ResultCodec::readEntry),
                in.varLong(),
                in.varInt(),
                Lists.read(in, ResultCodec::readProgress));
    }

    private static ByteWriter writeQos2Received(ByteWriter out, Result.Numbered numbered) {
        return out.varLong(numbered.number()).varLong(numbered.floor()).bool(numbered.repeated());
    }

    private static ByteWriter writeQos2Released(ByteWriter out, Result.Released released) {
        return out.bool(released.found()).varLong(released.number()).varLong(released.floor());
    }

    private static ByteWriter writeRetainedStored(ByteWriter out, Result.RetainedStored stored) {
        QuotaReason.write(stored.refused(), out.varLong(stored.version()));
        return out;
    }

    private static ByteWriter writeRouteList(ByteWriter out, Result.Routes routes) {
        out.varLong(routes.version());
        Lists.write(routes.filters(), ByteWriter::string, out);
        return out;
    }

    private static ByteWriter writeReconciled(ByteWriter out, Result.Reconciled reconciled) {
        Lists.write(reconciled.behind(), ByteWriter::string, out);
        Lists.write(reconciled.fenced(), ByteWriter::string, out);
        return out;
    }

    private static Result readReconciled(ByteReader in) {
        return new Result.Reconciled(Lists.read(in, ByteReader::string), Lists.read(in, ByteReader::string));
    }

    private static ByteWriter writeTickResult(ByteWriter out, Result.Ticked ticked) {
        Lists.write(ticked.outbox(), (writer, entry) -> entry.write(writer), out);
        return out;
    }

    private static ByteWriter writeConnectedElsewhere(ByteWriter out, Result.Occupied occupied) {
        occupied.shard().write(out);
        out.varLong(occupied.epoch()).varLong(occupied.ticket());
        return out;
    }

    private static ByteWriter writeNodeList(ByteWriter out, Result.Nodes known) {
        Lists.write(known.nodes(), ByteWriter::i64, out);
        return out;
    }

    private static ByteWriter writeTransferResult(ByteWriter out, Result.HandedOver over) {
        out.bool(over.taken()).bool(over.gone()).i64(over.awayEpoch());
        Lists.write(over.recipients(), ResultCodec::writeRecipient, out);
        return out;
    }

    private static Result readTransferResult(ByteReader in) {
        return new Result.HandedOver(in.bool(), in.bool(), in.i64(), Lists.read(in, ResultCodec::readRecipient));
    }

    private static ByteWriter writeMessagesDropped(ByteWriter out, Result.RoomMade made) {
        return out.varInt(made.messages());
    }

    private static ByteWriter writeSessionList(ByteWriter out, Result.Sessions sessions) {
        out.varInt(sessions.selected());
        Lists.write(sessions.first(), ResultCodec::writeLine, out);
        return out;
    }

    private static ByteWriter writeSessionsDeleted(ByteWriter out, Result.SessionsEnded ended) {
        return out.varInt(ended.sessions()).bool(ended.more());
    }

    private static ByteWriter writeSubscriptionList(ByteWriter out, Result.Receivers receivers) {
        out.varInt(receivers.selected());
        Lists.write(
                receivers.first(),
                (to, each) -> to.string(each.clientId())
                        .bool(each.connected())
                        .string(each.filter())
                        .u8(each.qos()),
                out);
        return out;
    }

    private static Result readSubscriptionList(ByteReader in) {
        return new Result.Receivers(
                in.varInt(),
                Lists.read(in, from -> new Result.Receiver(from.string(), from.bool(), from.string(), from.u8())));
    }

    private static ByteWriter writeQueueContents(ByteWriter out, Result.Queue queue) {
        out.bool(queue.present()).varInt(queue.messages()).varLong(queue.nextSequence());
        Lists.write(queue.first(), ResultCodec::writeEntry, out);
        return out;
    }

    private static Result readQueueContents(ByteReader in) {
        return new Result.Queue(in.bool(), in.varInt(), in.varLong(), Lists.read(in, ResultCodec::readEntry));
    }

    private static ByteWriter writeRetainedPages(ByteWriter out, Result.RetainedPages found) {
        Lists.write(found.pages(), ResultCodec::writePage, out);
        return out;
    }

    private static ByteWriter writePage(ByteWriter out, Result.RetainedPage page) {
        Lists.write(page.messages(), (writer, message) -> message.write(writer), out);
        out.bool(page.more()).string(page.after());
        return out;
    }

    private static Result.RetainedPage readPage(ByteReader in) {
        return new Result.RetainedPage(Lists.read(in, Message::read), in.bool(), in.string());
    }

    private static void writeLine(ByteWriter out, Result.SessionLine line) {
        out.string(line.clientId())
                .bool(line.connected())
                .i64(line.disconnectedAtMillis())
                .varLong(line.expirySeconds())
                .varInt(line.subscriptions())
                .varInt(line.queueMessages())
                .varLong(line.queueBytes())
                .varLong(line.droppedByQueueLimit());
    }

    private static Result.SessionLine readLine(ByteReader in) {
        return new Result.SessionLine(
                in.string(), in.bool(), in.i64(), in.varLong(), in.varInt(), in.varInt(), in.varLong(), in.varLong());
    }

    private static ByteWriter writeOpened(ByteWriter out, Result.Opened opened) {
        out.varLong(opened.epoch()).varLong(opened.incarnation()).bool(opened.sessionPresent());
        Lists.write(opened.predecessors(), (writer, predecessor) -> predecessor.write(writer), out);
        Lists.write(opened.entries(), ResultCodec::writeEntry, out);
        out.varLong(opened.nextSequence());
        Lists.write(opened.received(), ResultCodec::writeReceipt, out);
        Lists.write(opened.subscriptions(), (writer, subscription) -> subscription.write(writer), out);
        Lists.write(opened.shares(), ResultCodec::writeProgress, out);
        return out;
    }

    private static Result readOpened(ByteReader in, int format) {
        return new Result.Opened(
                in.varLong(),
                in.varLong(),
                in.bool(),
                format == 1 ? readPrevious(in) : Lists.read(in, Result.Predecessor::read),
                Lists.read(in, ResultCodec::readEntry),
                in.varLong(),
                Lists.read(in, ResultCodec::readReceipt),
                Lists.read(in, Subscription::read),
                Lists.read(in, ResultCodec::readProgress));
    }

    private static void writeProgress(ByteWriter out, Result.ShareProgress progress) {
        out.string(progress.filter()).varLong(progress.completed());
    }

    private static List<Result.Predecessor> readPrevious(ByteReader in) {
        ShardAddress shard = readShard(in);
        long epoch = in.varLong();
        return shard == null ? List.of() : List.of(new Result.Predecessor(shard, epoch));
    }

    private static Result.ShareProgress readProgress(ByteReader in) {
        return new Result.ShareProgress(in.string(), in.varLong());
    }

    private static void writeEntry(ByteWriter out, QueueEntry entry) {
        out.varLong(entry.sequence());
        entry.message().write(out);
        boolean received = entry.state() == QueueEntry.State.RECEIVED;
        out.u8(entry.qos().value() | (entry.delivery().retain() ? 4 : 0) | (received ? 8 : 0) | (entry.dup() ? 16 : 0));
        Lists.writeInts(entry.delivery().subscriptionIds(), out);
    }

    private static QueueEntry readEntry(ByteReader in) {
        long sequence = in.varLong();
        Message message = Message.read(in);
        int flags = in.u8();
        return new QueueEntry(
                sequence,
                new Delivery(message, QoS.of(flags & 3), (flags & 4) != 0, Lists.readInts(in)),
                (flags & 8) != 0 ? QueueEntry.State.RECEIVED : QueueEntry.State.HANDED,
                (flags & 16) != 0);
    }

    private static void writeRecipient(ByteWriter out, Result.Recipient delivery) {
        delivery.shard().write(out);
        out.string(delivery.clientId()).varLong(delivery.epoch()).varLong(delivery.sequence());
        out.u8(delivery.qos().value() | (delivery.retain() ? 4 : 0));
        Lists.writeInts(delivery.subscriptionIds(), out);
    }

    private static Result.Recipient readRecipient(ByteReader in) {
        ShardAddress shard = ShardAddress.read(in);
        String clientId = in.string();
        long epoch = in.varLong();
        long sequence = in.varLong();
        int flags = in.u8();
        return new Result.Recipient(
                shard, clientId, epoch, sequence, QoS.of(flags & 3), (flags & 4) != 0, Lists.readInts(in));
    }

    static void writeReceipt(ByteWriter out, Result.Receipt receipt) {
        out.varInt(receipt.packetId()).varLong(receipt.number());
    }

    static Result.Receipt readReceipt(ByteReader in) {
        return new Result.Receipt(in.varInt(), in.varLong());
    }

    private static void writeShard(ByteWriter out, @Nullable ShardAddress shard) {
        out.bool(shard != null);
        if (shard != null) {
            shard.write(out);
        }
    }

    private static @Nullable ShardAddress readShard(ByteReader in) {
        return in.bool() ? ShardAddress.read(in) : null;
    }

    private static ByteWriter writeDescribed(ByteWriter out, Result.Described described) {
        Result.SessionDescription session = described.session();
        out.bool(session != null);
        if (session == null) {
            return out;
        }
        out.string(session.clientId()).varLong(session.epoch());
        writeShard(out, session.owner());
        out.varLong(session.expirySeconds()).i64(session.disconnectedAtMillis());
        Lists.write(session.subscriptions(), (writer, subscription) -> subscription.write(writer), out);
        Result.QueueFigures queue = session.queue();
        out.varInt(queue.messages())
                .varLong(queue.bytes())
                .i64(queue.oldestPublishedAtMillis())
                .varInt(queue.inFlight())
                .varLong(queue.droppedByLimit())
                .varLong(queue.droppedByExpiry())
                .varInt(session.receivedUnreleased());
        return out;
    }

    private static Result readDescribed(ByteReader in) {
        if (!in.bool()) {
            return new Result.Described(null);
        }
        return new Result.Described(new Result.SessionDescription(
                in.string(),
                in.varLong(),
                readShard(in),
                in.varLong(),
                in.i64(),
                Lists.read(in, Subscription::read),
                new Result.QueueFigures(in.varInt(), in.varLong(), in.i64(), in.varInt(), in.varLong(), in.varLong()),
                in.varInt()));
    }
}
