package io.covey.bucket.command;

import io.covey.bucket.model.UnknownFormatException;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One constant per {@link Command} record, with the tag that identifies it on disk and on the wire. A tag must never
 * change or be reused.
 */
public enum CommandType {
    APPEND(1),
    ACKNOWLEDGE(2),
    OPEN_SESSION(3),
    CLOSE_SESSION(4),
    SUBSCRIBE(5),
    UNSUBSCRIBE(6),
    ENQUEUE_RETAINED(7),
    FINISH_RETAINED(57),
    FETCH(8),
    RECEIVE_QOS2(9),
    RELEASE_QOS2(10),
    RECORD_FREE_IDS(171),
    ADVANCE_WATERMARK(11),
    STORE_RETAINED(12),
    DELETE_RETAINED(235),
    READ_RETAINED(13),
    READ_ROUTES(14),
    RECONCILE(15),
    TICK(16),
    NODE_DEPARTED(17),
    FINISH_OUTBOX(18),
    DESCRIBE_SESSION(19),
    COMPLETE_TAKEOVER(20),
    READ_NODES(21),
    READ_ROUTE_PAGE(31),
    WITHHOLD(60),
    APPEND_TO_SINKS(24),
    CHOOSE_PATHS(114),
    RECORD_EVENTS(25),
    IDENTIFY_CLIENT(26),
    RECORD_CONNECTION(182),
    REPORT_EVENT(27),
    REPORT_OUTCOME(50),
    RELEASE_UNACKNOWLEDGED(51),
    FIND_FULL_READER(52),
    CLAIM_MESSAGE_ID(53),
    LOCK_RESPONSES(54),
    READ_WILLS(34),
    INDEX_RETAINED(32),
    LIST_PENDING_SESSIONS(33),
    STORE_DELAYED(40),
    CANCEL_DELAYED(41),
    CANCEL_MATCHING_DELAYED(42),
    RECALL(170),
    JOIN(64),
    LEAVE(65),
    MEMBER_OFFLINE(66),
    REPORT_PROGRESS(67),
    SETTLE_OFFERS(68),
    TRANSFER_TO_SESSION(69),
    DECLINE_TRANSFER(70),
    RETURN_TO_GROUP(71),
    APPEND_TO_GROUP(75),
    ATTACH_TO_GROUP(76),
    SETTLE_LOANS(77),
    UPDATE_GROUP(78),
    DECLARE_GROUP(79),
    UNDECLARE_GROUP(80),
    STORE_DEAD_LETTER(81),
    APPEND_DEAD_LETTER(43),
    REPLAY_DEAD_LETTERS(82),
    START_REWIND(160),
    COUNT_HISTORY(161),
    CHECK_CLAIM(83),
    MEASURE_RECEIVERS(150),
    MEASURE_GROUP(151),
    EVICT_QUEUES(152),
    FORGET_EPOCH(44),
    EVICT_MESSAGES(96),
    ENFORCE_LIMITS(97),
    LIST_SESSIONS(98),
    DELETE_SESSIONS(99),
    FIND_SUBSCRIPTIONS(100),
    FIND_SESSIONS(101),
    READ_QUEUE(102),
    PURGE_QUEUE(103),
    FIND_RETAINED(104),
    LOAD_SPILLED(105),
    PIN_QUEUE(106),
    LIST_SINK_QUEUES(107),
    READ_ADMIN_CHANGES(108),
    RANK(109),
    PREPARE_SESSION(110),
    IMPORT_ITEM(183),
    RANK_SLICE(115),
    READ_TENANTS(116),
    COUNT_TENANT_HISTORY(191),
    TRIM_TENANT(117),
    PURGE_TENANT_LETTERS(121),
    START_MOVE(122),
    APPEND_MOVED(123),
    FINISH_MOVE(124),
    READ_FLOWS(58),
    CONTINUE_FLOWS(59),
    BIND_SESSION(125),
    RESERVE_CLIENT_ID(210),
    FIND_RESERVATION(211),
    FIND_GROUP_OWNER(212),
    BIND_GROUP(213),
    SETTLE_ENDED_GROUPS(214),
    LIST_RESTRICTED(215),
    WIDEN_SCOPES(216),
    PURGE_USER_LETTERS(217),
    DELETE_TENANT(118),
    PURGE_OLDEST(140),
    READ_QUEUE_AFTER(141),
    READ_DELAYED(142),
    DELETE_UNCHANGED(143);

