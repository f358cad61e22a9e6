package io.covey.bucket.batch;

import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.RankedCodec;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.ResultType;
import io.covey.bucket.model.DeliveryWait;
import io.covey.bucket.model.GroupLayout;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.recall.RecallCounts;
import io.covey.bucket.model.seen.LastConnection;
import io.covey.bucket.share.QueueSize;
import io.covey.bucket.tenant.SharedBacklog;
import io.covey.bucket.tenant.TenantUsage;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Delivery;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.routing.RoutePage;
import io.covey.routing.ShardAddress;
import io.covey.routing.Subscription;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Serializes results as a tag followed by the fields in order. A tag is never reused for another result. */
public final class ResultCodec {
    /** Takes the place of the {@link QuotaReason} if broadcast logs have stored the message. */
    private static final int LOGGED = 0x80;
    /** Precedes the lag of the delivery receipts, which the usual outcome of an append follows. */
    private static final int LAGGING = 0x81;

    /** A flag beside the state of a Recalled. */
    private static final int WITH_CLIENTS = 0x80;

    // The flags of a SessionOpened and a SessionDescribed.
    private static final int SESSION_PRESENT = 1;
    private static final int WITH_PARKED = 2;
    private static final int PREPARED = 4;
    private static final int WITH_USER = 8;
    private static final int WITHHOLDS = 16;
    private static final int WITH_CURSORS = 32;
    private static final int WITH_LAST_CONNECTION = 64;
    private static final int STALE_IDS = 128;

    private ResultCodec() {}

    /** Writes the tag and fields of a result, and returns {@code out}. */
    public static ByteWriter write(ByteWriter out, Result result) {
        // Fast path: the most frequent result skips the virtual call and the switch.
        return result instanceof Result.Appended appended
                ? writeAppended(out.u8(ResultType.APPENDED.tag()), appended)
                : writeByType(out, result);
    }

