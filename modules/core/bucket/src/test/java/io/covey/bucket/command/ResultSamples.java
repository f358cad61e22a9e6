package io.covey.bucket.command;

import io.covey.bucket.chunk.SpilledEntry;
import io.covey.bucket.loan.GroupDeadLetter;
import io.covey.bucket.model.DelayedKey;
import io.covey.bucket.model.DelayedMessage;
import io.covey.bucket.model.DeliveryWait;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.SharedStrategy;
import io.covey.bucket.model.event.ClientEvent;
import io.covey.bucket.model.recall.RecallCounts;
import io.covey.bucket.model.seen.ConnectionEnd;
import io.covey.bucket.model.seen.ConnectionOrigin;
import io.covey.bucket.model.seen.LastConnection;
import io.covey.bucket.rewind.HistoryStatus;
import io.covey.bucket.rewind.Rewind;
import io.covey.bucket.share.Activity;
import io.covey.bucket.share.QueueSize;
import io.covey.bucket.tenant.DeferralPath;
import io.covey.bucket.tenant.SharedBacklog;
import io.covey.bucket.tenant.TenantUsage;
import io.covey.protocol.Delivery;
import io.covey.protocol.QoS;
import io.covey.routing.RoutePage;
import io.covey.routing.ShardRoute;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A sample of every result, and of each variant that a later format version has added. */
@NullMarked
final class ResultSamples extends Samples<Result> {
    private static final List<Result.Recipient> RECIPIENTS =
            List.of(new Result.Recipient(SHARD, "c", 401, 402, QoS.EXACTLY_ONCE, true, new int[] {403}));
    private static final List<Result.ShareProgress> SHARES = List.of(new Result.ShareProgress(GROUP, 404));
    private static final Result.MatchingSubscription MATCH = new Result.MatchingSubscription("c", true, "a/#", 2);

    private final List<QueueEntry> entries;

    ResultSamples(String payload) {
        super(payload);
        entries = List.of(
                new QueueEntry(
                        405,
                        new Delivery(message, QoS.AT_LEAST_ONCE, true, new int[] {406}),
                        QueueEntry.State.HANDED,
                        true),
                new QueueEntry(
                        407,
                        new Delivery(message, QoS.EXACTLY_ONCE, false, new int[0]),
                        QueueEntry.State.RECEIVED,
                        false));
        sessions();
        messages();
        outbox();
        maintenance();
        rankings();
        add(new Result.Owners(true, List.of("u", "$role/r")));
        Result.WithheldState state = new Result.WithheldState(true, false, List.of("t"), true, 303);
        add(new Result.RestrictedSessions(
                List.of(new Result.RestrictedSessions.Session("c", 301, "u", SUBSCRIPTIONS, 302, state)), 304));
    }

    private void sessions() {
        add(new Result.Done());
        add(new Result.Fenced());
        add(new Result.BoundToOtherUser());
        add(new Result.QuotaExceeded(QuotaReason.SESSIONS));
        add(new Result.SessionOpened(301, 302, false, List.of(), List.of(), 303, List.of(), List.of()));
        add(
                "cursors",
                new Result.SessionOpened(
                        301,
                        302,
                        true,
                        List.of(),
                        List.of(),
                        303,
                        List.of(),
                        List.of(),
                        List.of(),
                        304,
                        null,
                        List.of(new Result.RetainedCursor("a/#", 305, List.of("a/b"))),
                        0));
        add(
                "parked",
                new Result.SessionOpened(
                        301,
                        302,
                        true,
                        List.of(new Result.SupersededConnection(SHARD, 303)),
                        entries,
                        304,
                        List.of(new Result.PendingPubrel(305, 306)),
                        SUBSCRIPTIONS,
                        SHARES,
                        307));
        Result.WithheldState withheld = new Result.WithheldState(true, false, List.of("t"), true, 302);
        add(
                "withholds",
                new Result.SessionOpened(
                        301, 302, true, List.of(), List.of(), 303, List.of(), List.of(), List.of(), 0, withheld,
                        List.of(), 0));
        add(
                "stale",
                new Result.SessionOpened(
                        301, 302, true, List.of(), List.of(), 303, List.of(), List.of(), List.of(), 0, null, List.of(),
                        304));
        add(new Result.Withheld(List.of(301L), withheld, true, new Result.Dispatched(List.of(), 303, 304)));
        add(new Result.ConnectedElsewhere(SHARD, 301, 302));
        add(new Result.SessionPrepared(true, false));
        add(new Result.SessionClosed(true));
        add(new Result.SubscriptionsChanged(List.of(true, false)));
        add(new Result.RouteList(301, List.of("a", "b")));
        add(new Result.Reconciled(List.of("a"), List.of("b")));
        DeliveryWait wait = new DeliveryWait(DeliveryWait.Cause.DELIVERY_BUDGET, "h");
        add("waits", new Result.Reconciled(List.of("a"), List.of(), List.of(new Result.Reconciled.Waiting("c", wait))));
        add(new Result.NodeList(List.of(-301L, 302L)));
        Result.QueueStatistics queue = new Result.QueueStatistics(303, 304, -1, 305, 306, 307);
        add("none", new Result.SessionDescribed(null));
        add(new Result.SessionDescribed(
                new Result.SessionDescription("c", 301, SHARD, 302, -1, SUBSCRIPTIONS, queue, 308)));
        add(
                "prepared",
                new Result.SessionDescribed(
                        new Result.SessionDescription("c", 301, null, 302, 309, List.of(), queue, 308, true, null)));
        add(
                "withheld",
                new Result.SessionDescribed(new Result.SessionDescription(
                        "c",
                        301,
                        null,
                        302,
                        309,
                        List.of(),
                        new Result.QueueStatistics(303, 304, -1, 305, 306, 307, 310),
                        308)));
        add(
                "user",
                new Result.SessionDescribed(
                        new Result.SessionDescription("c", 301, null, 302, 309, List.of(), queue, 308, false, "u")));
        LastConnection last = new LastConnection(
                new ConnectionOrigin("n", "l", 5, "a", "u", "m", null, 303), new ConnectionEnd("r", 304, 305));
        add(
                "last",
                new Result.SessionDescribed(new Result.SessionDescription(
                        "c", 301, null, 302, 309, List.of(), queue, 308, false, "u", last)));
        add(new Result.Imported(Result.Imported.Status.EXISTS));
        add("ended", new Result.SessionList(1, List.of(Result.SessionSummary.ended("c", last))));
    }

