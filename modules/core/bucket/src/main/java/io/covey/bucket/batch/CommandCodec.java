package io.covey.bucket.batch;

import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Command.StoreRetained.OnRejection;
import io.covey.bucket.command.CommandType;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.DelayedCommand;
import io.covey.bucket.command.DelayedQuery;
import io.covey.bucket.command.EventCodec;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.model.DelayedKey;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.Will;
import io.covey.bucket.model.event.ClientDetails;
import io.covey.bucket.tenant.DeferralFence;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.routing.RouteRequest;
import io.covey.routing.ShardAddress;
import io.covey.routing.Subscription;

/** Serializes commands as a tag followed by the fields in order. A tag is never reused for another command. */
public final class CommandCodec {
    private CommandCodec() {}

    /** Writes the tag and fields of a command, and returns {@code out}. */
    public static ByteWriter write(ByteWriter out, Command command) {
        // Fast path: the most frequent command skips the virtual call and the switch.
        return command instanceof Command.Append append
                ? writeAppend(out.u8(CommandType.APPEND.tag()), append)
                : writeByType(out, command);
    }

    private static ByteWriter writeByType(ByteWriter out, Command command) {
        CommandType type = command.type();
        out.u8(tagOf(command));
        return switch (type) {
            case APPEND -> writeAppend(out, (Command.Append) command);
            case ACKNOWLEDGE -> writeAcknowledge(out, (Command.Acknowledge) command);
            case OPEN_SESSION -> writeOpen(out, (Command.OpenSession) command);
            case CLOSE_SESSION -> writeCloseSession(out, (Command.CloseSession) command);
            case SUBSCRIBE -> writeSubscribe(out, (Command.Subscribe) command);
            case PREPARE_SESSION -> writePrepare(out, (Command.PrepareSession) command);
            case UNSUBSCRIBE -> writeUnsubscribe(out, (Command.Unsubscribe) command);
            case ENQUEUE_RETAINED -> writeEnqueueRetained(out, (Command.EnqueueRetained) command);
            case FETCH -> writeFetch(out, (Command.Fetch) command);
            case RECEIVE_QOS2 -> writeReceiveQos2(out, (Command.ReceiveQos2) command);
            case RELEASE_QOS2 -> writeReleaseQos2(out, (Command.ReleaseQos2) command);
            case ADVANCE_WATERMARK -> writeAdvanceWatermark(out, (Command.AdvanceWatermark) command);
            case STORE_RETAINED -> writeStoreRetained(out, (Command.StoreRetained) command);
            case READ_RETAINED -> writeReadRetained(out, (Command.ReadRetained) command);
            case READ_ROUTES -> out;
            case READ_ROUTE_PAGE ->
                ((MaintenanceCommand.ReadRoutePage) command).request().write(out);
            case RECONCILE -> writeReconcile(out, (Command.Reconcile) command);
            case TICK -> out;
            case NODE_DEPARTED -> writeNodeDeparted(out, (Command.NodeDeparted) command);
            case FINISH_OUTBOX -> writeFinishOutbox(out, (Command.FinishOutbox) command);
            case DESCRIBE_SESSION -> writeDescribeSession(out, (Command.DescribeSession) command);
            case COMPLETE_TAKEOVER -> writeCompleteTakeover(out, (Command.CompleteTakeover) command);
            case READ_NODES -> out;
            case LIST_PENDING_SESSIONS ->
                MaintenanceCommandCodec.writeListPending(out, (MaintenanceCommand.ListPendingSessions) command);
            case INDEX_RETAINED -> out;
            case READ_WILLS -> MaintenanceCommandCodec.writeReadWills(out, (MaintenanceCommand.ReadWills) command);
            case APPEND_TO_SINKS -> SinkCodec.writeAppend(out, (Command.AppendToSinks) command);
            case LIST_SINK_QUEUES -> out;
            case CHOOSE_PATHS -> SinkCodec.writeChoose(out, (Command.ChoosePaths) command);
            case READ_ADMIN_CHANGES -> out.varLong(((MaintenanceCommand.ReadAdminChanges) command).afterVersion());
            case RECORD_EVENTS -> EventCodec.writeRecord(out, (EventCommand.RecordEvents) command);
            case IDENTIFY_CLIENT -> EventCodec.writeIdentify(out, (EventCommand.IdentifyClient) command);
            case REPORT_OUTCOME -> EventCodec.writeOutcome(out, (EventCommand.ReportOutcome) command);
            case RELEASE_UNACKNOWLEDGED -> EventCodec.writeRelease(out, (EventCommand.ReleaseUnacknowledged) command);
            case REPORT_EVENT -> EventCodec.writeReport(out, (EventCommand.ReportEvent) command);
            case JOIN -> SharedCommandCodec.writeJoin(out, (SharedCommand.Join) command);
            case LEAVE -> SharedCommandCodec.writeLeave(out, (SharedCommand.Leave) command);
            case MEMBER_OFFLINE -> SharedCommandCodec.writeMemberOffline(out, (SharedCommand.MemberOffline) command);
            case REPORT_PROGRESS -> SharedCommandCodec.writeReportProgress(out, (SharedCommand.ReportProgress) command);
            case SETTLE_OFFERS -> SharedCommandCodec.writeSettleOffers(out, (SharedCommand.SettleOffers) command);
            case TRANSFER_TO_SESSION ->
                SharedCommandCodec.writeTransferToSession(out, (SharedCommand.TransferToSession) command);
            case DECLINE_TRANSFER ->
                SharedCommandCodec.writeDeclineTransfer(out, (SharedCommand.DeclineTransfer) command);
            case RETURN_TO_GROUP -> SharedCommandCodec.writeReturnToGroup(out, (SharedCommand.ReturnToGroup) command);
            case APPEND_TO_GROUP, ATTACH_TO_GROUP, SETTLE_LOANS, UPDATE_GROUP -> ((GroupCommand) command).write(out);
            case DECLARE_GROUP, UNDECLARE_GROUP, STORE_DEAD_LETTER, REPLAY_DEAD_LETTERS ->
                ((DeclarationCommand) command).write(out);
            case EVICT_MESSAGES ->
                MaintenanceCommandCodec.writeEvictMessages(out, (MaintenanceCommand.EvictMessages) command);
            case ENFORCE_LIMITS ->
                MaintenanceCommandCodec.writeEnforceLimits(out, (MaintenanceCommand.EnforceLimits) command);
            case LIST_SESSIONS ->
                MaintenanceCommandCodec.writeListSessions(out, (MaintenanceCommand.ListSessions) command);
            case DELETE_SESSIONS ->
                MaintenanceCommandCodec.writeDeleteSessions(out, (MaintenanceCommand.DeleteSessions) command);
            case FIND_SUBSCRIPTIONS ->
                MaintenanceCommandCodec.writeFindSubscriptions(out, (MaintenanceCommand.FindSubscriptions) command);
            case FIND_SESSIONS ->
                MaintenanceCommandCodec.writeFindSessions(out, (MaintenanceCommand.FindSessions) command);
            case READ_QUEUE -> MaintenanceCommandCodec.writeReadQueue(out, (MaintenanceCommand.ReadQueue) command);
            case PURGE_QUEUE -> MaintenanceCommandCodec.writePurgeQueue(out, (MaintenanceCommand.PurgeQueue) command);
            case FIND_RETAINED ->
                MaintenanceCommandCodec.writeFindRetained(out, (MaintenanceCommand.FindRetained) command);
            case LOAD_SPILLED ->
                MaintenanceCommandCodec.writeLoadSpilled(out, (MaintenanceCommand.LoadSpilled) command);
            case STORE_DELAYED -> ((DelayedCommand.Store) command).write(out);
            case CANCEL_DELAYED -> ((DelayedCommand.Cancel) command).key().write(out);
            case CANCEL_MATCHING_DELAYED ->
                ((DelayedCommand.CancelMatching) command).query().write(out);
            case RANK -> RankedCodec.writeRank(out, (MaintenanceCommand.Rank) command);
            case RANK_SLICE -> RankedCodec.writeSlice(out, (MaintenanceCommand.RankSlice) command);
            case READ_TENANTS -> out.i64(((MaintenanceCommand.ReadTenants) command).knownDigest());
            case TRIM_TENANT -> MaintenanceCommandCodec.writeTrim(out, (MaintenanceCommand.TrimTenant) command);
            case DELETE_TENANT -> out.string(((MaintenanceCommand.DeleteTenant) command).tenant());
            case PIN_QUEUE -> out.string(((MaintenanceCommand.PinQueue) command).clientId());
        };
    }

