package io.covey.broker.publish;

import io.covey.broker.waiting.PublishWait;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QuotaReason;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an optional feature adds to the stages of one publication; see {@link PublishPath}. The feature attaches it at
 * admission, so a publish that the feature does not concern never calls it. Hooks run in the order of their attachment.
 * A hook that returns a wait must {@link Publication#suspend} the publication, or resume its owner later.
 */
public interface StageHook {
    /** Runs before the stage retain, possibly more than once. Returns what the publication waits for, or null. */
    default @Nullable PublishWait beforeRetaining() {
        return null;
    }

    /** Returns false while the feature may still reject the message, which must then not be retained ahead of its turn. */
    default boolean allowsRetaining() {
        return true;
    }

    /** Returns why this feature has rejected the message, for its publisher, or null. */
    default @Nullable String explainRejection() {
        return null;
    }

    /** Ends the stage retain after a rejection. Returns true if the feature will store the message later. */
    default boolean retainsLater(QuotaReason rejection) {
        return false;
    }

    /** Runs in the stage pace, possibly more than once. Returns what the publication waits for, or null. */
    default @Nullable PublishWait beforeDispatch() {
        return null;
    }

    /** Begins the stage dispatch. Returns false to replace the fan-out and the later hooks. */
    default boolean dispatch() {
        return true;
    }

    /** Runs in the stage dispatch, after the sinks and before the subscribers. */
    default void afterSinks() {}

    /** Returns the command to send to a partition in the stage dispatch, which may leave queues out. */
    default Command.Append restrict(int partition, Command.Append append) {
        return append;
    }

    /** Receives a bucket's response in the stage confirm, and returns the one that counts. */
    default Result fromBucket(int partition, List<String> groups, Result result) {
        return result;
    }

    /** Receives the response of a spread group's part in the stage confirm, and returns the one that counts. */
    default Result fromPart(QueueName part, long generation, Result result) {
        return result;
    }

    /** Observes a response that counts in the stage confirm. */
    default void appended(Result.Appended appended) {}

    /** Ends the stage confirm. Returns true if the feature has added a step that the publication waits for. */
    default boolean postponesCompletion() {
        return false;
    }
}
