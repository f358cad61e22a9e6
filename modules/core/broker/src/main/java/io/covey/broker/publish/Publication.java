package io.covey.broker.publish;

import io.covey.broker.spi.MessageSource;
import io.covey.broker.waiting.PublishWait;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QuotaReason;
import io.covey.protocol.Message;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One message in flight through the stages of {@link PublishPath}. Receives the results of its bucket commands, and
 * notifies its owner. Confined to the shard's event loop.
 */
public final class Publication implements Consumer<Result>, QueuedPacket {
    private static final StageHook[] NO_HOOKS = {};

    public final MessageSource source;
    public final PublicationOwner owner;
    public final Message message;
    /** The publisher's client id, for No Local and to choose queues. It changes only in a REST request. */
    public String publisher;
    /** The owner's id for this publication, such as the connection's token or the number of the outbox entry. */
    public final long token;
    /** The Packet Identifier if the publisher's bucket numbers this publish, otherwise 0. */
    public final int packetId;
    /** The delay of a message that is stored in its publisher's bucket instead of being fanned out, otherwise -1. */
    final int delaySeconds;

    /** How far a publication has come. */
    enum Stage {
        /** It is queued, and has yet to be stored as its topic's retained message. */
        UNRETAINED,
        /** It is queued, and the topic's bucket is storing it. */
        RETAINING,
        /** It is queued, and needs nothing but its turn and capacity. */
        READY,
        /** It has left the queue, and buckets have yet to respond. */
        DISPATCHED,
        /** Its owner has the outcome. */
        FINISHED
    }

    // Its progress.
    Stage stage;
    StageHook[] hooks = NO_HOOKS;
    /** Why it did not advance at the last attempt, or null. */
    @Nullable
    PublishWait wait;
    /** Whether only the callback of {@link #suspend} ends the wait. */
    boolean suspended;
    /** The number of unconfirmed commands. */
    int outstanding;
    /** The shards of other nodes that have yet to confirm it. Only the acknowledgement waits for them. */
    int unconfirmedShards;

    // Its outcome.
    /** Why admission has rejected the message, or null. */
    @Nullable
    Violation violation;
    /** The limit for which the message was rejected, or null. */
    @Nullable
    QuotaReason refused;
    /** Whether admission has dropped the message without rejecting it: for a bridge loop, a deleted tenant or a duplicate. */
    boolean dropped;
    /** The number of matching sessions, shards, groups and sinks. */
    int matched;
    /** Whether the message was also sent to other shards. */
    boolean channelled;

    /** Whether the retained store has accepted the message, or will get it later. */
    private boolean storeAccepted;

    // What its receivers need.
    /** The number by which buckets detect a duplicate; null for a publish that is never resent. */
    @Nullable
    DeduplicationId origin;
    /** The version with which a will was stored as a retained message, otherwise 0. */
    long willVersion;
    /** The {@link DeferralFence} of its appends. */
    int fence;
    /** Null unless the topic belongs to a tenant. */
    TenantAdmission.@Nullable Terms tenancy;
    /** Set while a window counts this broadcast. */
    BroadcastThrottle.@Nullable Broadcast broadcast;

    /** Set while memory is reserved for the copies of many groups. */
    @Nullable
    Runnable releaseCopies;

    // What a connection records.
    long startedMicros;
    /** Whether a bucket had numbered this QoS 2 or REST publish before. */
    boolean resent;
    /** Whether this resent QoS 2 update is stored although it is a duplicate; see {@link ResentUpdates}. */
    boolean retainsAgain;
    /** The owner's next queued publication on this topic, for {@link PipelinedRetainedWrites}. */
    @Nullable
    Publication nextOfTopic;
    // The neighbours in the list of MixedQosOrder.
    @Nullable
    Publication olderUnconfirmed;

    @Nullable
    Publication newerUnconfirmed;

    Publication(
            MessageSource source,
            PublicationOwner owner,
            Message message,
            String publisher,
            long token,
            int packetId,
            int delaySeconds) {
        this.source = source;
        this.owner = owner;
        this.message = message;
        this.publisher = publisher;
        this.token = token;
        this.packetId = packetId;
        this.delaySeconds = delaySeconds;
        this.stage = message.retain() && delaySeconds < 0 ? Stage.UNRETAINED : Stage.READY;
    }