    private static ByteWriter writeByType(ByteWriter out, Result result) {
        ResultType type = result.type();
        out.u8(tagOf(result));
        return switch (type) {
            case DONE -> out;
            case FENCED -> out;
            case QUOTA_EXCEEDED -> writeQuotaExceeded(out, (Result.QuotaExceeded) result);
            case SESSION_OPENED -> writeOpened(out, (Result.SessionOpened) result);
            case IMPORTED -> out.u8(((Result.Imported) result).status().ordinal());
            case SESSION_PREPARED -> writePrepared(out, (Result.SessionPrepared) result);
            case SESSION_CLOSED -> writeSessionClosed(out, (Result.SessionClosed) result);
            case SUBSCRIPTIONS_CHANGED -> writeSubscriptionsChanged(out, (Result.SubscriptionsChanged) result);
            case APPENDED -> writeAppended(out, (Result.Appended) result);
            case DISPATCHED -> writeDispatched(out, (Result.Dispatched) result);
            case WITHHELD -> writeWithheld(out, (Result.Withheld) result);
            case OWNERS -> {
                Result.Owners owners = (Result.Owners) result;
                ListCodec.write(owners.names(), ByteWriter::string, out.bool(owners.found()));
                yield out;
            }
            case RESTRICTED_SESSIONS -> ((Result.RestrictedSessions) result).write(out);
            case SUPERSEDED -> out.varLong(((Result.Superseded) result).epoch());
            case QOS2_RECEIVED -> writeQos2Received(out, (Result.Qos2Received) result);
            case MESSAGE_ID_CLAIMED -> writeMessageId(out, (Result.MessageIdClaimed) result);
            case QOS2_RELEASED -> writeQos2Released(out, (Result.Qos2Released) result);
            case RETAINED_STORED -> writeRetainedStored(out, (Result.RetainedStored) result);
            case RETAINED_PAGE -> writePage(out, (Result.RetainedPage) result);
            case ROUTE_PAGE -> ((Result.RoutesRead) result).page().write(out);
            case ROUTE_LIST -> writeRouteList(out, (Result.RouteList) result);
            case RECONCILED -> writeReconciled(out, (Result.Reconciled) result);
            case TENANT_USAGES -> writeTenants(out, (Result.TenantUsages) result);
            case WILL_PAGE -> writeWillPage(out, (Result.WillPage) result);
            case PENDING_SESSIONS -> writePendingSessions(out, (Result.PendingSessions) result);
            case TICK_RESULT -> writeTickResult(out, (Result.TickResult) result);
            case SESSION_DESCRIBED -> writeDescribed(out, (Result.SessionDescribed) result);
            case CONNECTED_ELSEWHERE -> writeConnectedElsewhere(out, (Result.ConnectedElsewhere) result);
            case NODE_LIST -> writeNodeList(out, (Result.NodeList) result);
            case BOUND_TO_OTHER_USER -> out;
            case REDIRECTED -> writeRedirected(out, (Result.Redirected) result);
            case SETTLED -> writeSettled(out, (Result.Settled) result);
            case TRANSFER_RESULT -> writeTransferResult(out, (Result.TransferResult) result);
            case QUEUE_SIZES -> writeQueueSizes(out, (Result.QueueSizes) result);
            case MESSAGES_DROPPED -> writeMessagesDropped(out, (Result.MessagesDropped) result);
            case SESSION_LIST -> writeSessionList(out, (Result.SessionList) result);
            case USER_LETTERS_PURGED -> ((Result.UserLettersPurged) result).write(out);
            case TENANT_LETTERS_PURGED -> writeLettersPurged(out, (Result.TenantLettersPurged) result);
            case HISTORY_COUNTED -> writeHistoryCounted(out, (Result.HistoryCounted) result);
            case MOVE_STARTED -> writeMoveStarted(out, (Result.MoveStarted) result);
            case UNFINISHED_FLOWS -> writeFlows(out, (Result.UnfinishedFlows) result);
            case SESSIONS_DELETED -> writeSessionsDeleted(out, (Result.SessionsDeleted) result);
            case SUBSCRIPTION_LIST -> writeSubscriptionList(out, (Result.SubscriptionList) result);
            case QUEUE_CONTENTS -> writeQueueContents(out, (Result.QueueContents) result);
            case RETAINED_PAGES -> writeRetainedPages(out, (Result.RetainedPages) result);
            case QUEUES_LOADED -> writeQueuesLoaded(out, (Result.QueuesLoaded) result);
            case DELAYED_CANCELLED -> out.varInt(((Result.DelayedCancelled) result).messages());
            case RECALLED -> writeRecalled(out, (Result.Recalled) result);
            case RANKED -> writeRanked(out, (Result.Ranked) result);
            case RANKED_SLICE -> writeRankedSlice(out, (Result.RankedSlice) result);
            case QUEUE_ON_DISK -> out;
            case ADMIN_CHANGES -> writeAdminChanges(out, (Result.AdminChanges) result);
            case SINKS_APPENDED -> SinkCodec.writeAppended(out, (Result.SinksAppended) result);
            case PATHS_CHOSEN -> SinkCodec.writeChosen(out, (Result.PathsChosen) result);
            case SINK_QUEUE_LIST -> SinkCodec.writeList(out, (Result.SinkQueueList) result);
        };
    }

    private static int tagOf(Result result) {
        if (result instanceof Result.TenantUsages usages && !usages.shared().isEmpty()) {
            return ResultType.USAGES_WITH_SHARED_TAG;
        }
        if (result instanceof Result.RetainedStored stored && stored.deletedOld()) {
            return ResultType.DELETED_OLD_TAG;
        }
        if (result instanceof Result.RetainedStored stored && stored.shapesVersion() != 0) {
            return ResultType.STORED_WITH_SHAPES_TAG;
        }
        if (result instanceof Result.RetainedPages pages && pages.version() != 0) {
            return ResultType.PAGES_WITH_VERSION_TAG;
        }
        return result instanceof Result.Reconciled reconciled
                        && !reconciled.waiting().isEmpty()
                ? ResultType.RECONCILED_WITH_WAITS_TAG
                : result.type().tag();
    }

    static Result read(ByteReader in, int format) {
        int tag = in.u8();
        return tag == ResultType.APPENDED.tag() ? readAppended(in) : readByType(in, tag, format);
    }