    /** Reads one command of a batch that has the given {@link BatchCodec} format version. */
    static Command read(ByteReader in, int format) {
        int tag = in.u8();
        return tag == CommandType.APPEND.tag() ? readAppend(in) : readByType(in, tag, format);
    }

    private static Command readByType(ByteReader in, int tag, int format) {
        return switch (CommandType.ofTag(tag)) {
            case APPEND -> readAppend(in);
            case ACKNOWLEDGE -> readAcknowledge(in);
            case OPEN_SESSION -> readOpenSession(in, tag, format);
            case CLOSE_SESSION -> readCloseSession(in, tag);
            case SUBSCRIBE -> new Command.Subscribe(in.string(), in.varLong(), ListCodec.read(in, Subscription::read));
            case UNSUBSCRIBE ->
                new Command.Unsubscribe(in.string(), in.varLong(), ListCodec.read(in, ByteReader::string));
            case PREPARE_SESSION ->
                new Command.PrepareSession(
                        in.string(), in.varLong(), in.string(), ListCodec.read(in, Subscription::read));
            case ENQUEUE_RETAINED -> readEnqueueRetained(in);
            case FETCH -> new Command.Fetch(in.string(), in.varLong(), in.varLong());
            case RECEIVE_QOS2 -> new Command.ReceiveQos2(in.string(), in.varLong(), in.varInt());
            case RELEASE_QOS2 -> new Command.ReleaseQos2(in.string(), in.varLong(), in.varInt());
            case ADVANCE_WATERMARK -> new Command.AdvanceWatermark(in.string(), in.varLong(), in.varLong());
            case STORE_RETAINED -> readStoreRetained(in, tag);
            case READ_RETAINED -> new Command.ReadRetained(in.string(), in.string());
            case READ_ROUTES -> new Command.ReadRoutes();
            case READ_ROUTE_PAGE -> new MaintenanceCommand.ReadRoutePage(RouteRequest.read(in));
            case RECONCILE -> new Command.Reconcile(ListCodec.read(in, CommandCodec::readProgress));
            case TICK -> new Command.Tick();
            case NODE_DEPARTED -> new Command.NodeDeparted(in.i64());
            case FINISH_OUTBOX -> new Command.FinishOutbox(ListCodec.readLongs(in));
            case DESCRIBE_SESSION -> new Command.DescribeSession(in.string());
            case COMPLETE_TAKEOVER -> new Command.CompleteTakeover(in.string(), in.varLong());
            case READ_WILLS -> new MaintenanceCommand.ReadWills(in.varLong(), in.i64());
            case INDEX_RETAINED -> new MaintenanceCommand.IndexRetained();
            case LIST_PENDING_SESSIONS -> new MaintenanceCommand.ListPendingSessions(ShardAddress.read(in));
            case READ_NODES -> new Command.ReadNodes();
            case APPEND_TO_SINKS -> SinkCodec.readAppend(in);
            case CHOOSE_PATHS -> SinkCodec.readChoose(in);
            case LIST_SINK_QUEUES -> new MaintenanceCommand.ListSinkQueues();
            case READ_ADMIN_CHANGES -> new MaintenanceCommand.ReadAdminChanges(in.varLong());
            case RECORD_EVENTS -> EventCodec.readRecord(in);
            case IDENTIFY_CLIENT -> EventCodec.readIdentify(in);
            case REPORT_OUTCOME -> EventCodec.readOutcome(in);
            case RELEASE_UNACKNOWLEDGED -> EventCodec.readRelease(in);
            case REPORT_EVENT -> EventCodec.readReport(in);
            case JOIN -> SharedCommandCodec.readJoin(in, tag == CommandType.JOIN_WITH_POLICY_TAG);
            case LEAVE -> SharedCommandCodec.readLeave(in);
            case MEMBER_OFFLINE -> SharedCommandCodec.readMemberOffline(in);
            case REPORT_PROGRESS ->
                SharedCommandCodec.readReportProgress(in, tag == CommandType.PROGRESS_WITH_EPOCH_TAG);
            case SETTLE_OFFERS -> SharedCommandCodec.readSettleOffers(in);
            case TRANSFER_TO_SESSION ->
                SharedCommandCodec.readTransferToSession(in, tag == CommandType.ORDERED_TRANSFER_TAG);
            case DECLINE_TRANSFER -> SharedCommandCodec.readDeclineTransfer(in);
            case RETURN_TO_GROUP -> SharedCommandCodec.readReturnToGroup(in);
            case APPEND_TO_GROUP -> GroupCommand.Append.read(in);
            case ATTACH_TO_GROUP -> GroupCommand.Attach.read(in);
            case SETTLE_LOANS -> GroupCommand.Settle.read(in);
            case UPDATE_GROUP -> GroupCommand.Update.read(in);
            case DECLARE_GROUP -> DeclarationCommand.Declare.read(in);
            case UNDECLARE_GROUP -> DeclarationCommand.Undeclare.read(in);
            case STORE_DEAD_LETTER -> DeclarationCommand.StoreDeadLetter.read(in);
            case REPLAY_DEAD_LETTERS -> DeclarationCommand.ReplayDeadLetters.read(in);
            case EVICT_MESSAGES -> MaintenanceCommandCodec.readEvictMessages(in);
            case ENFORCE_LIMITS -> MaintenanceCommandCodec.readEnforceLimits(in);
            case LIST_SESSIONS -> MaintenanceCommandCodec.readListSessions(in);
            case DELETE_SESSIONS -> MaintenanceCommandCodec.readDeleteSessions(in);
            case FIND_SUBSCRIPTIONS -> MaintenanceCommandCodec.readFindSubscriptions(in);
            case FIND_SESSIONS -> MaintenanceCommandCodec.readFindSessions(in);
            case READ_QUEUE -> MaintenanceCommandCodec.readReadQueue(in);
            case PURGE_QUEUE -> MaintenanceCommandCodec.readPurgeQueue(in);
            case FIND_RETAINED -> MaintenanceCommandCodec.readFindRetained(in);
            case LOAD_SPILLED -> new MaintenanceCommand.LoadSpilled(ListCodec.read(in, QueuePart::read));
            case STORE_DELAYED -> DelayedCommand.Store.read(in);
            case CANCEL_DELAYED -> new DelayedCommand.Cancel(DelayedKey.read(in));
            case CANCEL_MATCHING_DELAYED -> new DelayedCommand.CancelMatching(DelayedQuery.read(in));
            case RANK -> RankedCodec.readRank(in);
            case RANK_SLICE -> RankedCodec.readSlice(in);
            case READ_TENANTS -> new MaintenanceCommand.ReadTenants(in.i64());
            case TRIM_TENANT -> new MaintenanceCommand.TrimTenant(in.string(), in.varLong(), in.varLong());
            case DELETE_TENANT -> new MaintenanceCommand.DeleteTenant(in.string());
            case PIN_QUEUE -> new MaintenanceCommand.PinQueue(in.string());
        };
    }

