package io.covey.bucket.command;

import io.covey.bucket.chunk.HistoryWindow;
import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.RunFront;
import io.covey.bucket.chunk.RunId;
import io.covey.bucket.chunk.RunSize;
import io.covey.bucket.chunk.RunSurvey;
import io.covey.bucket.chunk.SpilledEntry;
import io.covey.bucket.command.Command.StoreRetained.OnRejection;
import io.covey.bucket.loan.GroupDeadLetter;
import io.covey.bucket.loan.LoanReport;
import io.covey.bucket.model.DelayedKey;
import io.covey.bucket.model.DelayedMessage;
import io.covey.bucket.model.GroupClaim;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.Will;
import io.covey.bucket.model.event.ClientEvent;
import io.covey.bucket.model.migration.ImportItem;
import io.covey.bucket.model.recall.RecallScope;
import io.covey.bucket.model.recall.RecallSelector;
import io.covey.bucket.model.recall.VerdictMap;
import io.covey.bucket.model.seen.ConnectionEnd;
import io.covey.bucket.model.seen.ConnectionFilter;
import io.covey.bucket.model.seen.ConnectionOrigin;
import io.covey.bucket.model.seen.ConnectionStart;
import io.covey.bucket.rewind.HistoryRange;
import io.covey.bucket.rewind.HistoryShare;
import io.covey.bucket.rewind.HistoryStatus;
import io.covey.bucket.rewind.Rewind;
import io.covey.bucket.share.Activity;
import io.covey.bucket.share.QueueSize;
import io.covey.bucket.tenant.TenantSizes;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.Sender;
import io.covey.routing.ReadScope;
import io.covey.routing.RouteRequest;
import io.covey.routing.Subscription;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/** A sample of every command, and of each variant that a later format version has added. */
@NullMarked
final class CommandSamples extends Samples<Command> {
    private static final SessionFilter FILTER =
            new SessionFilter("c*", List.of(), SessionFilter.ConnectionState.AWAY, true, false, 301);
    private static final SessionSelection SELECTION = new SessionSelection("c*", true, -1);

    CommandSamples(String payload) {
        super(payload);
        sessions();
        messages();
        events();
        members();
        groups();
        maintenance();
        queries();
        access();
    }

