package io.covey.bucket.command;

import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.model.Will;
import io.covey.bucket.model.event.ClientDetails;
import io.covey.bucket.model.seen.ConnectionEnd;
import io.covey.bucket.model.seen.ConnectionStart;
import io.covey.bucket.share.QueueSize;
import io.covey.bucket.tenant.DeferralFence;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.ShardAddress;
import io.covey.routing.Subscription;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A mutation or query of a bucket. Each command produces one {@link Result}. A command with a stale epoch changes
 * nothing and returns {@link Result.Fenced} [single session owner].
 *
 * <p>Queries are also sent in batches: their results depend on earlier batches, and only a confirmed batch proves that
 * those are replicated.
 */
public sealed interface Command {
    /** The {@link #formatMin} of a command that every supported format version has. */
    int ANY_FORMAT = 0;

    /** The estimated size of a command in bytes, excluding messages and filters. */
    long BYTES = 128;

    /** Returns the type of this command, for exhaustive switches. */
    CommandType type();

    /** Returns the oldest tag that can represent this command, so that older releases can read it where possible. */
    default int tag() {
        return type().tag();
    }

    /** Writes the fields that follow the {@link #tag}. The record's static {@code read} is the inverse. */
    void write(ByteWriter out);

    /**
     * Returns the {@link FormatVersion} to which this command raises its bucket, because the sender may learn of a new
     * version before the bucket's owner does.
     */
    default int formatMin() {
        return ANY_FORMAT;
    }

    /** Returns whether this is a read-only query, which backups skip and the write-ahead log omits. */
    default boolean isQuery() {
        return false;
    }

    /** Returns whether this command queues a published message. */
    default boolean isAppend() {
        return false;
    }

    /** Adds the large payloads of this command's messages to a list, as {@link Message#addIfLarge} does. */
    default List<byte[]> addLargePayloads(List<byte[]> found) {
        return found;
    }

    /** Returns the estimated heap size of this command, which shards use to bound their queues and batches. */
    default long sizeBytes() {
        return BYTES;
    }