    private static ByteWriter writeAppend(ByteWriter out, Command.Append append) {
        append.message().write(out);
        DeferralFence.write(append.fence(), out.string(append.publisher()));
        DeduplicationId.write(append.origin(), out);
        ListCodec.write(append.shared(), ByteWriter::string, out);
        return out;
    }

    private static Command readAppend(ByteReader in) {
        Message message = Message.read(in);
        String publisher = in.string();
        int fence = DeferralFence.read(in);
        return new Command.Append(
                message, publisher, DeduplicationId.read(in), ListCodec.read(in, ByteReader::string), fence);
    }

    private static ByteWriter writeAcknowledge(ByteWriter out, Command.Acknowledge acknowledge) {
        writeHead(acknowledge.clientId(), acknowledge.epoch(), out);
        ListCodec.writeLongs(acknowledge.released(), out);
        ListCodec.writeLongs(acknowledge.received(), out);
        return out;
    }

    private static Command readAcknowledge(ByteReader in) {
        return new Command.Acknowledge(in.string(), in.varLong(), ListCodec.readLongs(in), ListCodec.readLongs(in));
    }

    private static Command readOpenSession(ByteReader in, int tag, int format) {
        boolean withClient = tag == CommandType.OPEN_WITH_CLIENT_TAG;
        return new Command.OpenSession(
                in.string(),
                ShardAddress.read(in),
                in.bool(),
                in.varLong(),
                in.varInt(),
                in.bool() ? Will.read(in) : null,
                format < 3 ? Command.OpenSession.IMMEDIATE : in.i64(),
                tag == CommandType.OPEN_SESSION.tag() ? QueueLimits.BUCKET_DEFAULTS : QueueLimits.read(in),
                tag == CommandType.OPEN_WITH_USER_TAG || withClient && in.bool() ? in.string() : null,
                withClient ? ClientDetails.read(in) : null);
    }