    private void sessions() {
        Will will = new Will(message, 301, 302);
        Will withSender = new Will(message, 301, -1, new Will.Sender("u", "peer", "subject"));
        QueueLimits defaults = QueueLimits.BUCKET_DEFAULTS;
        add(new Command.OpenSession("c", SHARD, true, 303, 304, null, -1));
        add("will", new Command.OpenSession("c", SHARD, false, 303, 304, will, LONG));
        add("sender", new Command.OpenSession("c", SHARD, false, 303, 304, withSender, LONG));
        add("limits", new Command.OpenSession("c", SHARD, true, 303, 304, null, 0, LIMITS));
        add("user", new Command.OpenSession("c", SHARD, true, 303, 304, null, 0, defaults, "u"));
        add("client", new Command.OpenSession("c", SHARD, true, 303, 304, null, 0, defaults, null, CLIENT));
        add("both", new Command.OpenSession("c", SHARD, true, 303, 304, null, 0, LIMITS, "u", CLIENT));
        add(
                "aliases",
                new Command.OpenSession("c", SHARD, true, 303, 304, null, 0, defaults, "u", null, List.of("a", "b")));
        add("all", new Command.OpenSession("c", SHARD, true, 303, 304, null, 0, LIMITS, "u", CLIENT, List.of("a")));
        add(new Command.BindSession("c", "u"));
        ConnectionOrigin.Certificate certificate = new ConnectionOrigin.Certificate("i", "0A", 305);
        ConnectionStart start = new ConnectionStart(
                new ConnectionOrigin("n", "l", 5, "a", "u", "m", certificate, 306),
                true,
                new ConnectionStart.Retention(307, 308));
        add(
                "recorded",
                new Command.OpenSession("c", SHARD, true, 303, 304, null, 0, defaults, "u", null, List.of(), start));
        add("recorded", new Command.CloseSession("c", 301, 302, false, -1, null, new ConnectionEnd("r", 303, 304)));
        add(new EventCommand.RecordConnection("c", 301, start));
        Message imported = new Message("t", new byte[] {1}, QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 305, 306);
        List<SpilledEntry> queued = List.of(new SpilledEntry(imported, 1, new int[] {307}, 0));
        ImportItem session = new ImportItem.Session(
                "c",
                303,
                "u",
                List.of(new Subscription("f", QoS.AT_LEAST_ONCE, true, false, 0, 304)),
                308,
                309,
                List.of(310),
                queued);
        add(new MaintenanceCommand.ImportStep(new UUID(1, 2), 301, 302, false, session));
        add(
                "queue",
                new MaintenanceCommand.ImportStep(new UUID(1, 2), 301, 302, false, new ImportItem.Queue("c", queued)));
        add(
                "retained",
                new MaintenanceCommand.ImportStep(new UUID(1, 2), 301, 302, false, new ImportItem.Retained(imported)));
        add("skipped", new MaintenanceCommand.ImportStep(new UUID(1, 2), 301, 302, false, new ImportItem.Skipped()));
        add(
                "publish",
                new MaintenanceCommand.ImportStep(new UUID(1, 2), 301, 302, true, new ImportItem.Publish(imported)));
        add(new Command.CloseSession("c", 301, -1, true, 302));
        add("reason", new Command.CloseSession("c", 301, 302, false, -1, "r"));
        add(new Command.CompleteTakeover("c", 301));
        add(new Command.PrepareSession("c", 301, "u", SUBSCRIPTIONS));
        add(new Command.Subscribe("c", 301, SUBSCRIPTIONS));
        add("cursors", new Command.Subscribe("c", 301, SUBSCRIPTIONS, true));
        add(
                "cursors",
                new Command.EnqueueRetained(
                        "c", 301, List.of(), List.of(new Result.RetainedCursor("a/#", 302, List.of("a/b")))));
        add(new Command.FinishRetained("c", 301, List.of("a/#")));
        Subscription separate = new Subscription("a", QoS.AT_LEAST_ONCE, false, true, 1, 0, true, true);
        add("options", new Command.Subscribe("c", 301, List.of(SUBSCRIPTIONS.get(0), separate)));
        add(new Command.Unsubscribe("c", 301, List.of("a", "b")));
        add(new Command.ReadRoutes());
        add(new Command.Reconcile(List.of(new Command.Reconcile.ConnectionProgress("c", 301, 302))));
        add(new Command.Tick());
        add(new Command.NodeDeparted(-301));
        add(new Command.ReadNodes());
        add(new Command.FinishOutbox(new long[] {301, LONG}));
        add(new Command.DescribeSession("c"));
    }