    private static Result readByType(ByteReader in, int tag, int format) {
        return switch (ResultType.ofTag(tag)) {
            case DONE -> EmptyResults.DONE;
            case FENCED -> EmptyResults.FENCED;
            case QUOTA_EXCEEDED -> new Result.QuotaExceeded(Objects.requireNonNull(QuotaReason.read(in)));
            case SESSION_OPENED -> readOpened(in, format);
            case IMPORTED -> new Result.Imported(Result.Imported.Status.values()[in.u8()]);
            case SESSION_PREPARED -> new Result.SessionPrepared(in.bool(), in.bool());
            case SESSION_CLOSED -> new Result.SessionClosed(in.bool());
            case SUBSCRIPTIONS_CHANGED -> new Result.SubscriptionsChanged(ListCodec.read(in, ByteReader::bool));
            case APPENDED -> readAppended(in);
            case DISPATCHED -> readDispatched(in);
            case WITHHELD ->
                new Result.Withheld(
                        ListCodec.read(in, ByteReader::varLong),
                        Result.WithheldState.read(in),
                        in.bool(),
                        readDispatched(in));

            case OWNERS -> new Result.Owners(in.bool(), ListCodec.read(in, ByteReader::string));
            case RESTRICTED_SESSIONS -> Result.RestrictedSessions.read(in);
            case SUPERSEDED -> new Result.Superseded(in.varLong());
            case QOS2_RECEIVED -> readQos2Received(in);
            case MESSAGE_ID_CLAIMED -> new Result.MessageIdClaimed(in.varLong(), in.varLong(), in.bool(), in.string());
            case QOS2_RELEASED -> new Result.Qos2Released(in.bool(), in.varLong(), in.varLong());
            case RETAINED_STORED ->
                new Result.RetainedStored(
                        in.varLong(),
                        QuotaReason.read(in),
                        tag == ResultType.RETAINED_STORED.tag() ? 0 : in.varLong(),
                        tag == ResultType.DELETED_OLD_TAG);
            case RETAINED_PAGE -> readPage(in);
            case ROUTE_PAGE -> new Result.RoutesRead(RoutePage.read(in));
            case ROUTE_LIST -> new Result.RouteList(in.varLong(), ListCodec.read(in, ByteReader::string));
            case RECONCILED -> readReconciled(in, tag == ResultType.RECONCILED_WITH_WAITS_TAG);
            case TENANT_USAGES ->
                new Result.TenantUsages(
                        in.i64(),
                        ListCodec.read(in, TenantUsage::read),
                        tag == ResultType.USAGES_WITH_SHARED_TAG ? ListCodec.read(in, SharedBacklog::read) : List.of());
            case WILL_PAGE -> new Result.WillPage(ListCodec.read(in, OutboxEntry::read), in.varLong());
            case PENDING_SESSIONS -> new Result.PendingSessions(ListCodec.read(in, ByteReader::string), in.varInt());
            case TICK_RESULT -> new Result.TickResult(ListCodec.read(in, OutboxEntry::read));
            case SESSION_DESCRIBED -> readDescribed(in);
            case CONNECTED_ELSEWHERE ->
                new Result.ConnectedElsewhere(ShardAddress.read(in), in.varLong(), in.varLong());
            case NODE_LIST -> new Result.NodeList(ListCodec.read(in, ByteReader::i64));
            case BOUND_TO_OTHER_USER -> new Result.BoundToOtherUser();
            case REDIRECTED -> readRedirected(in);
            case SETTLED -> new Result.Settled(ListCodec.read(in, ResultCodec::readOutcome));
            case TRANSFER_RESULT -> readTransferResult(in);
            case QUEUE_SIZES -> new Result.QueueSizes(ListCodec.read(in, QueueSize::read));
            case MESSAGES_DROPPED -> new Result.MessagesDropped(in.varInt());
            case SESSION_LIST -> new Result.SessionList(in.varInt(), ListCodec.read(in, Result.SessionSummary::read));
            case USER_LETTERS_PURGED -> Result.UserLettersPurged.read(in);
            case TENANT_LETTERS_PURGED -> new Result.TenantLettersPurged(in.varInt(), in.varInt(), in.varLong());
            case HISTORY_COUNTED -> new Result.HistoryCounted(in.varLong(), in.bool());
            case MOVE_STARTED ->
                new Result.MoveStarted(in.bool(), in.varInt(), in.bool(), in.bool() ? OutboxEntry.read(in) : null);
            case UNFINISHED_FLOWS -> new Result.UnfinishedFlows(in.varLong(), in.varLong());
            case SESSIONS_DELETED -> new Result.SessionsDeleted(in.varInt(), in.bool());
            case SUBSCRIPTION_LIST -> readSubscriptionList(in);
            case QUEUE_CONTENTS -> readQueueContents(in);
            case RETAINED_PAGES ->
                new Result.RetainedPages(
                        ListCodec.read(in, ResultCodec::readPage),
                        tag == ResultType.PAGES_WITH_VERSION_TAG ? in.varLong() : 0);
            case QUEUES_LOADED -> new Result.QueuesLoaded(ListCodec.read(in, ResultCodec::readConsumer));
            case DELAYED_CANCELLED -> new Result.DelayedCancelled(in.varInt());
            case RECALLED -> readRecalled(in);
            case RANKED -> new Result.Ranked(in.varInt(), ListCodec.read(in, RankedCodec::readItem));
            case RANKED_SLICE ->
                new Result.RankedSlice(in.varInt(), ListCodec.read(in, RankedCodec::readItem), in.bool(), in.string());
            case QUEUE_ON_DISK -> new Result.QueueOnDisk();
            case ADMIN_CHANGES ->
                new Result.AdminChanges(ListCodec.read(in, Message::read), in.varLong(), in.bool(), in.varInt());
            case SINKS_APPENDED -> SinkCodec.readAppended(in);
            case PATHS_CHOSEN -> SinkCodec.readChosen(in);
            case SINK_QUEUE_LIST -> SinkCodec.readList(in);
        };
    }