    private static Command readCloseSession(ByteReader in, int tag) {
        return new Command.CloseSession(
                in.string(),
                in.varLong(),
                in.i64(),
                in.bool(),
                in.i64(),
                tag == CommandType.CLOSE_WITH_REASON_TAG ? in.string() : null);
    }

    private static ByteWriter writeCloseSession(ByteWriter out, Command.CloseSession close) {
        String reason = close.reason();
        writeHead(close.clientId(), close.epoch(), out)
                .i64(close.expirySeconds())
                .bool(close.publishWill())
                .i64(close.lastSentSequence());
        return reason == null ? out : out.string(reason);
    }

    private static ByteWriter writeSubscribe(ByteWriter out, Command.Subscribe subscribe) {
        writeHead(subscribe.clientId(), subscribe.epoch(), out);
        ListCodec.write(subscribe.subscriptions(), (writer, subscription) -> subscription.write(writer), out);
        return out;
    }

    private static ByteWriter writePrepare(ByteWriter out, Command.PrepareSession prepare) {
        out.string(prepare.clientId()).varLong(prepare.expirySeconds()).string(prepare.user());
        ListCodec.write(prepare.subscriptions(), (writer, subscription) -> subscription.write(writer), out);
        return out;
    }

    private static ByteWriter writeUnsubscribe(ByteWriter out, Command.Unsubscribe unsubscribe) {
        writeHead(unsubscribe.clientId(), unsubscribe.epoch(), out);
        ListCodec.write(unsubscribe.filters(), ByteWriter::string, out);
        return out;
    }