    private void messages() {
        Result.Appended appended = new Result.Appended(RECIPIENTS, 301, 302, null);
        add(appended);
        add("rejected", new Result.Appended(List.of(), 301, 302, QuotaReason.QUEUE));
        add("logged", new Result.Appended(List.of(), 303, 302, null, 301));
        add("lagging", new Result.Appended(List.of(), 303, 302, QuotaReason.NODE, 0, 304));
        add("duplicate", Result.Appended.TRACKED_DUPLICATE.withReceiptLag(304));
        add(new Result.Dispatched(entries, 301, 302, SHARES));
        add(new Result.Qos2Received(301, 302, true));
        add(new Result.Superseded(301));
        add(new Result.MessageIdClaimed(301, 302, true, "c"));
        add(new Result.Qos2Released(true, 301, 302));
        add(new Result.RetainedStored(301, QuotaReason.RETAINED_BYTES));
        add("shapes", new Result.RetainedStored(301, null, 302));
        add("deleted", new Result.RetainedStored(301, QuotaReason.TENANT, 0, true));
        add(new Result.RetainedPage(List.of(message), true, "t"));
        add(new Result.TransferResult(true, false, -1, RECIPIENTS));
        add(new Result.Redirected(appended, List.of(new Result.Redirected.SpreadGroup(GROUP, LAYOUT))));
        add(new Result.Settled(List.of(new Result.Settled.Outcome(301, 302, 303, 304, -1))));
        add(new Result.QueuesLoaded(List.of(new Result.QueuesLoaded.Consumer(SHARD, "c", 301))));
        add(new Result.SinksAppended(
                301, List.of(new Result.SinksAppended.Dispatch(302, SHARD, 303, 304)), QuotaReason.BUCKET));
        add(new Result.PathsChosen(
                List.of(DeferralPath.DIRECT, DeferralPath.RESUMED, DeferralPath.DEFERRED, DeferralPath.FINISHED)));
        add(new Result.DelayedCancelled(301));
        add(new Result.Recalled(
                Result.Recalled.State.READING,
                new RecallCounts(301, 302, 303, 304, 305, 306),
                new Result.QueuesLoaded(List.of())));
        add(
                "named",
                new Result.Recalled(
                        Result.Recalled.State.DONE,
                        RecallCounts.NONE,
                        new Result.QueuesLoaded(List.of()),
                        List.of("c"),
                        List.of(new Result.Recalled.Withdrawn(
                                new Result.QueuesLoaded.Consumer(SHARD, "c", 301), List.of(302L)))));
    }