    private static ByteWriter writeMoveStarted(ByteWriter out, Result.MoveStarted started) {
        OutboxEntry entry = started.entry();
        out.bool(started.present())
                .varInt(started.messages())
                .bool(started.resumed())
                .bool(entry != null);
        if (entry != null) {
            entry.write(out);
        }
        return out;
    }

    private static ByteWriter writeFlows(ByteWriter out, Result.UnfinishedFlows flows) {
        return out.varLong(flows.fromSequence()).varLong(flows.toSequence());
    }

    private static ByteWriter writeRanked(ByteWriter out, Result.Ranked ranked) {
        ListCodec.write(ranked.first(), RankedCodec::writeItem, out.varInt(ranked.total()));
        return out;
    }

    private static ByteWriter writeRankedSlice(ByteWriter out, Result.RankedSlice slice) {
        ListCodec.write(slice.first(), RankedCodec::writeItem, out.varInt(slice.total()));
        return out.bool(slice.more()).string(slice.after());
    }

    private static ByteWriter writeRecalled(ByteWriter out, Result.Recalled recalled) {
        boolean named = !recalled.sentTo().isEmpty() || !recalled.withdrawn().isEmpty();
        out.u8(recalled.state().ordinal() | (named ? WITH_CLIENTS : 0));
        writeQueuesLoaded(recalled.counts().write(out), recalled.dispatched());
        if (named) {
            ListCodec.write(recalled.sentTo(), ByteWriter::string, out);
            ListCodec.write(recalled.withdrawn(), ResultCodec::writeWithdrawn, out);
        }
        return out;
    }

    private static void writeWithdrawn(ByteWriter out, Result.Recalled.Withdrawn withdrawn) {
        writeConsumer(out, withdrawn.consumer());
        ListCodec.write(withdrawn.sequences(), ByteWriter::varLong, out);
    }

    private static Result readRecalled(ByteReader in) {
        int flagged = in.u8();
        boolean named = (flagged & WITH_CLIENTS) != 0;
        return new Result.Recalled(
                Result.Recalled.State.values()[flagged & ~WITH_CLIENTS],
                RecallCounts.read(in),
                new Result.QueuesLoaded(ListCodec.read(in, ResultCodec::readConsumer)),
                named ? ListCodec.read(in, ByteReader::string) : List.of(),
                named ? ListCodec.read(in, ResultCodec::readWithdrawn) : List.of());
    }

    private static Result.Recalled.Withdrawn readWithdrawn(ByteReader in) {
        return new Result.Recalled.Withdrawn(readConsumer(in), ListCodec.read(in, ByteReader::varLong));
    }

    private static ByteWriter writeQueuesLoaded(ByteWriter out, Result.QueuesLoaded loaded) {
        ListCodec.write(loaded.consumers(), ResultCodec::writeConsumer, out);
        return out;
    }

    private static void writeConsumer(ByteWriter out, Result.QueuesLoaded.Consumer consumer) {
        consumer.shard().write(out);
        out.string(consumer.clientId()).varLong(consumer.epoch());
    }

    private static Result.QueuesLoaded.Consumer readConsumer(ByteReader in) {
        return new Result.QueuesLoaded.Consumer(ShardAddress.read(in), in.string(), in.varLong());
    }

    private static ByteWriter writeQuotaExceeded(ByteWriter out, Result.QuotaExceeded refused) {
        QuotaReason.write(refused.quotaReason(), out);
        return out;
    }

    private static ByteWriter writePrepared(ByteWriter out, Result.SessionPrepared prepared) {
        return out.bool(prepared.created()).bool(prepared.subscribed());
    }

    private static ByteWriter writeSessionClosed(ByteWriter out, Result.SessionClosed closed) {
        return out.bool(closed.ended());
    }