    /**
     * Opens a session for a connection that has sent CONNECT.
     *
     * <p>If the client id is still connected on another shard, the first attempt returns {@link Result.ConnectedElsewhere} with
     * that shard and a ticket. The sender asks the shard to close the old connection, waits until it has reported its
     * final acknowledgements and its disconnect, and retries with the ticket. Among competing connections the highest
     * ticket wins, and the others get {@link Result.Fenced}. If the old connection is on the sender's own shard, the
     * first attempt takes over immediately, because commands from one shard arrive in order.
     *
     * <p>A session created with an expiry of 0 is transient: the bucket stores its epoch, owner and will, but no
     * subscriptions or queue. A session created with a longer expiry is durable. It stays durable if a later connection
     * sets the expiry to 0, and is deleted when that connection closes.
     *
     * @param cleanStart whether an existing session of the client id is discarded first
     * @param expirySeconds the Session Expiry Interval: 0 deletes the session on disconnect, 0xFFFFFFFF never expires
     *     it
     * @param receiveMaximum how many unacknowledged QoS 1 and 2 messages the client accepts, 1 to 65535
     * @param ticket {@link #NO_TICKET} or {@link #UNCONFIRMED} on the first attempt,
     *     {@link Result.ConnectedElsewhere#ticket} on the retry, or {@link #IMMEDIATE}
     * @param queue the limits of the session's queue
     * @param user the authenticated user to bind the session to, or {@link #ANONYMOUS}. Null disables binding: any
     *     client may open the session, and an existing binding is removed
     * @param client null unless something selects client events
     * @param aliases other names that the client has proved. A session that is bound to one passes to {@code user}
     * @param start what to record about the connection, or null for nothing
     */
    record OpenSession(
            String clientId,
            ShardAddress owner,
            boolean cleanStart,
            long expirySeconds,
            int receiveMaximum,
            @Nullable Will will,
            long ticket,
            QueueLimits queue,
            @Nullable String user,
            @Nullable ClientDetails client,
            List<String> aliases,
            @Nullable ConnectionStart start)
            implements Command {
        /**
         * The {@code user} of a client without an authenticated user. It cannot open a bound session and binds none.
         */
        public static final String ANONYMOUS = "";

        /** The ticket value of the first attempt. */
        public static final long NO_TICKET = 0;
        /**
         * The ticket value that takes over the session without waiting for the old connection to close. Commands in
         * formats 1 and 2 are read with this value.
         */
        public static final long IMMEDIATE = -1;

        /**
         * The ticket value of a first attempt that may arrive late, after its client has given up and connected elsewhere.
         * If it could harm an offline session, it changes nothing and returns {@link Result.ConnectedElsewhere} with the
         * sender's own shard. The sender retries with the ticket only if its client still waits.
         */
        public static final long UNCONFIRMED = -2;

        /** Creates a command that records nothing about the connection. */
        public OpenSession(
                String clientId,
                ShardAddress owner,
                boolean cleanStart,
                long expirySeconds,
                int receiveMaximum,
                @Nullable Will will,
                long ticket,
                QueueLimits queue,
                @Nullable String user,
                @Nullable ClientDetails client,
                List<String> aliases) {
            this(
                    clientId,
                    owner,
                    cleanStart,
                    expirySeconds,
                    receiveMaximum,
                    will,
                    ticket,
                    queue,
                    user,
                    client,
                    aliases,
                    null);
        }

        /** Creates a command without aliases. */
        public OpenSession(
                String clientId,
                ShardAddress owner,
                boolean cleanStart,
                long expirySeconds,
                int receiveMaximum,
                @Nullable Will will,
                long ticket,
                QueueLimits queue,
                @Nullable String user,
                @Nullable ClientDetails client) {
            this(
                    clientId,
                    owner,
                    cleanStart,
                    expirySeconds,
                    receiveMaximum,
                    will,
                    ticket,
                    queue,
                    user,
                    client,
                    List.of());
        }

        /** Creates a command without the details for client events. */
        public OpenSession(
                String clientId,
                ShardAddress owner,
                boolean cleanStart,
                long expirySeconds,
                int receiveMaximum,
                @Nullable Will will,
                long ticket,
                QueueLimits queue,
                @Nullable String user) {
            this(clientId, owner, cleanStart, expirySeconds, receiveMaximum, will, ticket, queue, user, null);
        }

        /** Creates a command that does not bind the session to a user. */
        public OpenSession(
                String clientId,
                ShardAddress owner,
                boolean cleanStart,
                long expirySeconds,
                int receiveMaximum,
                @Nullable Will will,
                long ticket,
                QueueLimits queue) {
            this(clientId, owner, cleanStart, expirySeconds, receiveMaximum, will, ticket, queue, null);
        }

        /** Creates a command that uses the bucket's default queue limits. */
        public OpenSession(
                String clientId,
                ShardAddress owner,
                boolean cleanStart,
                long expirySeconds,
                int receiveMaximum,
                @Nullable Will will,
                long ticket) {
            this(clientId, owner, cleanStart, expirySeconds, receiveMaximum, will, ticket, QueueLimits.BUCKET_DEFAULTS);
        }

        public OpenSession {
            check(ticket >= UNCONFIRMED, "ticket");
            check(expirySeconds >= 0 && expirySeconds <= 0xFFFF_FFFFL, "expirySeconds");
            check(receiveMaximum >= 1 && receiveMaximum <= 65_535, "receiveMaximum");
        }

        @Override
        public long sizeBytes() {
            return BYTES
                    + (will == null ? 0 : will.bytes())
                    + (user == null ? 0 : 2L * user.length())
                    + (aliases.isEmpty()
                            ? 0
                            : 2L * aliases.stream().mapToLong(String::length).sum())
                    + (client == null ? 0 : client.bytes())
                    + (start == null ? 0 : start.origin().bytes());
        }

        /** Returns a copy of this command with the given ticket, for the retry of the same CONNECT. */
        public OpenSession withTicket(long ticket) {
            return new OpenSession(
                    clientId,
                    owner,
                    cleanStart,
                    expirySeconds,
                    receiveMaximum,
                    will,
                    ticket,
                    queue,
                    user,
                    client,
                    aliases,
                    start);
        }

        @Override
        public CommandType type() {
            return CommandType.OPEN_SESSION;
        }

        @Override
        public int tag() {
            if (start != null) {
                return CommandType.OPEN_RECORDED_TAG;
            }
            if (!aliases.isEmpty()) {
                return CommandType.OPEN_WITH_ALIASES_TAG;
            }
            if (client != null) {
                return CommandType.OPEN_WITH_CLIENT_TAG;
            }
            if (user != null) {
                return CommandType.OPEN_WITH_USER_TAG;
            }
            return queue.equals(QueueLimits.BUCKET_DEFAULTS) ? type().tag() : CommandType.OPEN_WITH_QUEUE_LIMITS_TAG;
        }

        @Override
        public void write(ByteWriter out) {
            owner.write(out.string(clientId));
            out.bool(cleanStart).varLong(expirySeconds).varInt(receiveMaximum).bool(will != null);
            if (will != null) {
                will.write(out);
            }
            out.i64(ticket);
            if (tag() != type().tag()) {
                queue.write(out);
            }
            boolean withAliases = start != null || !aliases.isEmpty();
            if (client != null || withAliases) {
                out.bool(user != null);
            }
            if (user != null) {
                out.string(user);
            }
            if (withAliases) {
                out.bool(client != null);
            }
            if (client != null) {
                client.write(out);
            }
            if (withAliases) {
                ListCodec.write(aliases, ByteWriter::string, out);
            }
            if (start != null) {
                start.write(out);
            }
        }

        static OpenSession read(ByteReader in, int tag, int format) {
            boolean withClient = tag == CommandType.OPEN_WITH_CLIENT_TAG;
            boolean recorded = tag == CommandType.OPEN_RECORDED_TAG;
            boolean withAliases = recorded || tag == CommandType.OPEN_WITH_ALIASES_TAG;
            return new OpenSession(
                    in.string(),
                    ShardAddress.read(in),
                    in.bool(),
                    in.varLong(),
                    in.varInt(),
                    in.bool() ? Will.read(in) : null,
                    format < 3 ? IMMEDIATE : in.i64(),
                    tag == CommandType.OPEN_SESSION.tag() ? QueueLimits.BUCKET_DEFAULTS : QueueLimits.read(in),
                    tag == CommandType.OPEN_WITH_USER_TAG || ((withClient || withAliases) && in.bool())
                            ? in.string()
                            : null,
                    withClient || (withAliases && in.bool()) ? ClientDetails.read(in) : null,
                    withAliases ? ListCodec.read(in, ByteReader::string) : List.of(),
                    recorded ? ConnectionStart.read(in) : null);
        }
    }

