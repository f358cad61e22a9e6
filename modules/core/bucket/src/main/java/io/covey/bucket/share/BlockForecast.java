package io.covey.bucket.share;

import io.covey.bucket.model.QueueName;
import java.util.List;

/**
 * A queue that blocks the publishes to its topics, or soon will.
 *
 * @param filters the first few of its Topic Filters
 * @param similar how many sessions have a queue of about this size, if they are too many to name, or else 0
 * @param limit the name of the limit that it reaches first
 * @param seconds until then at the recent rate of growth: 0 if it blocks now, or {@link #NOT_GROWING}
 */
public record BlockForecast(
        QueueName queue, long bytes, List<String> filters, long similar, String limit, long seconds) {
    public static final long NOT_GROWING = -1;

    public boolean blocks() {
        return seconds == 0;
    }
}