    private static ByteWriter writeSubscriptionsChanged(ByteWriter out, Result.SubscriptionsChanged changed) {
        ListCodec.write(changed.existed(), ByteWriter::bool, out);
        return out;
    }

    private static ByteWriter writeAppended(ByteWriter out, Result.Appended appended) {
        ListCodec.write(appended.recipients(), ResultCodec::writeRecipient, out);
        out.varInt(appended.matched()).varInt(appended.dropped());
        if (appended.receiptLagMillis() > 0) {
            out.u8(LAGGING).varInt(appended.receiptLagMillis());
        }
        if (appended.logged() > 0) {
            return out.u8(LOGGED).varInt(appended.logged());
        }
        QuotaReason.write(appended.refused(), out);
        return out;
    }

    private static Result.Appended readAppended(ByteReader in) {
        List<Result.Recipient> recipients = ListCodec.read(in, ResultCodec::readRecipient);
        int matched = in.varInt();
        int dropped = in.varInt();
        int outcome = in.u8();
        int lagMillis = outcome == LAGGING ? in.varInt() : 0;
        outcome = outcome == LAGGING ? in.u8() : outcome;
        return outcome == LOGGED
                ? new Result.Appended(recipients, matched, dropped, null, in.varInt(), lagMillis)
                : new Result.Appended(recipients, matched, dropped, QuotaReason.of(outcome), 0, lagMillis);
    }

    private static ByteWriter writeDispatched(ByteWriter out, Result.Dispatched handed) {
        ListCodec.write(handed.entries(), ResultCodec::writeEntry, out);
        out.varLong(handed.nextSequence()).varInt(handed.waiting());
        ListCodec.write(handed.shares(), ResultCodec::writeProgress, out);
        return out;
    }

    private static ByteWriter writeWithheld(ByteWriter out, Result.Withheld withheld) {
        ListCodec.write(withheld.kept(), ByteWriter::varLong, out);
        withheld.state().write(out).bool(withheld.coversQos2());
        return writeDispatched(out, withheld.dispatched());
    }

    private static Result.Dispatched readDispatched(ByteReader in) {
        return new Result.Dispatched(
                ListCodec.read(in, ResultCodec::readEntry),
                in.varLong(),
                in.varInt(),
                ListCodec.read(in, ResultCodec::readProgress));
    }

    private static ByteWriter writeMessageId(ByteWriter out, Result.MessageIdClaimed claimed) {
        return out.varLong(claimed.number())
                .varLong(claimed.floor())
                .bool(claimed.repeated())
                .string(claimed.publisher());
    }

    private static ByteWriter writeQos2Released(ByteWriter out, Result.Qos2Released released) {
        return out.bool(released.found()).varLong(released.number()).varLong(released.floor());
    }

    private static ByteWriter writeRetainedStored(ByteWriter out, Result.RetainedStored stored) {
        QuotaReason.write(stored.refused(), out.varLong(stored.version()));
        return stored.shapesVersion() == 0 && !stored.deletedOld() ? out : out.varLong(stored.shapesVersion());
    }

    private static ByteWriter writeRouteList(ByteWriter out, Result.RouteList routes) {
        out.varLong(routes.version());
        ListCodec.write(routes.filters(), ByteWriter::string, out);
        return out;
    }

    private static ByteWriter writeReconciled(ByteWriter out, Result.Reconciled reconciled) {
        ListCodec.write(reconciled.behind(), ByteWriter::string, out);
        ListCodec.write(reconciled.fenced(), ByteWriter::string, out);
        if (!reconciled.waiting().isEmpty()) {
            ListCodec.write(reconciled.waiting(), (to, each) -> each.reason().write(to.string(each.clientId())), out);
        }
        return out;
    }

    private static Result readReconciled(ByteReader in, boolean withWaits) {
        return new Result.Reconciled(
                ListCodec.read(in, ByteReader::string),
                ListCodec.read(in, ByteReader::string),
                withWaits
                        ? ListCodec.read(
                                in, from -> new Result.Reconciled.Waiting(from.string(), DeliveryWait.read(from)))
                        : List.of());
    }

    private static ByteWriter writeQueueSizes(ByteWriter out, Result.QueueSizes sizes) {
        ListCodec.write(sizes.queues(), QueueSize::write, out);
        return out;
    }

    private static ByteWriter writeTenants(ByteWriter out, Result.TenantUsages usages) {
        ListCodec.write(usages.tenants(), TenantUsage::write, out.i64(usages.digest()));
        if (!usages.shared().isEmpty()) {
            ListCodec.write(usages.shared(), SharedBacklog::write, out);
        }
        return out;
    }