    /**
     * Records that a connection has closed. Messages that were dispatched to it but never sent return to the front of
     * the session's queue.
     *
     * @param expirySeconds the new Session Expiry Interval, or -1 to keep the current one
     * @param publishWill true to publish the will after its delay, false to discard it
     * @param lastSentSequence the highest sequence sent to the client, or -1 if unknown, in which case all dispatched
     *     messages count as sent
     * @param reason the reason in the client event, or null unless something selects client events
     * @param end what to record about the connection, or null for nothing
     */
    record CloseSession(
            String clientId,
            long epoch,
            long expirySeconds,
            boolean publishWill,
            long lastSentSequence,
            @Nullable String reason,
            @Nullable ConnectionEnd end)
            implements Command {
        /** Creates a command that records nothing about the connection. */
        public CloseSession(
                String clientId,
                long epoch,
                long expirySeconds,
                boolean publishWill,
                long lastSentSequence,
                @Nullable String reason) {
            this(clientId, epoch, expirySeconds, publishWill, lastSentSequence, reason, null);
        }

        /** Creates a command that raises no client event. */
        public CloseSession(
                String clientId, long epoch, long expirySeconds, boolean publishWill, long lastSentSequence) {
            this(clientId, epoch, expirySeconds, publishWill, lastSentSequence, null);
        }

        public CloseSession {
            check(expirySeconds >= -1 && expirySeconds <= 0xFFFF_FFFFL, "expirySeconds");
            check(lastSentSequence >= -1, "lastSentSequence");
        }

        @Override
        public CommandType type() {
            return CommandType.CLOSE_SESSION;
        }

        @Override
        public int tag() {
            if (end != null) {
                return CommandType.CLOSE_RECORDED_TAG;
            }
            return reason == null ? type().tag() : CommandType.CLOSE_WITH_REASON_TAG;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId)
                    .varLong(epoch)
                    .i64(expirySeconds)
                    .bool(publishWill)
                    .i64(lastSentSequence);
            if (end != null) {
                out.bool(reason != null);
            }
            if (reason != null) {
                out.string(reason);
            }
            if (end != null) {
                end.write(out);
            }
        }