    /** The tag of an {@link #OPEN_SESSION} command that also carries queue limits. */
    public static final int OPEN_WITH_QUEUE_LIMITS_TAG = 22;

    /** The tag of an {@link #OPEN_SESSION} command that also carries queue limits and a user. */
    public static final int OPEN_WITH_USER_TAG = 23;

    /** The tag of an {@link #OPEN_SESSION} command that also carries queue limits, an optional user and the client. */
    public static final int OPEN_WITH_CLIENT_TAG = 28;

    /** The tag of an {@link #OPEN_SESSION} command that also carries queue limits, an optional user and client, and aliases. */
    public static final int OPEN_WITH_ALIASES_TAG = 35;

    /** The tag of a {@link #CLOSE_SESSION} command that also carries a reason. */
    public static final int CLOSE_WITH_REASON_TAG = 29;

    /** The tag of an {@link #OPEN_SESSION} command like {@link #OPEN_WITH_ALIASES_TAG} that also records the connection. */
    public static final int OPEN_RECORDED_TAG = 180;

    /** The tag of a {@link #CLOSE_SESSION} command that also carries an optional reason, and how the connection ended. */
    public static final int CLOSE_RECORDED_TAG = 181;

    /** The tag of a {@link #SUBSCRIBE} command with separate copies or QoS 0 queueing, which an older release must not replay. */
    public static final int SUBSCRIBE_WITH_COPIES_TAG = 30;

    /** The tag of a {@link #SUBSCRIBE} command that starts cursors. */
    public static final int SUBSCRIBE_WITH_CURSORS_TAG = 55;

    /** The tag of an {@link #ENQUEUE_RETAINED} command that advances cursors. */
    public static final int ENQUEUE_WITH_CURSORS_TAG = 56;

    /** The tag of an {@link #APPEND} command that omits queues. */
    public static final int APPEND_WITH_OMISSIONS_TAG = 190;

    /** The tag of a {@link #JOIN} command that also carries a policy and a packet size. */
    public static final int JOIN_WITH_POLICY_TAG = 72;

    /** The tag of a {@link #JOIN} command that also carries a policy, a packet size and a claim. */
    public static final int JOIN_WITH_CLAIM_TAG = 84;

    /** The tag of a {@link #DECLARE_GROUP} command that deletes the group's history. */
    public static final int DECLARE_WITHOUT_HISTORY_TAG = 162;

    /** The tag of a {@link #TRANSFER_TO_SESSION} command of an ordered group. */
    public static final int ORDERED_TRANSFER_TAG = 73;

    /** The tag of a {@link #REPORT_PROGRESS} command that also carries the connection's epoch. */
    public static final int PROGRESS_WITH_EPOCH_TAG = 74;

    /** The tag of a {@link #STORE_RETAINED} command whose tenant is at its quota. */
    public static final int STORE_AT_QUOTA_TAG = 119;

    /** The tag of a {@link #STORE_RETAINED} command whose rejection may delete the old value. */
    public static final int STORE_OR_DELETE_TAG = 120;

    /** The tag of a {@link #PURGE_TENANT_LETTERS} command that gives the moved letters the current time. */
    public static final int PURGE_AND_RESTAMP_TAG = 126;

    private static final @Nullable CommandType[] BY_TAG = new CommandType[256];

