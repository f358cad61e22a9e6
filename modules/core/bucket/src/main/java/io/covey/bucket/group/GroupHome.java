package io.covey.bucket.group;

import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.model.GroupSize;
import io.covey.protocol.Message;
import java.util.List;

/** A group as the bucket of its members sees it. */
public interface GroupHome {
    String filter();

    /** Returns whether the group is full, and its overflow policy is to reject the publish. */
    boolean rejects(Message message, long nowMillis);

    /** Queues a message for one member, or drops and reports it. */
    void append(RefCountedMessage held, String publisher, long nowMillis);

    /** Returns the members, oldest first. */
    List<Membership> memberships();

    /** Returns the contents of all queues. Those in other buckets count as of their last Tick. */
    GroupSize size();

    /** Returns the contents of the home queue, followed by those of the parts, like {@link #size}. */
    default List<GroupSize> queueSizes() {
        return List.of(size());
    }
}