    private void outbox() {
        OutboxEffect will = new OutboxEffect.PublishWill("c", message, null);
        add(new Result.WillPage(List.of(new OutboxEntry(302, 301, will)), 303));
        ClientEvent event = new ClientEvent(303, "c", 304, "n", CLIENT, new ClientEvent.Connected(true));
        GroupDeadLetter letter = new GroupDeadLetter(303, GroupDeadLetter.Cause.DISCONNECT, message);
        OutboxEffect move = new OutboxEffect.MoveMessages(
                "c", "d", List.of(new SpilledEntry(message, 6, new int[] {305}, 0)), List.of(306L));
        add(new Result.MoveStarted(true, 307, false, new OutboxEntry(302, 301, move)));
        add("empty", new Result.MoveStarted(true, 0, false, null));
        add(new Result.UnfinishedFlows(301, 302));
        for (OutboxEffect effect : List.of(
                will,
                move,
                new OutboxEffect.TransferToSession(GROUP, "c", 303, message, 304),
                new OutboxEffect.OfferToConnection(GROUP, "c", 303, SHARD, message),
                new OutboxEffect.ReturnToGroup(GROUP, "c", 303, List.of(message), true),
                new OutboxEffect.CheckPublishers(List.of(new Command.AdvanceWatermark("c:p", 303, 304))),
                new OutboxEffect.CheckDeadLetters(303, List.of(GROUP)),
                new OutboxEffect.PublishEvents(305, List.of(event)),
                new OutboxEffect.PublishDelayed(303, new DelayedMessage("c", "u", "peer", message)),
                new OutboxEffect.UpdateGroup(new GroupUpdate.Delete(QUEUE)),
                new OutboxEffect.StoreDeadLetter(QUEUE, letter, 304, false))) {
            add(effect.getClass().getSimpleName(), new Result.TickResult(List.of(new OutboxEntry(302, 301, effect))));
        }
    }

    private void maintenance() {
        add(new Result.RetainedPages(List.of(new Result.RetainedPage(List.of(message), false, "t"))));
        add("version", new Result.RetainedPages(List.of(), 301));
        add(new Result.RoutesRead(
                new RoutePage(RoutePage.Kind.LISTING, 301, 302, -303, 304, List.of(new ShardRoute("a", 1)))));
        List<TenantUsage> usages = List.of(new TenantUsage("acme", 302, 303, 304, 305, 306, 307));
        SharedBacklog backlog = new SharedBacklog(
                "c", tenantSizes(), new SharedBacklog.Level(308, 309), new SharedBacklog.Level(310, 311), true);
        add(new Result.QueueSizes(List.of(new QueueSize(new QueueName("c", false), Activity.RECENT, 301, 302))));
        add(new Result.TenantUsages(-301, usages, List.of()));
        add("shared", new Result.TenantUsages(-301, usages, List.of(backlog)));
        add(new Result.PendingSessions(List.of("c"), 301));
        add(new Result.MessagesDropped(301));
        add(new Result.SessionList(301, List.of(SESSION)));
        add(new Result.SessionsDeleted(301, true));
        add(new Result.TenantLettersPurged(301, 302, 303));
        add(new Result.UserLettersPurged(301, 302, 303));
        add(new Result.SubscriptionList(301, List.of(MATCH)));
        add(new Result.QueueContents(true, 301, 302, entries));
        add(new Result.QueueOnDisk());
        add(new Result.AdminChanges(List.of(message), 301, true, 302));
        add(new Result.SinkQueueList(List.of(new Result.SinkQueueList.Queue("q", "k", 301, true, 302, 303, 304, -1))));
    }

    private void rankings() {
        GroupQueuesQuery.Home home = new GroupQueuesQuery.Home(
                SharedStrategy.STICKY, GroupQueuesQuery.Spreading.DISABLED, SharedStrategy.HASH_TOPIC, "c");
        List<GroupQueuesQuery.Member> members = List.of(new GroupQueuesQuery.Member("c", 3, 304, -1, 305, 306));
        add(new Result.RankedSlice(301, List.of(SESSION), true, "c"));
        add(new Result.Ranked(
                301,
                List.of(
                        SESSION,
                        MATCH,
                        new RankedQuery.GroupSummary(GROUP, 302, 303, 304, 305, 306, -1),
                        new RankedQuery.RetainedTopic("t", 302),
                        new RankedQuery.Branch("a", true, 302),
                        new DelayedQuery.Item(new DelayedKey(302, 303), "c", "t", 2, true, 304, 305),
                        new GroupQueuesQuery.Queue(2, home, SIZE, 303, members),
                        new DeclaredGroupsQuery.Item(GROUP, DECLARATION, 302, 303, SIZE, 304, 305))));
        add(new Result.HistoryCounted(301, true));
        add(
                "history",
                new Result.Ranked(
                        1,
                        List.of(new DeclaredGroupsQuery.Item(
                                GROUP,
                                DECLARATION.withHistory(new GroupDeclaration.History(301, 302)),
                                303,
                                304,
                                SIZE,
                                305,
                                306,
                                new HistoryStatus(SIZE, Rewind.NONE, 307, 308, 309, true)))));
    }
}