    private static ByteWriter writeWillPage(ByteWriter out, Result.WillPage page) {
        ListCodec.write(page.wills(), (writer, entry) -> entry.write(writer), out);
        return out.varLong(page.after());
    }

    private static ByteWriter writePendingSessions(ByteWriter out, Result.PendingSessions pending) {
        ListCodec.write(pending.clientIds(), ByteWriter::string, out);
        return out.varInt(pending.connected());
    }

    private static ByteWriter writeTickResult(ByteWriter out, Result.TickResult ticked) {
        ListCodec.write(ticked.outbox(), (writer, entry) -> entry.write(writer), out);
        return out;
    }

    private static ByteWriter writeConnectedElsewhere(ByteWriter out, Result.ConnectedElsewhere occupied) {
        occupied.shard().write(out);
        out.varLong(occupied.epoch()).varLong(occupied.ticket());
        return out;
    }

    private static ByteWriter writeNodeList(ByteWriter out, Result.NodeList known) {
        ListCodec.write(known.nodes(), ByteWriter::i64, out);
        return out;
    }

    private static ByteWriter writeRedirected(ByteWriter out, Result.Redirected redirected) {
        writeAppended(out, redirected.others());
        ListCodec.write(redirected.groups(), (to, group) -> group.layout().write(to.string(group.filter())), out);
        return out;
    }

    private static Result readRedirected(ByteReader in) {
        return new Result.Redirected(
                readAppended(in),
                ListCodec.read(in, from -> new Result.Redirected.SpreadGroup(from.string(), GroupLayout.read(from))));
    }

    private static ByteWriter writeSettled(ByteWriter out, Result.Settled settled) {
        ListCodec.write(settled.outcomes(), ResultCodec::writeOutcome, out);
        return out;
    }

    private static void writeOutcome(ByteWriter out, Result.Settled.Outcome outcome) {
        out.varLong(outcome.feed()).varLong(outcome.nextSequence());
        out.varLong(outcome.firstTransfer()).varLong(outcome.lowestTransfer()).i64(outcome.orderedEpoch());
    }

    private static Result.Settled.Outcome readOutcome(ByteReader in) {
        return new Result.Settled.Outcome(in.varLong(), in.varLong(), in.varLong(), in.varLong(), in.i64());
    }

    private static ByteWriter writeTransferResult(ByteWriter out, Result.TransferResult over) {
        out.bool(over.taken()).bool(over.gone()).i64(over.offlineEpoch());
        ListCodec.write(over.recipients(), ResultCodec::writeRecipient, out);
        return out;
    }

    private static Result readTransferResult(ByteReader in) {
        return new Result.TransferResult(
                in.bool(), in.bool(), in.i64(), ListCodec.read(in, ResultCodec::readRecipient));
    }

    private static ByteWriter writeMessagesDropped(ByteWriter out, Result.MessagesDropped made) {
        return out.varInt(made.messages());
    }

    private static ByteWriter writeSessionList(ByteWriter out, Result.SessionList sessions) {
        out.varInt(sessions.selected());
        ListCodec.write(sessions.first(), (to, session) -> session.write(to), out);
        return out;
    }

    private static ByteWriter writeLettersPurged(ByteWriter out, Result.TenantLettersPurged result) {
        return out.varInt(result.examined()).varInt(result.purged()).varLong(result.left());
    }

    private static ByteWriter writeHistoryCounted(ByteWriter out, Result.HistoryCounted result) {
        return out.varLong(result.messages()).bool(result.complete());
    }

    private static ByteWriter writeSessionsDeleted(ByteWriter out, Result.SessionsDeleted ended) {
        return out.varInt(ended.sessions()).bool(ended.more());
    }

    private static ByteWriter writeSubscriptionList(ByteWriter out, Result.SubscriptionList receivers) {
        out.varInt(receivers.selected());
        ListCodec.write(receivers.first(), (to, match) -> match.write(to), out);
        return out;
    }

    private static Result readSubscriptionList(ByteReader in) {
        return new Result.SubscriptionList(in.varInt(), ListCodec.read(in, Result.MatchingSubscription::read));
    }

    private static ByteWriter writeQueueContents(ByteWriter out, Result.QueueContents queue) {
        out.bool(queue.present()).varInt(queue.messages()).varLong(queue.nextSequence());
        ListCodec.write(queue.first(), ResultCodec::writeEntry, out);
        return out;
    }