        static CloseSession read(ByteReader in, int tag) {
            boolean recorded = tag == CommandType.CLOSE_RECORDED_TAG;
            return new CloseSession(
                    in.string(),
                    in.varLong(),
                    in.i64(),
                    in.bool(),
                    in.i64(),
                    tag == CommandType.CLOSE_WITH_REASON_TAG || (recorded && in.bool()) ? in.string() : null,
                    recorded ? ConnectionEnd.read(in) : null);
        }
    }

    /**
     * Confirms that all {@link Result.SessionOpened#predecessors} of this connection are closed, which completes the takeover.
     */
    record CompleteTakeover(String clientId, long epoch) implements Command {
        @Override
        public CommandType type() {
            return CommandType.COMPLETE_TAKEOVER;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId).varLong(epoch);
        }

        static CompleteTakeover read(ByteReader in) {
            return new CompleteTakeover(in.string(), in.varLong());
        }
    }

    /**
     * Creates an offline session with subscriptions, unless the client id has a session. Returns
     * {@link Result.SessionPrepared} or {@link Result.QuotaExceeded}.
     *
     * @param expirySeconds the Session Expiry Interval, which counts from now; 0xFFFFFFFF never expires
     * @param user the only user who may open the session while sessions are bound, or {@link OpenSession#ANONYMOUS}
     * @param subscriptions no Shared Subscriptions, because only a connection can join a group
     */
    record PrepareSession(String clientId, long expirySeconds, String user, List<Subscription> subscriptions)
            implements Command {
        public PrepareSession {
            subscriptions = List.copyOf(subscriptions);
            check(!clientId.isEmpty() && SessionKind.of(clientId) == SessionKind.CLIENT, "clientId");
            check(expirySeconds >= 1 && expirySeconds <= 0xFFFF_FFFFL, "expirySeconds");
            for (Subscription subscription : subscriptions) {
                String filter = subscription.filter();
                check(TopicFilters.isValid(filter) && !TopicFilters.isShared(filter), "filter");
                check(TopicFilters.levels(filter) <= Subscribe.LEVELS_MAX, "levels");
            }
        }

        @Override
        public long sizeBytes() {
            long bytes = BYTES + 2L * (clientId.length() + user.length());
            for (Subscription subscription : subscriptions) {
                bytes += 2L * subscription.filter().length();
            }
            return bytes;
        }

        @Override
        public CommandType type() {
            return CommandType.PREPARE_SESSION;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId).varLong(expirySeconds).string(user);
            ListCodec.write(subscriptions, (to, each) -> each.write(to), out);
        }

        static PrepareSession read(ByteReader in) {
            return new PrepareSession(in.string(), in.varLong(), in.string(), ListCodec.read(in, Subscription::read));
        }
    }

    /** The extension point for {@link SharedCommand}, which is declared in its own file. */
    non-sealed interface SharedBase extends Command {}

    /** The extension point for {@link MaintenanceCommand}, which is declared in its own file. */
    non-sealed interface MaintenanceBase extends Command {}

    /** The extension point for {@link SpaceCommand}, which is declared in its own file. */
    non-sealed interface SpaceBase extends Command {}

    /** The extension point for {@link AccessCommand}, which is declared in its own file. */
    non-sealed interface AccessBase extends Command {}

    /** The extension point for {@link EventCommand}, which is declared in its own file. */
    non-sealed interface EventBase extends Command {}

    /** The extension point for {@link DelayedCommand}, which is declared in its own file. */
    non-sealed interface DelayedBase extends Command {}

    /**
     * Adds or replaces subscriptions of a persistent session, including Shared Subscriptions.
     *
     * @param withCursors whether to start a {@link Result.RetainedCursor} for each subscription that needs one
     */
    record Subscribe(String clientId, long epoch, List<Subscription> subscriptions, boolean withCursors)
            implements Command {
        /**
         * The maximum number of levels in a Topic Filter. The subscription trie recurses once per level, so more could
         * overflow the stack.
         */
        public static final int LEVELS_MAX = 1024;

        /** Creates a command that starts no cursors. */
        public Subscribe(String clientId, long epoch, List<Subscription> subscriptions) {
            this(clientId, epoch, subscriptions, false);
        }

        /** Validates the filters up front, because a bucket must not throw in the middle of a batch. */
        public Subscribe {
            subscriptions = List.copyOf(subscriptions);
            for (Subscription subscription : subscriptions) {
                String filter = subscription.filter();
                check(TopicFilters.isValid(filter), "filter");
                check(TopicFilters.levels(filter) <= LEVELS_MAX, "levels");
            }
        }

        @Override
        public long sizeBytes() {
            long bytes = BYTES;
            for (Subscription subscription : subscriptions) {
                bytes += 2L * subscription.filter().length() + subscription.scopeBytes();
            }
            return bytes;
        }

        @Override
        public CommandType type() {
            return CommandType.SUBSCRIBE;
        }

        @Override
        public int formatMin() {
            return subscriptions.stream().anyMatch(each -> each.scope() != null)
                    ? FormatVersion.READ_SCOPES
                    : ANY_FORMAT;
        }

        @Override
        public int tag() {
            if (withCursors) {
                return CommandType.SUBSCRIBE_WITH_CURSORS_TAG;
            }
            return subscriptions.stream().anyMatch(Subscription::hasBrokerOptions)
                    ? CommandType.SUBSCRIBE_WITH_COPIES_TAG
                    : type().tag();
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId).varLong(epoch);
            ListCodec.write(subscriptions, (to, each) -> each.write(to), out);
        }

        static Subscribe read(ByteReader in, int tag) {
            return new Subscribe(
                    in.string(),
                    in.varLong(),
                    ListCodec.read(in, Subscription::read),
                    tag == CommandType.SUBSCRIBE_WITH_CURSORS_TAG);
        }
    }

    /** Removes subscriptions of a persistent session. */
    record Unsubscribe(String clientId, long epoch, List<String> filters) implements Command {
        @Override
        public long sizeBytes() {
            long bytes = BYTES;
            for (String filter : filters) {
                bytes += 2L * filter.length();
            }
            return bytes;
        }

        @Override
        public CommandType type() {
            return CommandType.UNSUBSCRIBE;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId).varLong(epoch);
            ListCodec.write(filters, ByteWriter::string, out);
        }

        static Unsubscribe read(ByteReader in) {
            return new Unsubscribe(in.string(), in.varLong(), ListCodec.read(in, ByteReader::string));
        }
    }

    /**
     * Queues a message for every persistent session in this bucket with a matching QoS 1 or 2 subscription. A session
     * with several matching subscriptions gets the message once, at the highest QoS and with all Subscription
     * Identifiers [MQTT-3.3.4-2..3].
     *
     * @param message a QoS 1 or 2 message. Its RETAIN flag is kept only for subscriptions with Retain As Published
     * @param publisher the publisher's client id, for No Local
     * @param origin the id that deduplicates the publish across batches, or null if only a retry of this batch can
     *     duplicate it
     * @param shared the matching Shared Subscriptions whose groups are in this bucket; one member of each gets the
     *     message [MQTT 5.0, 4.8.2]
     * @param fence see {@link DeferralFence}
     * @param omitted the broadcast logs that do not get the message. The entry of a session omits all sessions of its
     *     tenant and activity that have at least its size
     */
    record Append(
            Message message,
            String publisher,
            @Nullable DeduplicationId origin,
            List<String> shared,
            int fence,
            List<QueueSize> omitted)
            implements Command {
        /** Creates a command that omits no queue. */
        public Append(
                Message message, String publisher, @Nullable DeduplicationId origin, List<String> shared, int fence) {
            this(message, publisher, origin, shared, fence, List.of());
        }

        public Append {
            check(message.qos() != QoS.AT_MOST_ONCE || shared.isEmpty(), "qos");
        }

        /** Creates a command for a message that is not deferred after a rejection. */
        public Append(Message message, String publisher, @Nullable DeduplicationId origin, List<String> shared) {
            this(message, publisher, origin, shared, DeferralFence.NONE);
        }

        /** Creates a command for a message that matches no Shared Subscription. */
        public Append(Message message, String publisher, @Nullable DeduplicationId origin) {
            this(message, publisher, origin, List.of());
        }

        @Override
        public long sizeBytes() {
            return BYTES + message.sizeBytes();
        }

        @Override
        public CommandType type() {
            return CommandType.APPEND;
        }

        @Override
        public int tag() {
            return omitted.isEmpty() ? type().tag() : CommandType.APPEND_WITH_OMISSIONS_TAG;
        }

        @Override
        public boolean isAppend() {
            return true;
        }

        @Override
        public List<byte[]> addLargePayloads(List<byte[]> found) {
            return message.addIfLarge(found);
        }

        @Override
        public void write(ByteWriter out) {
            message.write(out);
            DeferralFence.write(fence, out.string(publisher));
            DeduplicationId.write(origin, out);
            ListCodec.write(shared, ByteWriter::string, out);
            if (!omitted.isEmpty()) {
                ListCodec.write(omitted, QueueSize::write, out);
            }
        }

        static Append read(ByteReader in, int tag) {
            Message message = Message.read(in);
            String publisher = in.string();
            int fence = DeferralFence.read(in);
            return new Append(
                    message,
                    publisher,
                    DeduplicationId.read(in),
                    ListCodec.read(in, ByteReader::string),
                    fence,
                    tag == CommandType.APPEND_WITH_OMISSIONS_TAG ? ListCodec.read(in, QueueSize::read) : List.of());
        }
    }

    /**
     * Appends rows to queues of sinks in this bucket, either all or none, and creates the queues that do not exist.
     * Each row is queued as {@code SinkQueues.stamped}. Returns {@link Result.SinksAppended}.
     *
     * @param origin the id that deduplicates the rows across batches, or null if only a retry of this batch can
     *     duplicate them
     */
    record AppendToSinks(List<Row> rows, @Nullable DeduplicationId origin) implements Command {
        /** A message for the queue with this client id. */
        public record Row(String queue, Message message) {
            public Row {
                check(SessionKind.of(queue) == SessionKind.SINK_QUEUE, "queue");
            }
        }

        @Override
        public long sizeBytes() {
            long bytes = 0;
            for (int i = 0; i < rows.size(); i++) {
                bytes += BYTES + rows.get(i).message().sizeBytes();
            }
            return bytes;
        }

        @Override
        public CommandType type() {
            return CommandType.APPEND_TO_SINKS;
        }

        @Override
        public boolean isAppend() {
            return true;
        }

        @Override
        public List<byte[]> addLargePayloads(List<byte[]> found) {
            List<byte[]> all = found;
            for (Row row : rows) {
                all = row.message.addIfLarge(all);
            }
            return all;
        }

        @Override
        public void write(ByteWriter out) {
            ListCodec.write(rows, (to, row) -> row.message.write(to.string(row.queue)), out);
            DeduplicationId.write(origin, out);
        }

        static AppendToSinks read(ByteReader in) {
            return new AppendToSinks(
                    ListCodec.read(in, from -> new Row(from.string(), Message.read(from))), DeduplicationId.read(in));
        }
    }

    /**
     * Decides which of a publisher's next messages pass their tenant's deferred queue, which is in this bucket. A retry gets
     * the same decision [exactly once]. Returns {@link Result.PathsChosen}.
     *
     * @param defers whether the sender knows that the tenant has no capacity
     * @param origins the id of each message, if it has one
     */
    record ChoosePaths(String queue, boolean defers, List<Optional<DeduplicationId>> origins) implements Command {
        @Override
        public long sizeBytes() {
            return BYTES * (1 + origins.size());
        }

        @Override
        public CommandType type() {
            return CommandType.CHOOSE_PATHS;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(queue).bool(defers);
            ListCodec.write(origins, (to, origin) -> DeduplicationId.write(origin.orElse(null), to), out);
        }

        static ChoosePaths read(ByteReader in) {
            return new ChoosePaths(
                    in.string(),
                    in.bool(),
                    ListCodec.read(in, from -> Optional.ofNullable(DeduplicationId.read(from))));
        }
    }

    /**
     * Queues the retained messages for a session's new subscription. Messages that a policy drops are counted. If they
     * exceed the reserve of sessions, a command with cursors changes nothing and returns {@link Result.QuotaExceeded}, and
     * one without drops them.
     *
     * @param cursors those that the items advance. They change in the same command, so that no item is queued twice
     */
    record EnqueueRetained(String clientId, long epoch, List<Item> items, List<Result.RetainedCursor> cursors)
            implements Command {
        /** Creates a command that advances no cursor. */
        public EnqueueRetained(String clientId, long epoch, List<Item> items) {
            this(clientId, epoch, items, List.of());
        }

        /**
         * A message with the delivery options for this session.
         *
         * @param unlessOutdated whether to skip the message if the queue already has a newer retained message for the
         *     topic
         */
        public record Item(Message message, QoS qos, boolean retain, int[] subscriptionIds, boolean unlessOutdated) {
            public Item {
                check(qos != QoS.AT_MOST_ONCE, "qos");
            }

            /** Creates an item that is queued even if the queue has a newer message for the topic. */
            public Item(Message message, QoS qos, boolean retain, int[] subscriptionIds) {
                this(message, qos, retain, subscriptionIds, false);
            }

            private void write(ByteWriter out) {
                message.write(out);
                out.u8(qos.value() | (retain ? 4 : 0) | (unlessOutdated ? 8 : 0));
                ListCodec.writeInts(subscriptionIds, out);
            }

            private static Item read(ByteReader in) {
                Message message = Message.read(in);
                int flags = in.u8();
                return new Item(message, QoS.of(flags & 3), (flags & 4) != 0, ListCodec.readInts(in), (flags & 8) != 0);
            }
        }

        @Override
        public long sizeBytes() {
            long bytes = BYTES;
            for (Item item : items) {
                bytes += item.message().sizeBytes();
            }
            for (Result.RetainedCursor cursor : cursors) {
                bytes += cursor.sizeBytes();
            }
            return bytes;
        }

        @Override
        public CommandType type() {
            return CommandType.ENQUEUE_RETAINED;
        }

        @Override
        public int tag() {
            return cursors.isEmpty() ? type().tag() : CommandType.ENQUEUE_WITH_CURSORS_TAG;
        }

        @Override
        public List<byte[]> addLargePayloads(List<byte[]> found) {
            List<byte[]> all = found;
            for (Item item : items) {
                all = item.message.addIfLarge(all);
            }
            return all;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId).varLong(epoch);
            ListCodec.write(items, (to, each) -> each.write(to), out);
            if (!cursors.isEmpty()) {
                ListCodec.write(cursors, Result.RetainedCursor::write, out);
            }
        }

        static EnqueueRetained read(ByteReader in, int tag) {
            return new EnqueueRetained(
                    in.string(),
                    in.varLong(),
                    ListCodec.read(in, Item::read),
                    tag == CommandType.ENQUEUE_WITH_CURSORS_TAG
                            ? ListCodec.read(in, Result.RetainedCursor::read)
                            : List.of());
        }
    }

    /** Removes the {@link Result.RetainedCursor}s of the subscriptions whose retained messages are all queued. */
    record FinishRetained(String clientId, long epoch, List<String> filters) implements Command {
        @Override
        public long sizeBytes() {
            return BYTES + 2L * filters.stream().mapToLong(String::length).sum();
        }

        @Override
        public CommandType type() {
            return CommandType.FINISH_RETAINED;
        }

        @Override
        public void write(ByteWriter out) {
            ListCodec.write(filters, ByteWriter::string, out.string(clientId).varLong(epoch));
        }

        static FinishRetained read(ByteReader in) {
            return new FinishRetained(in.string(), in.varLong(), ListCodec.read(in, ByteReader::string));
        }
    }

    /**
     * Records the client's acknowledgements since the previous such command. Duplicate and unknown sequences are
     * ignored.
     *
     * @param released sequences completed by PUBACK, PUBCOMP or a PUBREC with an error, in any order
     * @param received sequences for which PUBREC arrived. The connection sends PUBREL once this batch is confirmed
     */
    record Acknowledge(String clientId, long epoch, long[] released, long[] received) implements Command {
        @Override
        public CommandType type() {
            return CommandType.ACKNOWLEDGE;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId).varLong(epoch);
            ListCodec.writeLongs(released, out);
            ListCodec.writeLongs(received, out);
        }

        static Acknowledge read(ByteReader in) {
            return new Acknowledge(in.string(), in.varLong(), ListCodec.readLongs(in), ListCodec.readLongs(in));
        }
    }

    /**
     * Reports that a connection has checked its dispatched messages against the ACL, and moves the denied ones to the
     * session's withheld messages (ADR 0047). Returns {@link Result.Withheld}.
     *
     * @param checkedBelow the connection sends no message from this sequence on before its next such command
     * @param denied the sequences to withhold, ascending. No connection has sent them
     * @param heldMessages the denied messages that must keep their sequence. They no longer count towards the window
     * @param heldBytes the size of these messages
     * @param recheck whether the ACL may allow withheld messages, so that all of them must be dispatched again
     * @param acl the fingerprint of the ACL. Without {@code recheck}, it denies all withheld messages
     */
    @SuppressWarnings("ArrayRecordComponent") // never changed or compared
    record Withhold(
            String clientId,
            long epoch,
            long checkedBelow,
            long[] denied,
            int heldMessages,
            long heldBytes,
            boolean recheck,
            long acl)
            implements Command {
        public Withhold {
            check(heldMessages >= 0 && heldBytes >= 0, "held");
        }

        @Override
        public CommandType type() {
            return CommandType.WITHHOLD;
        }

        @Override
        public long sizeBytes() {
            return BYTES + (long) Long.BYTES * denied.length;
        }

        @Override
        public void write(ByteWriter out) {
            ListCodec.writeLongs(denied, out.string(clientId).varLong(epoch).varLong(checkedBelow));
            out.varInt(heldMessages).varLong(heldBytes).bool(recheck).i64(acl);
        }

        static Withhold read(ByteReader in) {
            return new Withhold(
                    in.string(),
                    in.varLong(),
                    in.varLong(),
                    ListCodec.readLongs(in),
                    in.varInt(),
                    in.varLong(),
                    in.bool(),
                    in.i64());
        }
    }

    /**
     * Fetches the connection's messages from the given sequence onward, after hints were lost. Also dispatches waiting
     * messages that fit into the window.
     */
    record Fetch(String clientId, long epoch, long fromSequence) implements Command {
        @Override
        public CommandType type() {
            return CommandType.FETCH;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId).varLong(epoch).varLong(fromSequence);
        }

        static Fetch read(ByteReader in) {
            return new Fetch(in.string(), in.varLong(), in.varLong());
        }
    }

    /**
     * Records the Packet Identifier of an incoming QoS 2 PUBLISH and assigns it a deduplication number. A resent
     * PUBLISH gets the same number.
     *
     * @param invalid whether the message becomes a dead letter, unless an earlier attempt was valid
     * @param denied whether it becomes a dead letter of its user instead, because the ACL denies it
     * @param content null before {@link FormatVersion#UNCERTAIN_QOS_2}; every known identifier then counts as a resend
     */
    record ReceiveQos2(
            String clientId,
            long epoch,
            int packetId,
            boolean invalid,
            boolean denied,
            @Nullable Content content) implements Command {
        private static final int PACKET_ID = 0xFFFF;
        private static final int INVALID = 1 << 16;
        private static final int DENIED = 1 << 17;
        private static final int WITH_CONTENT = 1 << 18;
        private static final int DUP = 1 << 19;

        /** What distinguishes a resend from a new message with the same Packet Identifier. */
        public record Content(int fingerprint, boolean dup) {
            /** Hashes the topic and the payload. The properties of a resend may differ. */
            public static Content of(Message message, boolean dup) {
                CRC32C checksum = new CRC32C();
                checksum.update(message.payload());
                return new Content(31 * message.topic().hashCode() + (int) checksum.getValue(), dup);
            }
        }

        public ReceiveQos2(String clientId, long epoch, int packetId, boolean invalid, boolean denied) {
            this(clientId, epoch, packetId, invalid, denied, null);
        }

        public ReceiveQos2(String clientId, long epoch, int packetId, boolean invalid) {
            this(clientId, epoch, packetId, invalid, false);
        }

        public ReceiveQos2(String clientId, long epoch, int packetId) {
            this(clientId, epoch, packetId, false);
        }

        @Override
        public int formatMin() {
            if (content != null) {
                return FormatVersion.UNCERTAIN_QOS_2;
            }
            return denied ? FormatVersion.DENIED_LETTERS : ANY_FORMAT;
        }

        public ReceiveQos2 {
            check(packetId >= 1 && packetId <= 65_535, "packetId");
        }

        @Override
        public CommandType type() {
            return CommandType.RECEIVE_QOS2;
        }

        @Override
        public void write(ByteWriter out) {
            int flagged = packetId | (invalid ? INVALID : 0) | (denied ? DENIED : 0);
            out.string(clientId).varLong(epoch);
            if (content == null) {
                out.varInt(flagged);
            } else {
                out.varInt(flagged | WITH_CONTENT | (content.dup ? DUP : 0)).i32(content.fingerprint);
            }
        }

        static ReceiveQos2 read(ByteReader in) {
            String clientId = in.string();
            long epoch = in.varLong();
            int flagged = in.varInt();
            return new ReceiveQos2(
                    clientId,
                    epoch,
                    flagged & PACKET_ID,
                    (flagged & INVALID) != 0,
                    (flagged & DENIED) != 0,
                    (flagged & WITH_CONTENT) == 0 ? null : new Content(in.i32(), (flagged & DUP) != 0));
        }
    }

    /** Releases the Packet Identifier of an incoming QoS 2 PUBLISH after its PUBREL. */
    record ReleaseQos2(String clientId, long epoch, int packetId) implements Command {
        @Override
        public CommandType type() {
            return CommandType.RELEASE_QOS2;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId).varLong(epoch).varInt(packetId);
        }

        static ReleaseQos2 read(ByteReader in) {
            return new ReleaseQos2(in.string(), in.varLong(), in.varInt());
        }
    }

    /**
     * Records that the client has freed the Packet Identifiers of the outgoing QoS 2 messages below a sequence. The
     * connection sends them only afterwards, so the next one knows which identifiers it must free, and which belong to a
     * flow. Returns {@link Result.Done}, or {@link Result.Fenced}.
     */
    record RecordFreeIds(String clientId, long epoch, long belowSequence) implements Command {
        @Override
        public CommandType type() {
            return CommandType.RECORD_FREE_IDS;
        }

        @Override
        public int formatMin() {
            return FormatVersion.UNCERTAIN_QOS_2;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId).varLong(epoch).varLong(belowSequence);
        }

        static RecordFreeIds read(ByteReader in) {
            return new RecordFreeIds(in.string(), in.varLong(), in.varLong());
        }
    }

    /**
     * Advances a publisher's low watermark. All its publishes numbered below {@code floor} are complete, so the bucket
     * can discard their deduplication records.
     */
    record AdvanceWatermark(String source, long incarnation, long floor) implements Command {
        @Override
        public CommandType type() {
            return CommandType.ADVANCE_WATERMARK;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(source).varLong(incarnation).varLong(floor);
        }

        static AdvanceWatermark read(ByteReader in) {
            return new AdvanceWatermark(in.string(), in.varLong(), in.varLong());
        }
    }

    /**
     * Stores a retained message, or deletes it if the payload is empty [MQTT-3.3.1-6]. Returns {@link Result.Fenced} if
     * the origin is an outdated {@link DeduplicationId#ofLock}.
     *
     * @param atQuota whether the topic's tenant has reached its quota of retained bytes
     */
    record StoreRetained(Message message, @Nullable DeduplicationId origin, boolean atQuota, OnRejection onRejection)
            implements Command {
        /**
         * What happens to the topic's old value if a limit rejects the message. The ordinals are serialized, so do not reorder the constants.
         */
        public enum OnRejection {
            /** The publisher is notified, or the message is retried. */
            KEEP_OLD,
            /** The publisher continues at the limits of retained messages, and is notified of any other rejection. */
            DELETE_OLD_AT_RETAINED_LIMIT,
            /** The publisher is never notified, and nothing retries the message. */
            DELETE_OLD;

            private static final OnRejection[] ALL = values();

            /** Returns whether a rejection for this reason deletes the old value. */
            public boolean deletesAt(QuotaReason reason) {
                return this == DELETE_OLD
                        || (this == DELETE_OLD_AT_RETAINED_LIMIT
                                && (reason == QuotaReason.RETAINED_BYTES || reason == QuotaReason.RETAINED_MESSAGES));
            }
        }

        /** Creates a command whose rejection keeps the old value. */
        public StoreRetained(Message message, @Nullable DeduplicationId origin, boolean atQuota) {
            this(message, origin, atQuota, OnRejection.KEEP_OLD);
        }

        /** Creates the command for a topic whose tenant, if any, is below its quota of retained bytes. */
        public StoreRetained(Message message, @Nullable DeduplicationId origin) {
            this(message, origin, false);
        }

        @Override
        public long sizeBytes() {
            return BYTES + message.sizeBytes();
        }

        @Override
        public CommandType type() {
            return CommandType.STORE_RETAINED;
        }

        @Override
        public int tag() {
            if (onRejection != OnRejection.KEEP_OLD) {
                return CommandType.STORE_OR_DELETE_TAG;
            }
            return atQuota ? CommandType.STORE_AT_QUOTA_TAG : type().tag();
        }

        @Override
        public List<byte[]> addLargePayloads(List<byte[]> found) {
            return message.addIfLarge(found);
        }

        @Override
        public void write(ByteWriter out) {
            message.write(out);
            DeduplicationId.write(origin, out);
            if (onRejection != OnRejection.KEEP_OLD) {
                out.bool(atQuota).u8(onRejection.ordinal());
            }
        }

        static StoreRetained read(ByteReader in, int tag) {
            Message message = Message.read(in);
            DeduplicationId origin = DeduplicationId.read(in);
            return tag == CommandType.STORE_OR_DELETE_TAG
                    ? new StoreRetained(message, origin, in.bool(), OnRejection.ALL[in.u8()])
                    : new StoreRetained(message, origin, tag == CommandType.STORE_AT_QUOTA_TAG);
        }
    }

    /**
     * Deletes a topic's retained message if it is still the one with this publish time. Returns
     * {@link Result.RetainedStored}, or {@link Result.Fenced} if the topic has another message or none.
     */
    record DeleteRetained(String topic, long publishedAtMillis) implements Command {
        @Override
        public CommandType type() {
            return CommandType.DELETE_RETAINED;
        }

        @Override
        public int formatMin() {
            return FormatVersion.CONDITIONAL_RETAINED_DELETIONS;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(topic).i64(publishedAtMillis);
        }

        static DeleteRetained read(ByteReader in) {
            return new DeleteRetained(in.string(), in.i64());
        }
    }

    /**
     * Reads one page of the retained messages that match a filter.
     *
     * @param after {@link Result.RetainedPage#after} of the previous page, or the empty string for the first page
     */
    record ReadRetained(String filter, String after) implements Command {
        @Override
        public CommandType type() {
            return CommandType.READ_RETAINED;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(filter).string(after);
        }

        static ReadRetained read(ByteReader in) {
            return new ReadRetained(in.string(), in.string());
        }
    }

    /**
     * Reads the bucket's routes: all Topic Filters that persistent sessions subscribe to at QoS 1 or 2 (see
     * {@code RouteDelta}).
     */
    record ReadRoutes() implements Command {
        @Override
        public CommandType type() {
            return CommandType.READ_ROUTES;
        }

        @Override
        public void write(ByteWriter out) {}
    }

    /** Checks which of the sender's connections are missing messages that the bucket has dispatched to them. */
    record Reconcile(List<ConnectionProgress> sessions) implements Command {
        /** The next sequence that this connection expects. */
        public record ConnectionProgress(String clientId, long epoch, long nextSequence) {}

        @Override
        public CommandType type() {
            return CommandType.RECONCILE;
        }

        @Override
        public void write(ByteWriter out) {
            ListCodec.write(
                    sessions,
                    (to, each) -> to.string(each.clientId).varLong(each.epoch).varLong(each.nextSequence),
                    out);
        }

        static Reconcile read(ByteReader in) {
            return new Reconcile(
                    ListCodec.read(in, from -> new ConnectionProgress(from.string(), from.varLong(), from.varLong())));
        }
    }

    /**
     * Runs the bucket's timers: deletes expired sessions, drops expired messages and publishes due wills. The work per
     * Tick is bounded; the next Tick continues with the rest.
     */
    record Tick() implements Command {
        @Override
        public CommandType type() {
            return CommandType.TICK;
        }

        @Override
        public void write(ByteWriter out) {}
    }

    /**
     * Reports that a node has left the cluster. The bucket treats a slice of its connections as closed without
     * DISCONNECT. If more are left, the result is a {@link Result.NodeList}, and the command must be repeated.
     */
    record NodeDeparted(long node) implements Command {
        @Override
        public CommandType type() {
            return CommandType.NODE_DEPARTED;
        }

        @Override
        public void write(ByteWriter out) {
            out.i64(node);
        }

        static NodeDeparted read(ByteReader in) {
            return new NodeDeparted(in.i64());
        }
    }

    /**
     * Lists the nodes that have connections or cached batch results in the bucket, so that the owner can send
     * {@link NodeDeparted} for those that have left.
     */
    record ReadNodes() implements Command {
        @Override
        public CommandType type() {
            return CommandType.READ_NODES;
        }

        @Override
        public void write(ByteWriter out) {}
    }

    /** Removes outbox entries that all their targets have confirmed. */
    record FinishOutbox(long[] numbers) implements Command {
        @Override
        public CommandType type() {
            return CommandType.FINISH_OUTBOX;
        }

        @Override
        public void write(ByteWriter out) {
            ListCodec.writeLongs(numbers, out);
        }

        static FinishOutbox read(ByteReader in) {
            return new FinishOutbox(ListCodec.readLongs(in));
        }
    }

    /**
     * Gives a client's session to another user. Returns {@link Result.Done}, or {@link Result.Fenced} if there is no
     * such session.
     *
     * @param user the new owner, or {@link OpenSession#ANONYMOUS} for the next user who connects
     */
    record BindSession(String clientId, String user) implements Command {
        @Override
        public CommandType type() {
            return CommandType.BIND_SESSION;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId).string(user);
        }

        static BindSession read(ByteReader in) {
            return new BindSession(in.string(), in.string());
        }
    }

    /** Reads the details of one session for the management API. */
    record DescribeSession(String clientId) implements Command {
        @Override
        public CommandType type() {
            return CommandType.DESCRIBE_SESSION;
        }

        @Override
        public void write(ByteWriter out) {
            out.string(clientId);
        }

        static DescribeSession read(ByteReader in) {
            return new DescribeSession(in.string());
        }
    }

    private static void check(boolean valid, String field) {
        if (!valid) {
            throw new IllegalArgumentException(field + " is out of range");
        }
    }
}