    static {
        for (CommandType type : values()) {
            register(type.tag, type);
        }
        register(OPEN_WITH_QUEUE_LIMITS_TAG, OPEN_SESSION);
        register(OPEN_WITH_USER_TAG, OPEN_SESSION);
        register(OPEN_WITH_CLIENT_TAG, OPEN_SESSION);
        register(OPEN_WITH_ALIASES_TAG, OPEN_SESSION);
        register(CLOSE_WITH_REASON_TAG, CLOSE_SESSION);
        register(OPEN_RECORDED_TAG, OPEN_SESSION);
        register(CLOSE_RECORDED_TAG, CLOSE_SESSION);
        register(SUBSCRIBE_WITH_COPIES_TAG, SUBSCRIBE);
        register(SUBSCRIBE_WITH_CURSORS_TAG, SUBSCRIBE);
        register(ENQUEUE_WITH_CURSORS_TAG, ENQUEUE_RETAINED);
        register(APPEND_WITH_OMISSIONS_TAG, APPEND);
        register(JOIN_WITH_POLICY_TAG, JOIN);
        register(JOIN_WITH_CLAIM_TAG, JOIN);
        register(DECLARE_WITHOUT_HISTORY_TAG, DECLARE_GROUP);
        register(STORE_AT_QUOTA_TAG, STORE_RETAINED);
        register(STORE_OR_DELETE_TAG, STORE_RETAINED);
        register(PURGE_AND_RESTAMP_TAG, PURGE_TENANT_LETTERS);
        register(ORDERED_TRANSFER_TAG, TRANSFER_TO_SESSION);
        register(PROGRESS_WITH_EPOCH_TAG, REPORT_PROGRESS);
    }

    private final int tag;

    CommandType(int tag) {
        this.tag = tag;
    }

    private static void register(int tag, CommandType type) {
        if (BY_TAG[tag] != null) {
            throw new IllegalStateException("duplicate command tag " + tag);
        }
        BY_TAG[tag] = type;
    }

    public int tag() {
        return tag;
    }

    /**
     * Returns the type that a serialized tag, 0 to 255, identifies.
     *
     * @throws UnknownFormatException if this release does not know the tag
     */
    public static CommandType ofTag(int tag) {
        CommandType type = BY_TAG[tag];
        if (type == null) {
            int highest =
                    Arrays.stream(values()).mapToInt(CommandType::tag).max().orElseThrow();
            throw new UnknownFormatException("a command", tag, highest);
        }
        return type;
    }

    /** Writes the tag and the fields of a command. */
    public static void write(ByteWriter out, Command command) {
        command.write(out.u8(command.tag()));
    }