    private static ByteWriter writeEnqueueRetained(ByteWriter out, Command.EnqueueRetained enqueue) {
        writeHead(enqueue.clientId(), enqueue.epoch(), out);
        ListCodec.write(enqueue.items(), CommandCodec::writeItem, out);
        return out;
    }

    private static Command readEnqueueRetained(ByteReader in) {
        return new Command.EnqueueRetained(in.string(), in.varLong(), ListCodec.read(in, CommandCodec::readItem));
    }

    private static ByteWriter writeFetch(ByteWriter out, Command.Fetch fetch) {
        return writeHead(fetch.clientId(), fetch.epoch(), out).varLong(fetch.fromSequence());
    }

    private static ByteWriter writeReceiveQos2(ByteWriter out, Command.ReceiveQos2 receive) {
        return writeHead(receive.clientId(), receive.epoch(), out).varInt(receive.packetId());
    }

    private static ByteWriter writeReleaseQos2(ByteWriter out, Command.ReleaseQos2 release) {
        return writeHead(release.clientId(), release.epoch(), out).varInt(release.packetId());
    }

    private static ByteWriter writeAdvanceWatermark(ByteWriter out, Command.AdvanceWatermark raise) {
        return writeHead(raise.source(), raise.incarnation(), out).varLong(raise.floor());
    }

    private static ByteWriter writeStoreRetained(ByteWriter out, Command.StoreRetained retain) {
        retain.message().write(out);
        DeduplicationId.write(retain.origin(), out);
        return retain.onRejection() == OnRejection.KEEP_OLD
                ? out
                : out.bool(retain.atQuota()).u8(retain.onRejection().ordinal());
    }

    private static Command readStoreRetained(ByteReader in, int tag) {
        Message message = Message.read(in);
        DeduplicationId origin = DeduplicationId.read(in);
        return tag == CommandType.STORE_OR_DELETE_TAG
                ? new Command.StoreRetained(message, origin, in.bool(), OnRejection.values()[in.u8()])
                : new Command.StoreRetained(message, origin, tag == CommandType.STORE_AT_QUOTA_TAG);
    }

    private static ByteWriter writeReadRetained(ByteWriter out, Command.ReadRetained read) {
        return out.string(read.filter()).string(read.after());
    }

    private static ByteWriter writeReconcile(ByteWriter out, Command.Reconcile reconcile) {
        ListCodec.write(reconcile.sessions(), CommandCodec::writeProgress, out);
        return out;
    }

    private static ByteWriter writeNodeDeparted(ByteWriter out, Command.NodeDeparted gone) {
        return out.i64(gone.node());
    }

