package io.covey.broker.receipt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.broker.lane.Lanes;
import io.covey.broker.publish.Publication;
import io.covey.broker.publish.StageHook;
import io.covey.broker.publish.Violation;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.waiting.PublishWait;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.deduplication.MessageIds;
import io.covey.bucket.model.QuotaReason;
import io.covey.control.EventLoop;
import io.covey.protocol.Message;
import io.covey.protocol.ReasonCode;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Deduplicates one REST publish by its topic and message id [exactly once]. The id's bucket numbers it before the stage
 * retain, and records its completion before the response. Confined to the shard's event loop.
 */
final class IdempotentPublish implements StageHook {
    private static final Violation ID_IN_USE = new Violation(
            ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR,
            "the " + Message.ID_PROPERTY + " was recently used for another message on this topic; use a new one");

    private final EventLoop loop;
    private final ShardStatus status;
    private final Lanes lanes;
    private final Consumer<Runnable> whenReceived;
    private final Publication publication;
    private final UUID key;
    private final long content;
    private final int partition;
    private final long startedMillis;
    private boolean needsCompletion;
    private boolean lacksSpace;

    private IdempotentPublish(
            EventLoop loop,
            ShardStatus status,
            Lanes lanes,
            Consumer<Runnable> whenReceived,
            Publication publication,
            String id) {
        Message message = publication.message;
        this.loop = loop;
        this.status = status;
        this.lanes = lanes;
        this.whenReceived = whenReceived;
        this.publication = publication;
        this.key = UUID.nameUUIDFromBytes((message.topic() + '\0' + id).getBytes(UTF_8));
        this.content = UUID.nameUUIDFromBytes(message.payload()).getLeastSignificantBits() + (message.retain() ? 1 : 0);
        this.partition = Math.floorMod(key.getLeastSignificantBits(), lanes.count());
        this.startedMillis = loop.clusterMillis();
    }

    /** Suspends an admitted publication until its id has a number. */
    static void begin(
            EventLoop loop,
            ShardStatus status,
            Lanes lanes,
            Consumer<Runnable> whenReceived,
            Publication publication,
            String id) {
        IdempotentPublish hook = new IdempotentPublish(loop, status, lanes, whenReceived, publication, id);
        publication.attach(hook);
        Runnable resume = publication.suspend(PublishWait.MESSAGE_ID);
        publication.joinRequest(hook.proposePublisher());
        EventCommand claim = new EventCommand.ClaimMessageId(hook.key, hook.content, false, publication.publisher);
        lanes.lane(hook.partition).submit(claim, true, result -> {
            hook.claimed(result);
            resume.run();
        });
    }

    /**
     * Replaces the random last level of the request's client id. A retried batch then has the same publisher, and keeps
     * its order even if the first attempt has claimed only some of its ids [message ordering].
     */
    private String proposePublisher() {
        String clientId = publication.publisher;
        return clientId.substring(0, clientId.lastIndexOf('/') + 1) + key;
    }

    private void claimed(Result result) {
        if (result instanceof Result.MessageIdClaimed number) {
            needsCompletion = true;
            publication.number(
                    DeduplicationId.ofMessageId(partition, number.number(), number.floor()),
                    number.repeated(),
                    number.publisher());
        } else if (result instanceof Result.Done) {
            publication.dropAsDuplicate();
        } else if (result instanceof Result.QuotaExceeded full) {
            lacksSpace = true;
            publication.reject(full.quotaReason());
        } else if (publication.message.isTracked()) { // its receipts would be those of the other message too
            publication.reject(ID_IN_USE);
        }
    }

    @Override
    public boolean postponesCompletion() {
        boolean completes = needsCompletion && publication.isAccepted();
        needsCompletion = false;
        if (completes && loop.clusterMillis() - startedMillis >= MessageIds.ATTEMPT_MILLIS_MAX) {
            publication.reject(QuotaReason.BUCKET); // its number may have expired, so the caller must retry
            return false;
        }
        if (completes) {
            publication.addStep();
            if (publication.isChannelled()) { // completion raises the floor, below which other shards drop the message
                whenReceived.accept(() -> status.whenAgreed(this::complete));
            } else {
                status.whenAgreed(this::complete);
            }
        }
        return completes;
    }

    @Override
    public @Nullable String explainRejection() {
        return lacksSpace ? "too many message ids are in use; retry later, or raise mqtt.bucket.bytes" : null;
    }

    private void complete() {
        EventCommand completion = new EventCommand.ClaimMessageId(key, content, true);
        lanes.lane(partition).submit(completion, true, result -> publication.confirmed(null));
    }
}
