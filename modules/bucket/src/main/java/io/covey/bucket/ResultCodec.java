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
    private static final int DONE = 1;
    private static final int FENCED = 2;
    private static final int REFUSED = 3;
    private static final int OPENED = 4;
    private static final int CLOSED = 5;
    private static final int SUBSCRIPTIONS_CHANGED = 6;
    private static final int APPENDED = 7;
    private static final int HANDED = 8;
    private static final int NUMBERED = 9;
    private static final int RELEASED = 10;
    private static final int RETAINED_STORED = 11;
    private static final int RETAINED_PAGE = 12;
    private static final int ROUTES = 13;
    private static final int RECONCILED = 14;
    private static final int TICKED = 15;
    private static final int DESCRIBED = 16;
    private static final int OCCUPIED = 17;
    private static final int NODES = 18;
    private static final int BOUND_TO_OTHER_USER = 19;

    private static final int HANDED_OVER = 64;

    private static final int ROOM_MADE = 96;
    private static final int SESSIONS = 97;
    private static final int SESSIONS_ENDED = 98;
    private static final int RECEIVERS = 99;
    private static final int QUEUE = 100;
    private static final int RETAINED_PAGES = 101;

    private ResultCodec() {}

    static void write(ByteWriter out, Result result) {
        if (result instanceof Result.Appended appended) {
            out.u8(APPENDED);
            Lists.write(appended.recipients(), ResultCodec::writeRecipient, out);
            out.varInt(appended.matched()).varInt(appended.dropped());
            QuotaReason.write(appended.refused(), out);
        } else if (result instanceof Result.Handed handed) {
            out.u8(HANDED);
            Lists.write(handed.entries(), ResultCodec::writeEntry, out);
            out.varLong(handed.nextSequence()).varInt(handed.waiting());
            Lists.write(handed.shares(), ResultCodec::writeProgress, out);
        } else if (result instanceof Result.HandedOver over) {
            out.u8(HANDED_OVER).bool(over.taken()).bool(over.gone()).i64(over.awayEpoch());
            Lists.write(over.recipients(), ResultCodec::writeRecipient, out);
        } else if (result instanceof Result.Done) {
            out.u8(DONE);
        } else if (result instanceof Result.Fenced) {
            out.u8(FENCED);
        } else if (result instanceof Result.Refused refused) {
            QuotaReason.write(refused.shortage(), out.u8(REFUSED));
        } else if (result instanceof Result.Numbered numbered) {
            out.u8(NUMBERED)
                    .varLong(numbered.number())
                    .varLong(numbered.floor())
                    .bool(numbered.repeated());
        } else if (result instanceof Result.Released released) {
            out.u8(RELEASED).bool(released.found()).varLong(released.number()).varLong(released.floor());
        } else if (result instanceof Result.RetainedStored stored) {
            QuotaReason.write(stored.refused(), out.u8(RETAINED_STORED).varLong(stored.version()));
        } else {
            writeForConnection(out, result);
        }
    }

    private static void writeForConnection(ByteWriter out, Result result) {
        if (result instanceof Result.Opened opened) {
            writeOpened(out, opened);
        } else if (result instanceof Result.Occupied occupied) {
            occupied.shard().write(out.u8(OCCUPIED));
            out.varLong(occupied.epoch()).varLong(occupied.ticket());
        } else if (result instanceof Result.BoundToOtherUser) {
            out.u8(BOUND_TO_OTHER_USER);
        } else if (result instanceof Result.Closed closed) {
            out.u8(CLOSED).bool(closed.ended());
        } else if (result instanceof Result.SubscriptionsChanged changed) {
            out.u8(SUBSCRIPTIONS_CHANGED);
            Lists.write(changed.existed(), ByteWriter::bool, out);
        } else if (result instanceof Result.RetainedPage page) {
            writePage(out.u8(RETAINED_PAGE), page);
        } else if (result instanceof Result.Routes routes) {
            out.u8(ROUTES).varLong(routes.version());
            Lists.write(routes.filters(), ByteWriter::string, out);
        } else if (result instanceof Result.Reconciled reconciled) {
            out.u8(RECONCILED);
            Lists.write(reconciled.behind(), ByteWriter::string, out);
            Lists.write(reconciled.fenced(), ByteWriter::string, out);
        } else if (result instanceof Result.Nodes known) {
            out.u8(NODES);
            Lists.write(known.nodes(), ByteWriter::i64, out);
        } else if (result instanceof Result.Ticked ticked) {
            out.u8(TICKED);
            Lists.write(ticked.outbox(), (writer, entry) -> entry.write(writer), out);
        } else if (result instanceof Result.Described described) {
            writeDescribed(out, described);
        } else {
            writeForUpkeep(out, result);
        }
    }

    private static void writeForUpkeep(ByteWriter out, Result result) {
        if (result instanceof Result.RoomMade made) {
            out.u8(ROOM_MADE).varInt(made.messages());
        } else if (result instanceof Result.Sessions sessions) {
            out.u8(SESSIONS).varInt(sessions.selected());
            Lists.write(sessions.first(), ResultCodec::writeLine, out);
        } else if (result instanceof Result.Receivers receivers) {
            out.u8(RECEIVERS).varInt(receivers.selected());
            Lists.write(
                    receivers.first(),
                    (to, each) -> to.string(each.clientId())
                            .bool(each.connected())
                            .string(each.filter())
                            .u8(each.qos()),
                    out);
        } else if (result instanceof Result.Queue queue) {
            out.u8(QUEUE).bool(queue.present()).varInt(queue.messages()).varLong(queue.nextSequence());
            Lists.write(queue.first(), ResultCodec::writeEntry, out);
        } else if (result instanceof Result.RetainedPages found) {
            Lists.write(found.pages(), ResultCodec::writePage, out.u8(RETAINED_PAGES));
        } else {
            Result.SessionsEnded ended = (Result.SessionsEnded) result;
            out.u8(SESSIONS_ENDED).varInt(ended.sessions()).bool(ended.more());
        }
    }

    private static void writePage(ByteWriter out, Result.RetainedPage page) {
        Lists.write(page.messages(), (writer, message) -> message.write(writer), out);
        out.bool(page.more()).string(page.after());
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

    static Result read(ByteReader in, int format) {
        int tag = in.u8();
        return switch (tag) {
            case DONE -> EmptyResults.DONE;
            case FENCED -> EmptyResults.FENCED;
            case REFUSED -> new Result.Refused(Objects.requireNonNull(QuotaReason.read(in)));
            case OPENED -> readOpened(in, format);
            case OCCUPIED -> new Result.Occupied(ShardAddress.read(in), in.varLong(), in.varLong());
            case BOUND_TO_OTHER_USER -> new Result.BoundToOtherUser();
            case CLOSED -> new Result.Closed(in.bool());
            case SUBSCRIPTIONS_CHANGED -> new Result.SubscriptionsChanged(Lists.read(in, ByteReader::bool));
            case APPENDED ->
                new Result.Appended(
                        Lists.read(in, ResultCodec::readRecipient), in.varInt(), in.varInt(), QuotaReason.read(in));
            case HANDED ->
                new Result.Handed(
                        Lists.read(in, ResultCodec::readEntry),
                        in.varLong(),
                        in.varInt(),
                        Lists.read(in, ResultCodec::readProgress));
            case HANDED_OVER ->
                new Result.HandedOver(in.bool(), in.bool(), in.i64(), Lists.read(in, ResultCodec::readRecipient));
            case NUMBERED -> new Result.Numbered(in.varLong(), in.varLong(), in.bool());
            case RELEASED -> new Result.Released(in.bool(), in.varLong(), in.varLong());
            case RETAINED_STORED -> new Result.RetainedStored(in.varLong(), QuotaReason.read(in));
            case RETAINED_PAGE -> readPage(in);
            case RETAINED_PAGES -> new Result.RetainedPages(Lists.read(in, ResultCodec::readPage));
            case ROUTES -> new Result.Routes(in.varLong(), Lists.read(in, ByteReader::string));
            case RECONCILED ->
                new Result.Reconciled(Lists.read(in, ByteReader::string), Lists.read(in, ByteReader::string));
            case NODES -> new Result.Nodes(Lists.read(in, ByteReader::i64));
            case TICKED -> new Result.Ticked(Lists.read(in, OutboxEntry::read));
            case DESCRIBED -> readDescribed(in);
            case ROOM_MADE -> new Result.RoomMade(in.varInt());
            case SESSIONS -> new Result.Sessions(in.varInt(), Lists.read(in, ResultCodec::readLine));
            case SESSIONS_ENDED -> new Result.SessionsEnded(in.varInt(), in.bool());
            case RECEIVERS ->
                new Result.Receivers(
                        in.varInt(),
                        Lists.read(
                                in, from -> new Result.Receiver(from.string(), from.bool(), from.string(), from.u8())));
            case QUEUE ->
                new Result.Queue(in.bool(), in.varInt(), in.varLong(), Lists.read(in, ResultCodec::readEntry));
            default -> throw new UnknownFormatException("a result", tag, RETAINED_PAGES);
        };
    }

    private static void writeOpened(ByteWriter out, Result.Opened opened) {
        out.u8(OPENED).varLong(opened.epoch()).varLong(opened.incarnation()).bool(opened.sessionPresent());
        Lists.write(opened.predecessors(), (writer, predecessor) -> predecessor.write(writer), out);
        Lists.write(opened.entries(), ResultCodec::writeEntry, out);
        out.varLong(opened.nextSequence());
        Lists.write(opened.received(), ResultCodec::writeReceipt, out);
        Lists.write(opened.subscriptions(), (writer, subscription) -> subscription.write(writer), out);
        Lists.write(opened.shares(), ResultCodec::writeProgress, out);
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

    private static void writeDescribed(ByteWriter out, Result.Described described) {
        Result.SessionDescription session = described.session();
        out.u8(DESCRIBED).bool(session != null);
        if (session == null) {
            return;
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