    private void messages() {
        add(new Command.Append(message, "p", null));
        add(
                "omitted",
                new Command.Append(
                        message,
                        "p",
                        null,
                        List.of(),
                        0,
                        List.of(new QueueSize(new QueueName("c", false), Activity.RECENT, 301))));
        add("sender", new Command.Append(message.trackedFrom(new Sender("c", "u")), "p", null));
        add("fenced", new Command.Append(message.withTracking(true), "p", ORIGIN, List.of(GROUP), 301));
        add(new Command.AppendToSinks(List.of(new Command.AppendToSinks.Row("$sink/a/0", message)), ORIGIN));
        add(new Command.ChoosePaths("q", true, List.of(Optional.empty(), Optional.of(ORIGIN))));
        add(new Command.EnqueueRetained(
                "c",
                301,
                List.of(
                        new Command.EnqueueRetained.Item(message, QoS.AT_LEAST_ONCE, true, new int[] {302}),
                        new Command.EnqueueRetained.Item(message, QoS.EXACTLY_ONCE, false, new int[0], true))));
        add(new Command.Acknowledge("c", 301, new long[] {303, 302}, new long[] {LONG}));
        add(new Command.Fetch("c", 301, 302));
        add(new Command.Withhold("c", 301, 304, new long[] {302, 303}, 305, 306, true, 307));
        add(new Command.ReceiveQos2("c", 301, 302));
        add("denied", new Command.ReceiveQos2("c", 301, 302, false, true));
        add(
                "content",
                new Command.ReceiveQos2("c", 301, 302, false, false, new Command.ReceiveQos2.Content(-303, true)));
        add(new Command.RecordFreeIds("c", 301, 302));
        add(new Command.ReleaseQos2("c", 301, 302));
        add(new Command.AdvanceWatermark("c:p", 301, 302));
        add(new Command.StoreRetained(message, ORIGIN));
        add(new Command.DeleteRetained("a/b", 301));
        add("quota", new Command.StoreRetained(message, null, true));
        add("delete", new Command.StoreRetained(message, null, true, OnRejection.DELETE_OLD));
        add("limit", new Command.StoreRetained(message, ORIGIN, false, OnRejection.DELETE_OLD_AT_RETAINED_LIMIT));
        add(new Command.ReadRetained("a/#", "a/b"));
        add(new DelayedCommand.Store(new DelayedMessage("c", "u", "peer", message), 301, 302, ORIGIN));
        add("subject", new DelayedCommand.Store(new DelayedMessage("c", "u", "peer", message, "s"), 301, 302, ORIGIN));
        add(new DelayedCommand.Cancel(new DelayedKey(301, 302)));
        add(new DelayedCommand.CancelMatching(new DelayedQuery("a/#", "c")));
        add(new MaintenanceCommand.Recall(
                301,
                new RecallSelector("i", "a/#", "t", 302),
                new SessionSelection("c*", true, -1),
                true,
                false,
                RecallScope.SWEPT));
        add(
                "sent",
                new MaintenanceCommand.Recall(
                        301,
                        new RecallSelector("", "a", "", 302),
                        SessionSelection.ALL,
                        false,
                        true,
                        RecallScope.WITH_SENT));
        RunSurvey.Piece piece = new RunSurvey.Piece(
                RecallSelector.Verdict.RECALLED,
                303,
                new RunSize(304, 305, 306),
                TenantSizes.NONE,
                307,
                308,
                309,
                new RunFront(310, 311, 312));
        add("survey", load(new RunSurvey(314, List.of(piece), null)));
        VerdictMap verdicts = new VerdictMap();
        verdicts.set(2, RecallSelector.Verdict.RECALLED);
        add("scattered", load(new RunSurvey(314, List.of(piece), new RunSurvey.Detail(315, true, verdicts))));
    }

    private static Command load(RunSurvey survey) {
        return new MaintenanceCommand.LoadSpilled(List.of(new QueuePart(
                new QueueName("c", false),
                new RunId(301, 302),
                313,
                List.of(),
                List.of(),
                RunSize.ZERO,
                RunFront.unknown(0),
                false,
                TenantSizes.NONE,
                survey)));
    }

    private void events() {
        add(new EventCommand.RecordEvents(301, "n"));
        add(new EventCommand.IdentifyClient("c", 301, CLIENT));
        add(new EventCommand.ReportOutcome("c", OUTCOME, ORIGIN));
        add(new EventCommand.ClaimMessageId(new UUID(1, 2), 3, true));
        add("publisher", new EventCommand.ClaimMessageId(new UUID(1, 2), 3, false, "c"));
        add(new EventCommand.LockResponses(new UUID(1, 2), 3, EventCommand.LockResponses.Action.END, 301));
        add(new EventCommand.ReleaseUnacknowledged("c", 301, 302, "r"));
        for (ClientEvent.Detail detail : List.of(
                new ClientEvent.Connected(true),
                new ClientEvent.Disconnected("r"),
                new ClientEvent.Subscribed("a", QoS.AT_LEAST_ONCE),
                new ClientEvent.Unsubscribed("a", QoS.EXACTLY_ONCE),
                new ClientEvent.Expired(302, 303),
                new ClientEvent.Dropped("r", "t", 302),
                new ClientEvent.Unrouted(message, 302),
                OUTCOME)) {
            add(detail.getClass().getSimpleName(), new EventCommand.ReportEvent("c", 301, detail));
        }
    }