    /** Returns a publication like this one with another message. Only admission may replace it. */
    public Publication withMessage(Message stamped) {
        Publication copy = new Publication(source, owner, stamped, publisher, token, packetId, delaySeconds);
        copy.origin = origin;
        return copy;
    }

    /** Adds a feature's hook. Only possible at admission. */
    public void attach(StageHook hook) {
        hooks = Arrays.copyOf(hooks, hooks.length + 1);
        hooks[hooks.length - 1] = hook;
    }

    /** Returns the attached hook of this type, or null. */
    public <H> @Nullable H hook(Class<H> type) {
        for (StageHook hook : hooks) {
            if (type.isInstance(hook)) {
                return type.cast(hook);
            }
        }
        return null;
    }

    /** Stops the publication until the returned callback runs. That must happen in a later call of the event loop. */
    public Runnable suspend() {
        suspended = true;
        return () -> {
            suspended = false;
            owner.resume();
        };
    }

    /** Like {@link #suspend()}, at admission. */
    public Runnable suspend(PublishWait reason) {
        wait = reason;
        return suspend();
    }

    /** Takes the publisher of the REST request, so that its messages share their queues [message ordering]. */
    public void joinRequest(String proposal) {
        publisher = owner.requestPublisher(proposal);
    }

    /**
     * Sets the number by which receivers detect a duplicate, and whether an earlier attempt had it.
     *
     * @param firstPublisher the same for all attempts, because only the queues that it selects can detect the duplicate
     */
    public void number(DeduplicationId id, boolean repeated, String firstPublisher) {
        publisher = firstPublisher;
        origin = id;
        resent = repeated;
    }

    /** Completes the publish without sending it, because an earlier attempt has reached all receivers. */
    public void dropAsDuplicate() {
        dropped = true;
        resent = true;
    }

    /** Returns whether the publication has its id and has passed the stage retain. */
    public boolean isReady() {
        return stage == Stage.READY && !suspended && mayRetain();
    }