    private static ByteWriter writeFinishOutbox(ByteWriter out, Command.FinishOutbox finish) {
        ListCodec.writeLongs(finish.numbers(), out);
        return out;
    }

    private static ByteWriter writeDescribeSession(ByteWriter out, Command.DescribeSession describe) {
        return out.string(describe.clientId());
    }

    private static ByteWriter writeCompleteTakeover(ByteWriter out, Command.CompleteTakeover settle) {
        return writeHead(settle.clientId(), settle.epoch(), out);
    }

    /** Returns the oldest tag that can represent the command, so that older releases can read it where possible. */
    private static int tagOf(Command command) {
        if (command instanceof Command.OpenSession open) {
            return openTag(open);
        }
        if (command instanceof Command.Subscribe subscribe
                && subscribe.subscriptions().stream().anyMatch(Subscription::hasBrokerOptions)) {
            return CommandType.SUBSCRIBE_WITH_COPIES_TAG;
        }
        if (command instanceof Command.StoreRetained retain && retain.onRejection() != OnRejection.KEEP_OLD) {
            return CommandType.STORE_OR_DELETE_TAG;
        }
        if (command instanceof Command.StoreRetained retain && retain.atQuota()) {
            return CommandType.STORE_AT_QUOTA_TAG;
        }
        if (command instanceof SharedCommand.Join join && join.hasPolicy()) {
            return CommandType.JOIN_WITH_POLICY_TAG;
        }
        if (command instanceof SharedCommand.TransferToSession transfer && transfer.isOrdered()) {
            return CommandType.ORDERED_TRANSFER_TAG;
        }
        if (command instanceof SharedCommand.ReportProgress progress && progress.hasEpoch()) {
            return CommandType.PROGRESS_WITH_EPOCH_TAG;
        }
        return command instanceof Command.CloseSession close && close.reason() != null
                ? CommandType.CLOSE_WITH_REASON_TAG
                : command.type().tag();
    }

    private static int openTag(Command.OpenSession open) {
        if (open.client() != null) {
            return CommandType.OPEN_WITH_CLIENT_TAG;
        }
        if (open.user() != null) {
            return CommandType.OPEN_WITH_USER_TAG;
        }
        return open.queue().equals(QueueLimits.BUCKET_DEFAULTS)
                ? CommandType.OPEN_SESSION.tag()
                : CommandType.OPEN_WITH_QUEUE_LIMITS_TAG;
    }

    private static ByteWriter writeOpen(ByteWriter out, Command.OpenSession open) {
        String user = open.user();
        out.string(open.clientId());
        open.owner().write(out);
        out.bool(open.cleanStart()).varLong(open.expirySeconds()).varInt(open.receiveMaximum());
        Will will = open.will();
        out.bool(will != null);
        if (will != null) {
            will.write(out);
        }
        out.i64(open.ticket());
        if (openTag(open) != CommandType.OPEN_SESSION.tag()) {
            open.queue().write(out);
        }
        ClientDetails client = open.client();
        if (client != null) {
            out.bool(user != null);
        }
        if (user != null) {
            out.string(user);
        }
        return client == null ? out : client.write(out);
    }

    private static ByteWriter writeHead(String clientId, long epoch, ByteWriter out) {
        return out.string(clientId).varLong(epoch);
    }

    private static void writeItem(ByteWriter out, Command.EnqueueRetained.Item item) {
        item.message().write(out);
        out.u8(item.qos().value() | (item.retain() ? 4 : 0) | (item.unlessOutdated() ? 8 : 0));
        ListCodec.writeInts(item.subscriptionIds(), out);
    }

    private static Command.EnqueueRetained.Item readItem(ByteReader in) {
        Message message = Message.read(in);
        int flags = in.u8();
        return new Command.EnqueueRetained.Item(
                message, QoS.of(flags & 3), (flags & 4) != 0, ListCodec.readInts(in), (flags & 8) != 0);
    }

    private static void writeProgress(ByteWriter out, Command.Reconcile.ConnectionProgress progress) {
        out.string(progress.clientId()).varLong(progress.epoch()).varLong(progress.nextSequence());
    }

    private static Command.Reconcile.ConnectionProgress readProgress(ByteReader in) {
        return new Command.Reconcile.ConnectionProgress(in.string(), in.varLong(), in.varLong());
    }
}