    private void members() {
        add(new SharedCommand.Join(GROUP, "c", 301, 302, SHARD, true, QoS.AT_LEAST_ONCE, 303, -1));
        add(
                "policy",
                new SharedCommand.Join(GROUP, "c", 301, 302, SHARD, false, QoS.EXACTLY_ONCE, 303, 304, POLICY, 305));
        GroupClaim claim = new GroupClaim(List.of("u", "$role/r"), true);
        add(
                "claim",
                new SharedCommand.Join(
                        GROUP, "c", 301, 302, SHARD, false, QoS.EXACTLY_ONCE, 303, 304, POLICY, 305, claim));
        add(new GroupCommand.CheckClaim(GROUP, "c", 301, claim));
        add(new SharedCommand.Leave(GROUP, "c", 301, 302));
        add(new SharedCommand.MemberOffline(GROUP, "c", 301));
        add(new SharedCommand.ReportProgress(GROUP, "c", 301, 302));
        add("epoch", new SharedCommand.ReportProgress(GROUP, "c", 301, 302, 303));
        add(new SharedCommand.SettleOffers(GROUP, "c", 301, new long[] {302}, new long[] {303, 304}));
        add(new SharedCommand.TransferToSession(GROUP, "c", 301, message, ORIGIN));
        add("ordered", new SharedCommand.TransferToSession(GROUP, "c", 301, message, ORIGIN, 302));
        add(new SharedCommand.DeclineTransfer(301, true, -1));
        add(new SharedCommand.ReturnToGroup(GROUP, "c", 301, List.of(message, message), true, ORIGIN));
    }

    private void groups() {
        add(new GroupCommand.Append(QUEUE, 301, message, "p", null));
        add("fenced", new GroupCommand.Append(QUEUE, 301, message, "p", ORIGIN, 302));
        add(new GroupCommand.Attach(QUEUE, new GroupCommand.Attachment(SHARD, 301, "c", 302, 303, true), 304, 305));
        add(settle(new long[0], List.of()));
        add("overdue", settle(new long[] {312}, List.of()));
        add("failed", settle(new long[0], List.of(new LoanReport.Failure(313, GroupDeadLetter.Cause.TIMEOUT, true))));
        add(
                "suspect",
                settle(new long[0], List.of(new LoanReport.Failure(313, GroupDeadLetter.Cause.STOPPED, false, 2))));
        add(new GroupCommand.Update(new GroupUpdate.Configure(QUEUE, LAYOUT, POLICY, true, SIZE, null), 301));
        add(
                "declared",
                new GroupCommand.Update(
                        new GroupUpdate.Configure(QUEUE, LAYOUT, POLICY, false, SIZE, DECLARATION), 301));
        add("delete", new GroupCommand.Update(new GroupUpdate.Delete(QUEUE), 301));
        add(new GroupCommand.ForgetEpoch("f", "c", 301));
        add("size", new GroupCommand.Update(new GroupUpdate.Size(QUEUE, LAYOUT, SIZE), 301));
        add(
                "unlock",
                new GroupCommand.Update(
                        new GroupUpdate.Unlock(QUEUE, List.of(new GroupUpdate.EndedSession("c", 302))), 301));
        GroupDeadLetter letter = new GroupDeadLetter(301, GroupDeadLetter.Cause.REJECTED, message);
        add(new DeclarationCommand.Declare(GROUP, DECLARATION, 301));
        add(new DeclarationCommand.Undeclare(GROUP, true));
        add(new DeclarationCommand.StoreDeadLetter(new OutboxEffect.StoreDeadLetter(QUEUE, letter, 302, true), ORIGIN));
        add(new DeclarationCommand.ReplayDeadLetters(GROUP, "s", 302, List.of(letter, letter)));
        Rewind rewind = new Rewind(301, new HistoryRange(302, 303, "a/#"), 304);
        GroupDeclaration withHistory = DECLARATION.withHistory(new GroupDeclaration.History(305, 306));
        add(new DeclarationCommand.StartRewind(GROUP, rewind));
        add(new DeclarationCommand.CountHistory(QUEUE, -301, rewind.range()));
        add("history", new DeclarationCommand.Declare(GROUP, withHistory, 307));
        add("no-history", new DeclarationCommand.Declare(GROUP, DECLARATION, 301, true));
        add(
                "history",
                new GroupCommand.Update(
                        new GroupUpdate.Configure(
                                QUEUE, LAYOUT, POLICY, false, SIZE, withHistory, new HistoryShare(307, rewind)),
                        301));
        add(
                "history-size",
                new GroupCommand.Update(
                        new GroupUpdate.Size(QUEUE, LAYOUT, SIZE, new HistoryStatus(SIZE, rewind, 305, 306, 307, true)),
                        301));
        add(
                "history",
                new MaintenanceCommand.LoadSpilled(List.of(new QueuePart(
                        QUEUE.history(),
                        new RunId(301, 302),
                        303,
                        List.of(),
                        List.of(),
                        RunSize.ZERO,
                        RunFront.unknown(304),
                        false,
                        TenantSizes.NONE,
                        new HistoryWindow.Progress(-305, 306, 307, 308, 309)))));
        GroupDeadLetter named = new GroupDeadLetter(301, GroupDeadLetter.Cause.STOPPED, "w", message);
        add("member", new DeclarationCommand.ReplayDeadLetters(GROUP, "s", 302, List.of(named, letter)));
    }

