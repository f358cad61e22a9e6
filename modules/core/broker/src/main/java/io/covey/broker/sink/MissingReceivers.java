package io.covey.broker.sink;

import io.covey.broker.publish.StageHook;
import io.covey.broker.tenant.Remainder;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QueueName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Records which queues have rejected a source's message, so that its dead letter is replayed only to those. */
final class MissingReceivers implements StageHook {
    private final Remainder remainder;

    /** Whether the message is a replay that goes only to some queues, and to no sink. */
    private final boolean restricted;

    /** Whether all receivers except the remainder have the message. */
    private boolean exact;

    MissingReceivers(int partitions, boolean restricted) {
        this.remainder = new Remainder(partitions, new ArrayList<>(0), new ArrayList<>(0));
        this.restricted = restricted;
    }

    /** Returns the queues that lack the message, or null if it was not fanned out, or a sink lacks it. */
    @Nullable
    Remainder remainder() {
        return exact ? remainder : null;
    }

    void rejectedBySink() {
        exact = false;
    }

    @Override
    public boolean dispatch() {
        exact = restricted;
        return true;
    }

    @Override
    public void afterSinks() {
        exact = true;
    }

    @Override
    public Result fromBucket(int partition, List<String> groups, Result result) {
        if (result instanceof Result.Redirected redirected) {
            List<String> atHome = new ArrayList<>(groups);
            redirected.groups().forEach(group -> atHome.remove(group.filter()));
            fromBucket(partition, atHome, redirected.others());
        } else if (result instanceof Result.Appended appended && appended.refused() != null) {
            remainder.buckets().add(new Remainder.InBucket(partition, groups));
        }
        return result;
    }

    @Override
    public Result fromPart(QueueName part, long generation, Result result) {
        if (result instanceof Result.Appended appended && appended.refused() != null) {
            remainder.parts().add(new Remainder.InPart(part, generation));
        }
        return result;
    }
}