    private static Result readQueueContents(ByteReader in) {
        return new Result.QueueContents(
                in.bool(), in.varInt(), in.varLong(), ListCodec.read(in, ResultCodec::readEntry));
    }

    private static ByteWriter writeRetainedPages(ByteWriter out, Result.RetainedPages found) {
        ListCodec.write(found.pages(), ResultCodec::writePage, out);
        return found.version() == 0 ? out : out.varLong(found.version());
    }

    private static ByteWriter writeAdminChanges(ByteWriter out, Result.AdminChanges changes) {
        ListCodec.write(changes.records(), (writer, message) -> message.write(writer), out);
        return out.varLong(changes.version()).bool(changes.more()).varInt(changes.permanent());
    }

    private static ByteWriter writePage(ByteWriter out, Result.RetainedPage page) {
        ListCodec.write(page.messages(), (writer, message) -> message.write(writer), out);
        out.bool(page.more()).string(page.after());
        return out;
    }

    private static Result.RetainedPage readPage(ByteReader in) {
        return new Result.RetainedPage(ListCodec.read(in, Message::read), in.bool(), in.string());
    }

    private static ByteWriter writeOpened(ByteWriter out, Result.SessionOpened opened) {
        Result.WithheldState withheld = opened.withheld();
        out.varLong(opened.epoch()).varLong(opened.incarnation());
        out.u8((opened.sessionPresent() ? SESSION_PRESENT : 0)
                | (opened.parkedBelow() != 0 ? WITH_PARKED : 0)
                | (withheld != null ? WITHHOLDS : 0)
                | (opened.cursors().isEmpty() ? 0 : WITH_CURSORS)
                | (opened.staleIdsFrom() == 0 ? 0 : STALE_IDS));
        ListCodec.write(opened.predecessors(), (writer, predecessor) -> predecessor.write(writer), out);
        ListCodec.write(opened.entries(), ResultCodec::writeEntry, out);
        out.varLong(opened.nextSequence());
        ListCodec.write(opened.received(), ResultCodec::writeReceipt, out);
        ListCodec.write(opened.subscriptions(), (writer, subscription) -> subscription.write(writer), out);
        ListCodec.write(opened.shares(), ResultCodec::writeProgress, out);
        if (opened.parkedBelow() != 0) {
            out.varLong(opened.parkedBelow());
        }
        if (withheld != null) {
            withheld.write(out);
        }
        if (!opened.cursors().isEmpty()) {
            ListCodec.write(opened.cursors(), Result.RetainedCursor::write, out);
        }
        return opened.staleIdsFrom() == 0 ? out : out.varLong(opened.staleIdsFrom());
    }

    private static Result readOpened(ByteReader in, int format) {
        long epoch = in.varLong();
        long incarnation = in.varLong();
        int flags = in.u8();
        return new Result.SessionOpened(
                epoch,
                incarnation,
                (flags & SESSION_PRESENT) != 0,
                format == 1 ? readPrevious(in) : ListCodec.read(in, Result.SupersededConnection::read),
                ListCodec.read(in, ResultCodec::readEntry),
                in.varLong(),
                ListCodec.read(in, ResultCodec::readReceipt),
                ListCodec.read(in, Subscription::read),
                ListCodec.read(in, ResultCodec::readProgress),
                (flags & WITH_PARKED) == 0 ? 0 : in.varLong(),
                (flags & WITHHOLDS) == 0 ? null : Result.WithheldState.read(in),
                (flags & WITH_CURSORS) == 0 ? List.of() : ListCodec.read(in, Result.RetainedCursor::read),
                (flags & STALE_IDS) == 0 ? 0 : in.varLong());
    }

    private static void writeProgress(ByteWriter out, Result.ShareProgress progress) {
        out.string(progress.filter()).varLong(progress.completed());
    }

    private static List<Result.SupersededConnection> readPrevious(ByteReader in) {
        ShardAddress shard = readShard(in);
        long epoch = in.varLong();
        return shard == null ? List.of() : List.of(new Result.SupersededConnection(shard, epoch));
    }

    private static Result.ShareProgress readProgress(ByteReader in) {
        return new Result.ShareProgress(in.string(), in.varLong());
    }

    private static void writeEntry(ByteWriter out, QueueEntry entry) {
        out.varLong(entry.sequence());
        entry.message().write(out);
        boolean received = entry.state() == QueueEntry.State.RECEIVED;
        out.u8(entry.qos().value() | (entry.delivery().retain() ? 4 : 0) | (received ? 8 : 0) | (entry.dup() ? 16 : 0));
        ListCodec.writeInts(entry.delivery().subscriptionIds(), out);
    }

