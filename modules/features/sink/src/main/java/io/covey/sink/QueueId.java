package io.covey.sink;

import io.covey.bucket.model.SessionKind;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Names one queue of a sink. Its string form is the client id of the queue's session.
 *
 * @param index the number of the queue, or {@link #DEAD_LETTERS}
 */
record QueueId(String sink, int index) {
    static final int DEAD_LETTERS = -1;

    private static final String DEAD_LETTERS_LEVEL = "dead-letters";
    private static final Pattern FORM = Pattern.compile(
            Pattern.quote(SessionKind.SINK_QUEUE.clientId("")) + "([^/]+)/(\\d{1,4}|" + DEAD_LETTERS_LEVEL + ")");

    /** Returns the queue with this client id, or null if the id has another form. */
    static @Nullable QueueId parse(String clientId) {
        Matcher parts = FORM.matcher(clientId);
        if (!parts.matches()) {
            return null;
        }
        String last = parts.group(2);
        return new QueueId(parts.group(1), last.equals(DEAD_LETTERS_LEVEL) ? DEAD_LETTERS : Integer.parseInt(last));
    }

    /** Returns the client id of a sink's dead-letter queue. */
    static String deadLettersOf(String sink) {
        return new QueueId(sink, DEAD_LETTERS).toString();
    }

    @Override
    public String toString() {
        return SessionKind.SINK_QUEUE.clientId(sink + "/" + (index == DEAD_LETTERS ? DEAD_LETTERS_LEVEL : index));
    }
}
