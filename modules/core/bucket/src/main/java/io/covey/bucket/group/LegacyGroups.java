package io.covey.bucket.group;

import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.model.PartitionCountChange;
import io.covey.bucket.queue.FragmentSection;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import java.util.Collection;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A bucket's only access to the groups of format version 8. Only data of Covey 0.1 has them, and the first Ticks
 * after its upgrade convert them. All methods then do nothing.
 */
public interface LegacyGroups {
    /** Applies a command for a group of format version 8. Returns null if the command is for another group. */
    @Nullable
    Result apply(SharedCommand command, long nowMillis);

    /** Converts the group that a member attaches to, unless messages of that group are in transit. */
    void convert(GroupCommand.Attach attach);

    Collection<? extends GroupHome> homes();

    Stream<GroupBacklog> backlogs();

    @Nullable
    GroupBacklog backlog(String filter);

    /** Returns the group with this filter if it queues messages in this bucket. */
    @Nullable
    GroupHome findServed(String filter);

    /** Continues what waits for capacity in the outbox. */
    void resume(long nowMillis);

    void removeNode(long node, long nowMillis);

    void tick(long nowMillis);

    /** Writes these groups around the section of the other groups. */
    void writeSnapshot(QueueEncoder snapshot, Runnable otherGroups);

    void readSnapshot(QueueDecoder snapshot, Runnable otherGroups);

    /** Returns the highest epoch of a member. In an online backup of Covey 0.1, it may exceed that of any session. */
    long lastEpoch();

    /** Disconnects the members, and sorts the remaining groups by their new partitions, for {@link #merge}. */
    FragmentSection<?> split(PartitionCountChange change);

    void merge(QueueDecoder fragment);
}