    /** Returns false while a feature has yet to decide whether it rejects the message. */
    boolean mayRetain() {
        for (int i = 0; i < hooks.length; i++) {
            if (!hooks[i].allowsRetaining()) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the publisher's bucket had numbered this QoS 2 publish before. */
    public boolean isResentAtQos2() {
        return resent && packetId != 0;
    }

    /** Returns why a feature has rejected the message, or null. */
    public @Nullable String explainRejection() {
        return Arrays.stream(hooks)
                .map(StageHook::explainRejection)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Returns whether nothing has rejected or dropped the message so far. */
    public boolean isAccepted() {
        return refused == null && violation == null && !dropped;
    }

    public boolean isDelayed() {
        return delaySeconds >= 0;
    }

    /** Omits the stage retain, because the message has been stored before or will be stored later. */
    public void skipRetaining() {
        storeAccepted = message.retain();
        stage = Stage.READY;
    }

    /** Returns whether the message is deferred instead of being rejected for its tenant. */
    public boolean isDeferrable() {
        return tenancy != null && tenancy.deferrable;
    }

    /** Sends a {@linkplain #isDeferrable deferrable} message to its tenant's deferred queue. */
    public void defer() {
        Objects.requireNonNull(tenancy).deferred = true;
        skipRetaining();
    }

    public boolean isDeferred() {
        return tenancy != null && tenancy.deferred;
    }

    /** Returns whether sinks must not queue this QoS 0 message, because of its tenant's quota. */
    public boolean isOverQuota() {
        return tenancy != null && tenancy.overQuota;
    }

    /** Counts this accepted message for its tenant. */
    public void bill() {
        if (tenancy != null && tenancy.billed) {
            tenancy.tenant.traffic().count(true, message.payload().length);
        }
    }

    /** Returns the number by which buckets detect a duplicate, or null. */
    public @Nullable DeduplicationId origin() {
        return origin;
    }

    /** Returns why admission has rejected the message, or null. */
    public @Nullable Violation violation() {
        return violation;
    }

    /** Returns the limit for which the message was rejected, or null. */
    public @Nullable QuotaReason rejection() {
        return refused;
    }

    /** Returns the number of sessions, shards, groups and sinks that have taken the message, except as a duplicate. */
    public int matched() {
        return matched;
    }

    /** Returns whether the message was accepted, but nothing has taken it. */
    public boolean isUnmatched() {
        return matched == 0 && !dropped;
    }

    /** Returns whether the message was also sent to other shards. */
    public boolean isChannelled() {
        return channelled;
    }

    public void reject(QuotaReason reason) {
        refused = reason;
    }

    public void reject(Violation reason) {
        violation = reason;
    }

    /** Sets the {@link DeferralFence} for the appends of this attempt. */
    public void fence(int value) {
        fence = value;
    }

    /** Counts a destination that has taken the message and does not respond. */
    public void addReceiver() {
        matched++;
    }

    /** Counts a matching destination, whose result is passed to {@link #confirmed}. */
    public void addDestination() {
        outstanding++;
        matched++;
    }

    /** Makes a dispatched publication wait for one more call of {@link #confirmed}. */
    public void addStep() {
        outstanding++;
    }

    /** Records that a destination or a step is complete. The given quota has rejected the message unless it is null. */
    public void confirmed(@Nullable QuotaReason rejection) {
        refused = refused == null ? rejection : refused;
        outstanding--;
        finishIfConfirmed();
    }

    /** Records that a shard of another node has delivered the message, or has left. */
    void shardConfirmed() {
        unconfirmedShards--;
        if (unconfirmedShards == 0 && stage == Stage.FINISHED) {
            owner.shardsConfirmed(this);
        }
    }

    /** Ends the stage confirm, unless responses are missing or a hook adds a step. */
    void finishIfConfirmed() {
        if (outstanding != 0) {
            return;
        }
        for (int i = 0; i < hooks.length; i++) {
            if (hooks[i].postponesCompletion()) {
                return;
            }
        }
        stage = Stage.FINISHED;
        if (releaseCopies != null) {
            releaseCopies.run();
            releaseCopies = null;
        }
        BroadcastThrottle.Broadcast counted = broadcast;
        broadcast = null;
        try {
            owner.finished(this); // first, so that the owner can hold back the messages behind a rejected one
        } finally {
            if (counted != null) {
                counted.confirmed();
            }
        }
    }

    Command.Append restrict(int partition, Command.Append append) {
        Command.Append restricted = append;
        for (StageHook hook : hooks) {
            restricted = hook.restrict(partition, restricted);
        }
        return restricted;
    }

    /** Passes a bucket's response through the {@link StageHook}s, and returns the one that counts. */
    Result fromBucket(int partition, List<String> groups, Result result) {
        Result seen = result;
        for (StageHook hook : hooks) {
            seen = hook.fromBucket(partition, groups, seen);
        }
        return seen;
    }

    /** Passes the response of a spread group's part through the {@link StageHook}s, and returns the one that counts. */
    Result fromPart(QueueName part, long generation, Result result) {
        Result seen = result;
        for (StageHook hook : hooks) {
            seen = hook.fromPart(part, generation, seen);
        }
        return seen;
    }

    @Override
    public void accept(Result result) {
        if (result instanceof Result.Appended appended) {
            matched += appended.matched();
            if (broadcast != null) {
                broadcast.appended(appended);
            }
            for (int i = 0; i < hooks.length; i++) {
                hooks[i].appended(appended);
            }
            owner.appended(this, appended);
            confirmed(appended.refused());
        } else if (result instanceof Result.RetainedStored stored) {
            stage = Stage.READY;
            QuotaReason rejection = stored.refused();
            if (source == MessageSource.WILL && rejection == null) {
                willVersion = stored.version();
            }
            storeAccepted = rejection == null || isRetainedLater(rejection);
            owner.retained(this, storeAccepted ? null : rejection);
        } else if (result instanceof Result.Fenced) { // the retained message that it was to delete is gone already
            stage = Stage.READY;
            dropAsDuplicate();
            owner.resume();
        } else {
            throw new IllegalStateException("unexpected result for a publish: " + result);
        }
    }

    /** Returns whether later subscriptions can get this message from the retained store. */
    public boolean isRetained() {
        return storeAccepted && message.payload().length > 0;
    }

    private boolean isRetainedLater(QuotaReason rejection) {
        return Arrays.stream(hooks).anyMatch(hook -> hook.retainsLater(rejection));
    }
}