    private static Command settle(long[] overdue, List<LoanReport.Failure> failed) {
        LoanReport report = new LoanReport(
                301,
                302,
                LoanReport.BUSY,
                303,
                new long[] {304},
                new long[] {305},
                new long[] {306},
                overdue,
                new LoanReport.Recall(307, new long[] {308}, 309, true, List.of("t"), 310),
                failed,
                failed.isEmpty() ? List.of() : List.of(new LoanReport.Unacknowledged(311, "r")));
        return new GroupCommand.Settle(QUEUE, SHARD, List.of(report));
    }

    private void maintenance() {
        add(new MaintenanceCommand.EvictMessages(301));
        add(new SpaceCommand.MeasureReceivers("t", QoS.AT_LEAST_ONCE, "p"));
        add(new SpaceCommand.MeasureGroup("$share/g/t"));
        add(new SpaceCommand.EvictQueues(
                List.of(new SpaceCommand.EvictQueues.Victim(new QueueName("c", false), 301)), 302));
        add(new MaintenanceCommand.EnforceLimits(301));
        add(new MaintenanceCommand.DeleteSessions(SELECTION));
        add(new MaintenanceCommand.PurgeOldest("c", 301, 302));
        add(new MaintenanceCommand.ReadQueueAfter("c", 301, 302));
        add(new MaintenanceCommand.DeleteUnchanged("c", 301, 302, 303));
        add(new MaintenanceCommand.ReadDelayed(new DelayedKey(301, 302)));
        add(new MaintenanceCommand.PurgeQueue("c", List.of(-301L, 302L)));
        add(new MaintenanceCommand.LoadSpilled(List.of(new QueuePart(
                QUEUE,
                new RunId(-301, 302),
                303,
                List.of(new QueuePart.Drop(QueuePart.Reason.EVICTED, 304, "t", 305, List.of(OUTCOME.message()))),
                List.of(new SpilledEntry(message, 14, new int[] {306}, 307)),
                new RunSize(308, 309, 310),
                new RunFront(311, 312, 313),
                true,
                tenantSizes()))));
        add(new MaintenanceCommand.PinQueue("c"));
        add(new MaintenanceCommand.StartMove("c", "d", 301, true));
        add(new MaintenanceCommand.AppendMoved(
                "d", List.of(new SpilledEntry(message, 6, new int[] {301}, 0)), DeduplicationId.ofOutbox(3, 303, 302)));
        add(new MaintenanceCommand.FinishMove(301, true));
        add(new MaintenanceCommand.ReadFlows("c"));
        add(new MaintenanceCommand.ContinueFlows("d", 301, 302));
        add(new MaintenanceCommand.IndexRetained());
        add(new MaintenanceCommand.TrimTenant("acme", 301, 302));
        add(new MaintenanceCommand.DeleteTenant("acme"));
        add(new MaintenanceCommand.PurgeTenantLetters("queue", "acme", 301, false));
        add(new DeclarationCommand.AppendDeadLetter(
                "queue",
                new Message("t", new byte[] {1}, QoS.AT_LEAST_ONCE, true, Properties.EMPTY, 0, Message.NEVER),
                new DeduplicationId("source", 1, 2, 3),
                301));
        add("restamps", new MaintenanceCommand.PurgeTenantLetters("queue", "acme", 301, true));
    }