    private static QueueEntry readEntry(ByteReader in) {
        long sequence = in.varLong();
        Message message = Message.read(in);
        int flags = in.u8();
        return new QueueEntry(
                sequence,
                new Delivery(message, QoS.of(flags & 3), (flags & 4) != 0, ListCodec.readInts(in)),
                (flags & 8) != 0 ? QueueEntry.State.RECEIVED : QueueEntry.State.HANDED,
                (flags & 16) != 0);
    }

    private static void writeRecipient(ByteWriter out, Result.Recipient delivery) {
        delivery.shard().write(out);
        out.string(delivery.clientId()).varLong(delivery.epoch()).varLong(delivery.sequence());
        out.u8(delivery.qos().value() | (delivery.retain() ? 4 : 0));
        ListCodec.writeInts(delivery.subscriptionIds(), out);
    }

    private static Result.Recipient readRecipient(ByteReader in) {
        ShardAddress shard = ShardAddress.read(in);
        String clientId = in.string();
        long epoch = in.varLong();
        long sequence = in.varLong();
        int flags = in.u8();
        return new Result.Recipient(
                shard, clientId, epoch, sequence, QoS.of(flags & 3), (flags & 4) != 0, ListCodec.readInts(in));
    }

    private static void writeReceipt(ByteWriter out, Result.PendingPubrel receipt) {
        out.varInt(receipt.packetId()).varLong(receipt.number());
    }

    private static Result.PendingPubrel readReceipt(ByteReader in) {
        return new Result.PendingPubrel(in.varInt(), in.varLong());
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

    private static ByteWriter writeDescribed(ByteWriter out, Result.SessionDescribed described) {
        Result.SessionDescription session = described.session();
        out.u8(
                session == null
                        ? 0
                        : SESSION_PRESENT
                                | (session.prepared() ? PREPARED : 0)
                                | (session.queue().withheld() == 0 ? 0 : WITHHOLDS)
                                | (session.user() == null ? 0 : WITH_USER)
                                | (session.last() == null ? 0 : WITH_LAST_CONNECTION));
        if (session == null) {
            return out;
        }
        out.string(session.clientId()).varLong(session.epoch());
        writeShard(out, session.owner());
        out.varLong(session.expirySeconds()).i64(session.disconnectedAtMillis());
        ListCodec.write(session.subscriptions(), (writer, subscription) -> subscription.write(writer), out);
        Result.QueueStatistics queue = session.queue();
        out.varInt(queue.messages())
                .varLong(queue.bytes())
                .i64(queue.oldestPublishedAtMillis())
                .varInt(queue.inFlight())
                .varLong(queue.droppedByLimit())
                .varLong(queue.droppedByExpiry());
        if (queue.withheld() != 0) {
            out.varInt(queue.withheld());
        }
        out.varInt(session.receivedUnreleased());
        if (session.user() != null) {
            out.string(session.user());
        }
        return session.last() == null ? out : session.last().write(out);
    }

    private static Result readDescribed(ByteReader in) {
        int flags = in.u8();
        if (flags == 0) {
            return new Result.SessionDescribed(null);
        }
        return new Result.SessionDescribed(new Result.SessionDescription(
                in.string(),
                in.varLong(),
                readShard(in),
                in.varLong(),
                in.i64(),
                ListCodec.read(in, Subscription::read),
                new Result.QueueStatistics(
                        in.varInt(),
                        in.varLong(),
                        in.i64(),
                        in.varInt(),
                        in.varLong(),
                        in.varLong(),
                        (flags & WITHHOLDS) == 0 ? 0 : in.varInt()),
                in.varInt(),
                (flags & PREPARED) != 0,
                (flags & WITH_USER) == 0 ? null : in.string(),
                (flags & WITH_LAST_CONNECTION) == 0 ? null : LastConnection.read(in)));
    }

    private static ByteWriter writeQos2Received(ByteWriter out, Result.Qos2Received received) {
        return out.varLong(received.number())
                .varLong(received.floor())
                .u8((received.repeated() ? 1 : 0) | (received.invalid() ? 2 : 0) | (received.denied() ? 4 : 0));
    }

    private static Result readQos2Received(ByteReader in) {
        long number = in.varLong();
        long floor = in.varLong();
        int flags = in.u8();
        return new Result.Qos2Received(number, floor, (flags & 1) != 0, (flags & 2) != 0, (flags & 4) != 0);
    }
}
