package io.covey.bucket.deadletter;

import io.covey.bucket.model.SessionKind;
import io.covey.protocol.topic.Namespace;
import org.jspecify.annotations.Nullable;

/**
 * Names the dead-letter queues of the messages that the ACL has denied. Each user has its own, so that its bucket can
 * enforce the user's share. Requires {@code FormatVersion.DENIED_LETTERS}.
 */
public final class DeniedQueue {
    /** Stands for the user of all anonymous clients of a namespace. */
    private static final String ANONYMOUS = "$anonymous";

    /** Sorts after the names of all other queues, so that a fleet's queues cannot push those out of a listing. */
    public static final String NAME_PREFIX = "~denied/";

    private static final String PREFIX = SessionKind.SINK_QUEUE.clientId(NAME_PREFIX);
    private static final String SUFFIX = "/dead-letters";

    private DeniedQueue() {}

    /**
     * Returns the client id of the queue for a client's messages.
     *
     * @param user the client's verified user without a tenant's prefix, or the empty string
     */
    public static String of(String clientId, String user) {
        return PREFIX + Namespace.containing(clientId).id(user.isEmpty() ? ANONYMOUS : user) + SUFFIX;
    }

    /** Returns the user of such a queue, with the prefix of its tenant, or null for another session. */
    public static @Nullable String userOf(String sessionId) {
        int end = sessionId.length() - SUFFIX.length();
        return sessionId.startsWith(PREFIX) && sessionId.endsWith(SUFFIX) && end > PREFIX.length()
                ? sessionId.substring(PREFIX.length(), end)
                : null;
    }

    /** Returns whether a session is such a queue of one of the tenant's users. */
    public static boolean isOf(Namespace tenant, String sessionId) {
        String user = userOf(sessionId);
        return user != null && tenant.owns(user);
    }
}