    private void queries() {
        add(new MaintenanceCommand.ListSessions(SELECTION, MaintenanceCommand.SortOrder.QUEUE, 302));
        add(new MaintenanceCommand.FindSubscriptions("t", 301));
        add(new MaintenanceCommand.FindSessions(FILTER.restrictedTo(List.of("c")), "a", 302));
        add(
                "connection",
                new MaintenanceCommand.FindSessions(
                        FILTER.with(new ConnectionFilter("u", "a", "l", 5, 303, 304, true)), "a", 302));
        add(new MaintenanceCommand.FindRetained(List.of(new Command.ReadRetained("a/#", "a/b"))));
        add(new MaintenanceCommand.ReadQueue("c", true, 301));
        add(new MaintenanceCommand.ReadRoutePage(new RouteRequest(301, 302, true, 303, 304, 305)));
        add(new MaintenanceCommand.ReadAdminChanges(301));
        add(new MaintenanceCommand.ReadWills(301, 302));
        add(new MaintenanceCommand.ListPendingSessions(SHARD));
        add(new MaintenanceCommand.ListSinkQueues());
        add(new MaintenanceCommand.FindFullReader(List.of("t")));
        add(new MaintenanceCommand.ReadTenants(-301));
        add(new MaintenanceCommand.CountTenantHistory("t"));
        RankedQuery<?> sessions = new RankedQuery.Sessions(FILTER, RankedQuery.SessionKey.DROPPED, true);
        for (RankedQuery<?> query : List.of(
                sessions,
                new RankedQuery.Selected(SELECTION, MaintenanceCommand.SortOrder.QUEUE),
                new RankedQuery.Subscriptions("a", "c"),
                new RankedQuery.Groups("g"),
                new RankedQuery.OldestRetained("a/#", "b", 301),
                new RankedQuery.RetainedLevel("a/", "b"),
                new GroupQueuesQuery(GROUP, "t"),
                new DeclaredGroupsQuery(),
                new UserDataQuery(UserDataQuery.Kind.DELAYED, new TreeSet<>(List.of("u"))),
                new DelayedQuery("a/#", "c"))) {
            add(query.getClass().getSimpleName(), new MaintenanceCommand.Rank(query, 302));
        }
        MaintenanceCommand.Rank rank = new MaintenanceCommand.Rank(sessions, 302);
        add(new MaintenanceCommand.RankSlice(rank, true, "a", null));
        add("bound", new MaintenanceCommand.RankSlice(rank, false, "a", SESSION));
    }

    private void access() {
        ReadScope partial = ReadScope.of(List.of(new ReadScope.Grant("a/+", List.of("a/b"))));
        List<Subscription> scoped = List.of(
                SUBSCRIPTIONS.getFirst().withScope(partial.withSubject("u")),
                SUBSCRIPTIONS.getFirst().withScope(ReadScope.ALL));
        add("scopes", new Command.Subscribe("c", 301, scoped));
        add(new AccessCommand.WidenScopes("c", 301, scoped));
        add(new AccessCommand.ListRestricted(301, true));
        add(new AccessCommand.ReserveClientId("c", "u", 301));
        add(new AccessCommand.FindReservation("c"));
        add(new AccessCommand.FindGroupOwner(GROUP));
        add(new AccessCommand.BindGroup(GROUP, "u", true));
        add(new MaintenanceCommand.PurgeUserLetters(List.of("u", "v"), 301, 302));
        add(new AccessCommand.SettleEndedGroups(301, List.of(GROUP), List.of("$share/h/a")));
    }
}