    /**
     * Reads what {@link #write} wrote.
     *
     * @param format the version of the batch's encoding; see {@code BatchCodec}
     */
    public static Command read(ByteReader in, int format) {
        int tag = in.u8();
        return switch (ofTag(tag)) {
            case APPEND -> Command.Append.read(in, tag);
            case ACKNOWLEDGE -> Command.Acknowledge.read(in);
            case OPEN_SESSION -> Command.OpenSession.read(in, tag, format);
            case CLOSE_SESSION -> Command.CloseSession.read(in, tag);
            case SUBSCRIBE -> Command.Subscribe.read(in, tag);
            case UNSUBSCRIBE -> Command.Unsubscribe.read(in);
            case ENQUEUE_RETAINED -> Command.EnqueueRetained.read(in, tag);
            case FINISH_RETAINED -> Command.FinishRetained.read(in);
            case FETCH -> Command.Fetch.read(in);
            case WITHHOLD -> Command.Withhold.read(in);
            case RECEIVE_QOS2 -> Command.ReceiveQos2.read(in);
            case RELEASE_QOS2 -> Command.ReleaseQos2.read(in);
            case RECORD_FREE_IDS -> Command.RecordFreeIds.read(in);
            case ADVANCE_WATERMARK -> Command.AdvanceWatermark.read(in);
            case STORE_RETAINED -> Command.StoreRetained.read(in, tag);
            case DELETE_RETAINED -> Command.DeleteRetained.read(in);
            case READ_RETAINED -> Command.ReadRetained.read(in);
            case READ_ROUTES -> new Command.ReadRoutes();
            case RECONCILE -> Command.Reconcile.read(in);
            case TICK -> new Command.Tick();
            case NODE_DEPARTED -> Command.NodeDeparted.read(in);
            case FINISH_OUTBOX -> Command.FinishOutbox.read(in);
            case DESCRIBE_SESSION -> Command.DescribeSession.read(in);
            case COMPLETE_TAKEOVER -> Command.CompleteTakeover.read(in);
            case READ_NODES -> new Command.ReadNodes();
            case READ_ROUTE_PAGE -> MaintenanceCommand.ReadRoutePage.read(in);
            case APPEND_TO_SINKS -> Command.AppendToSinks.read(in);
            case CHOOSE_PATHS -> Command.ChoosePaths.read(in);
            case RECORD_EVENTS -> EventCommand.RecordEvents.read(in);
            case IDENTIFY_CLIENT -> EventCommand.IdentifyClient.read(in);
            case RECORD_CONNECTION -> EventCommand.RecordConnection.read(in);
            case REPORT_EVENT -> EventCommand.ReportEvent.read(in);
            case REPORT_OUTCOME -> EventCommand.ReportOutcome.read(in);
            case RELEASE_UNACKNOWLEDGED -> EventCommand.ReleaseUnacknowledged.read(in);
            case FIND_FULL_READER -> MaintenanceCommand.FindFullReader.read(in);
            case CLAIM_MESSAGE_ID -> EventCommand.ClaimMessageId.read(in);
            case LOCK_RESPONSES -> EventCommand.LockResponses.read(in);
            case READ_WILLS -> MaintenanceCommand.ReadWills.read(in);
            case INDEX_RETAINED -> new MaintenanceCommand.IndexRetained();
            case LIST_PENDING_SESSIONS -> MaintenanceCommand.ListPendingSessions.read(in);
            case STORE_DELAYED -> DelayedCommand.Store.read(in);
            case CANCEL_DELAYED -> DelayedCommand.Cancel.read(in);
            case CANCEL_MATCHING_DELAYED -> DelayedCommand.CancelMatching.read(in);
            case RECALL -> MaintenanceCommand.Recall.read(in);
            case JOIN -> SharedCommand.Join.read(in, tag);
            case LEAVE -> SharedCommand.Leave.read(in);
            case CHECK_CLAIM -> GroupCommand.CheckClaim.read(in);
            case MEMBER_OFFLINE -> SharedCommand.MemberOffline.read(in);
            case REPORT_PROGRESS -> SharedCommand.ReportProgress.read(in, tag);
            case SETTLE_OFFERS -> SharedCommand.SettleOffers.read(in);
            case TRANSFER_TO_SESSION -> SharedCommand.TransferToSession.read(in, tag);
            case DECLINE_TRANSFER -> SharedCommand.DeclineTransfer.read(in);
            case RETURN_TO_GROUP -> SharedCommand.ReturnToGroup.read(in);
            case APPEND_TO_GROUP -> GroupCommand.Append.read(in);
            case ATTACH_TO_GROUP -> GroupCommand.Attach.read(in);
            case SETTLE_LOANS -> GroupCommand.Settle.read(in);
            case UPDATE_GROUP -> GroupCommand.Update.read(in);
            case DECLARE_GROUP -> DeclarationCommand.Declare.read(in, tag);
            case UNDECLARE_GROUP -> DeclarationCommand.Undeclare.read(in);
            case STORE_DEAD_LETTER -> DeclarationCommand.StoreDeadLetter.read(in);
            case REPLAY_DEAD_LETTERS -> DeclarationCommand.ReplayDeadLetters.read(in);
            case START_REWIND -> DeclarationCommand.StartRewind.read(in);
            case COUNT_HISTORY -> DeclarationCommand.CountHistory.read(in);
            case MEASURE_RECEIVERS -> SpaceCommand.MeasureReceivers.read(in);
            case MEASURE_GROUP -> SpaceCommand.MeasureGroup.read(in);
            case EVICT_QUEUES -> SpaceCommand.EvictQueues.read(in);
            case EVICT_MESSAGES -> MaintenanceCommand.EvictMessages.read(in);
            case ENFORCE_LIMITS -> MaintenanceCommand.EnforceLimits.read(in);
            case LIST_SESSIONS -> MaintenanceCommand.ListSessions.read(in);
            case DELETE_SESSIONS -> MaintenanceCommand.DeleteSessions.read(in);
            case FIND_SUBSCRIPTIONS -> MaintenanceCommand.FindSubscriptions.read(in);
            case FIND_SESSIONS -> MaintenanceCommand.FindSessions.read(in);
            case READ_QUEUE -> MaintenanceCommand.ReadQueue.read(in);
            case PURGE_QUEUE -> MaintenanceCommand.PurgeQueue.read(in);
            case FIND_RETAINED -> MaintenanceCommand.FindRetained.read(in);
            case LOAD_SPILLED -> MaintenanceCommand.LoadSpilled.read(in);
            case PIN_QUEUE -> MaintenanceCommand.PinQueue.read(in);
            case LIST_SINK_QUEUES -> new MaintenanceCommand.ListSinkQueues();
            case READ_ADMIN_CHANGES -> MaintenanceCommand.ReadAdminChanges.read(in);
            case RANK -> MaintenanceCommand.Rank.read(in);
            case PREPARE_SESSION -> Command.PrepareSession.read(in);
            case IMPORT_ITEM -> MaintenanceCommand.ImportStep.read(in);
            case RANK_SLICE -> MaintenanceCommand.RankSlice.read(in);
            case COUNT_TENANT_HISTORY -> MaintenanceCommand.CountTenantHistory.read(in);
            case READ_TENANTS -> MaintenanceCommand.ReadTenants.read(in);
            case TRIM_TENANT -> MaintenanceCommand.TrimTenant.read(in);
            case FORGET_EPOCH -> GroupCommand.ForgetEpoch.read(in);
            case APPEND_DEAD_LETTER -> DeclarationCommand.AppendDeadLetter.read(in);
            case PURGE_USER_LETTERS -> MaintenanceCommand.PurgeUserLetters.read(in);
            case PURGE_TENANT_LETTERS -> MaintenanceCommand.PurgeTenantLetters.read(in, tag);
            case START_MOVE -> MaintenanceCommand.StartMove.read(in);
            case APPEND_MOVED -> MaintenanceCommand.AppendMoved.read(in);
            case READ_FLOWS -> MaintenanceCommand.ReadFlows.read(in);
            case CONTINUE_FLOWS -> MaintenanceCommand.ContinueFlows.read(in);
            case FINISH_MOVE -> MaintenanceCommand.FinishMove.read(in);
            case BIND_SESSION -> Command.BindSession.read(in);
            case RESERVE_CLIENT_ID -> AccessCommand.ReserveClientId.read(in);
            case FIND_RESERVATION -> AccessCommand.FindReservation.read(in);
            case FIND_GROUP_OWNER -> AccessCommand.FindGroupOwner.read(in);
            case BIND_GROUP -> AccessCommand.BindGroup.read(in);
            case SETTLE_ENDED_GROUPS -> AccessCommand.SettleEndedGroups.read(in);
            case LIST_RESTRICTED -> AccessCommand.ListRestricted.read(in);
            case WIDEN_SCOPES -> AccessCommand.WidenScopes.read(in);
            case PURGE_OLDEST -> MaintenanceCommand.PurgeOldest.read(in);
            case READ_QUEUE_AFTER -> MaintenanceCommand.ReadQueueAfter.read(in);
            case DELETE_UNCHANGED -> MaintenanceCommand.DeleteUnchanged.read(in);
            case READ_DELAYED -> MaintenanceCommand.ReadDelayed.read(in);
            case DELETE_TENANT -> MaintenanceCommand.DeleteTenant.read(in);
        };
    }
}
